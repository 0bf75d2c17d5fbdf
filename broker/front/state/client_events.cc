#include "broker/front/state/client_events.h"

#include <algorithm>
#include <bit>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/encoding/percent.h"
#include "broker/front/state/session_table.h"
#include "broker/mqtt/text/tenant_names.h"

namespace godwit::front {
namespace {

using EventJson = nlohmann::ordered_json;

// Section 1.5.4 lets a receiver close its connection over a control character or a non-character.
// Without escapes, a client could thus disconnect the readers by its choice of an id.
bool needs_escape_in_level(std::string_view character) {
  const std::size_t first_bits = character.size() == 1 ? 7 : 7 - character.size();
  std::uint32_t point = static_cast<unsigned char>(character[0]) & ((1U << first_bits) - 1);
  for (const char next : character.substr(1)) {
    point = point << 6U | (static_cast<unsigned char>(next) & 0x3FU);
  }
  const bool is_control = point < 0x20 || (point >= 0x7F && point <= 0x9F);
  const bool is_no_character = (point >= 0xFDD0 && point <= 0xFDEF) || (point & 0xFFFEU) == 0xFFFE;
  return is_control || is_no_character || character.find_first_of("/+#%") == 0;
}

std::string_view protocol_in_event(mqtt::ProtocolVersion version) {
  if (mqtt::is_v5(version)) {
    return "5.0";
  }
  return version == mqtt::ProtocolVersion::k3_1 ? "3.1" : "3.1.1";
}

}  // namespace

std::string topic_level_of(std::string_view client_id) {
  std::string level;
  while (!client_id.empty()) {
    const int size = std::clamp(std::countl_one(static_cast<unsigned char>(client_id[0])), 1, 4);
    const std::string_view character = client_id.substr(0, static_cast<std::size_t>(size));
    if (needs_escape_in_level(character)) {
      level += percent_encoded(character);
    } else {
      level += character;
    }
    client_id.remove_prefix(character.size());
  }
  return level;
}

ClientEvents::ClientEvents(const FrontSettings& settings, MetricSheet& metrics)
    : settings_(&settings),
      published_(&metrics.add({MetricKind::kCounter, "godwit_client_events_published_total",
                               "Events that were published below $SYS/clients/."})),
      dropped_(&metrics.add({MetricKind::kCounter, "godwit_client_events_dropped_total",
                             "Client events that some or all of their readers may have missed."})) {
}

template <class Fill>
void ClientEvents::add(const Connection& connection, std::string_view kind, Fill fill) {
  if (!has_events(connection, *settings_) || !connection.is<Open>()) {
    return;
  }
  const session::Session& session = connection.slot()->session;
  InShard& its = *connection.slot()->in_shard;
  if (its.serial == 0) {  // The shard's leader is of an earlier version.
    its.serial = settings_->milliseconds_since_1970();
  }
  if (kind == "disconnected") {
    its.last_event = kRetainedQuota - 1;
  } else if (kind != "connected" && its.last_event < kRetainedQuota - 2) {
    ++its.last_event;
  }
  add(Source{session.key.tenant, session.key.client_id.view(), session.principal.user_name.view(),
             connection.address, settings_->shards.node, its.connection, its.serial,
             its.last_event},
      kind, fill);
}

template <class Fill>
void ClientEvents::add(const Source& source, std::string_view kind, Fill fill) {
  if (is_full()) {
    dropped_->increment();
    return;
  }
  EventJson json;
  json["event"] = kind;
  json["client_id"] = source.client_id;
  if (const std::string_view tenant = mqtt::tenant_of(source.client_id);
      !tenant.empty() && settings_->tenants != nullptr) {
    json["tenant"] = tenant;
  }
  json["user"] = source.user_name.empty() ? EventJson() : EventJson(source.user_name);
  json["address"] = source.address;
  json["node"] = source.node.value();
  json["connection"] = std::to_string(source.serial) + '-' + std::to_string(source.node.value()) +
                       '-' + std::to_string(source.connection.value());
  json["sequence"] = source.serial * kRetainedQuota + source.place;
  json["time_ms"] = settings_->milliseconds_since_1970();
  fill(json);
  std::string topic = "$SYS/clients/" + topic_level_of(source.client_id);
  topic.append("/").append(kind);
  std::string payload = json.dump(-1, ' ', false, EventJson::error_handler_t::replace);
  payload.shrink_to_fit();
  waiting_.push_back({source.tenant, std::move(topic), std::move(payload)});
  bytes_ += waiting_.back().bytes();
}

void ClientEvents::connected(const Connection& connection, bool session_present) {
  add(connection, "connected", [&](EventJson& json) {
    json["protocol"] = protocol_in_event(connection.version);
    json["keep_alive_seconds"] = connection.keep_alive_seconds;
    json["session_present"] = session_present;
  });
}

void ClientEvents::disconnected(const Connection& connection, ClosedBy by, mqtt::ReasonCode reason,
                                std::string_view detail) {
  add(connection, "disconnected", [&](EventJson& json) {
    json["by"] = name_of(by);
    json["reason"] = reason_of(by, reason);
    json["detail"] = detail;
  });
}

void ClientEvents::subscribed(const Connection& connection, std::span<const Filter> filters) {
  if (filters.empty()) {
    return;
  }
  add(connection, "subscribed", [&](EventJson& json) {
    for (const Filter& filter : filters) {
      EventJson& one = json["filters"].emplace_back();
      one["filter"] = filter.text;
      one["qos"] = static_cast<int>(filter.granted);
    }
  });
}

void ClientEvents::unsubscribed(const Connection& connection, std::span<const Filter> filters) {
  if (filters.empty()) {
    return;
  }
  add(connection, "unsubscribed", [&](EventJson& json) {
    for (const Filter& filter : filters) {
      json["filters"].emplace_back()["filter"] = filter.text;
    }
  });
}

void ClientEvents::lost(const records::ConnectionLost& lost) {
  if (!settings_->client_events) {
    return;
  }
  const Source source{lost.tenant, lost.client_id,  lost.user_name, lost.address,
                      lost.node,   lost.connection, lost.serial,    kRetainedQuota - 1};
  add(source, "disconnected", [](EventJson& json) {
    json["by"] = name_of(ClosedBy::kBroker);
    json["reason"] = "node_lost";
    json["detail"] = "the client's node has died or is cut off";
  });
}

void ClientEvents::then(std::function<void()> follower) {
  if (waiting_.empty() || is_full()) {
    follower();
  } else {
    waiting_.back().followers.push_back(std::move(follower));
  }
}

ClientEvents::Event ClientEvents::take() {
  Event event = std::move(waiting_.front());
  waiting_.pop_front();
  bytes_ -= event.bytes();
  return event;
}

std::size_t ClientEvents::drop_all() {
  const std::size_t dropped = waiting_.size();
  while (!waiting_.empty()) {
    take().run_followers();
  }
  dropped_->add(static_cast<std::int64_t>(dropped));
  return dropped;
}

}  // namespace godwit::front
