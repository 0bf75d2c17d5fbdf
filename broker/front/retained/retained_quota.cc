#include "broker/front/retained/retained_quota.h"

#include <algorithm>
#include <string>
#include <utility>

#include "broker/front/state/session_table.h"

namespace godwit::front {
namespace {

// A node gives out 1/kParts of the remaining places, shared among its fronts, before it catches up
// again. Other nodes do the same.
constexpr std::size_t kParts = 16;
// A client that has a place blocks the line for at most this long. Its publish may fail to proceed
// because the client does not read its replies.
constexpr Duration kPatience = std::chrono::seconds(1);

// Returns what is left of the quota of the client's tenant. Returns SIZE_MAX if there is no quota,
// or if so much is left that the messages in flight cannot use it up.
std::size_t tenant_bytes_left(const Connection* connection) {
  constexpr std::uint64_t kAmpleBytesMin = std::uint64_t{8} << 20U;
  constexpr std::uint64_t kAmpleBytesMax = std::uint64_t{64} << 20U;
  if (connection == nullptr || !connection->is_mounted) {
    return SIZE_MAX;
  }
  const Membership& member = connection->membership();
  const std::uint64_t max = member.quotas().retained_bytes_max;
  const std::uint64_t left =
      max - std::min(max, static_cast<std::uint64_t>(member.account().retained_bytes.load()));
  return max == 0 || left > std::clamp(max / 2, kAmpleBytesMin, kAmpleBytesMax) ? SIZE_MAX : left;
}

}  // namespace

// --- clients -------------------------------------------------------------------------------------

bool RetainedQuota::holds_retained(Connection& connection, const mqtt::Frame& frame, Instant now) {
  if (!connection.is<Open>() ||
      (!needs_.retained.is_nearly_full() && tenant_bytes_left(&connection) == SIZE_MAX)) {
    return false;
  }
  auto at = clients_.find(connection.id);
  if (at == clients_.end()) {
    auto client = client_of(connection, frame, now);
    if (!client) {
      return false;
    }
    at = clients_.emplace(connection.id, *std::move(client)).first;
    ask_home(at->second.query, now);
    advance(now);
  }
  connection.waits_for_shards = at->second.state < Client::State::kHasPlace;
  return connection.waits_for_shards;
}

std::optional<RetainedQuota::Client> RetainedQuota::client_of(const Connection& connection,
                                                              const mqtt::Frame& frame,
                                                              Instant now) const {
  const auto publish = peek_publish(connection, frame, needs_.settings.limits.codec);
  if (!publish || publish->payload.empty() || publish->message_expiry_interval == 0U) {
    return std::nullopt;
  }
  return Client{.query = {.client = connection.id,
                          .from = needs_.settings.self,
                          .tenant = connection.slot()->session.key.tenant,
                          .topic = std::string(publish->topic.text()),
                          .bytes = mqtt::MessageRef::make(*publish, now)->size_bytes()},
                .is_told = publish->qos != mqtt::Qos::kAtMostOnce};
}

bool RetainedQuota::take(const ConnectionId& id) {
  if (phase_ == Phase::kLetsGo && first_ == id) {
    phase_ = Phase::kIdle;
  }
  const auto client = clients_.extract(id);
  return client.empty() || client.mapped().state != Client::State::kHasNone;
}

void RetainedQuota::tell(const ConnectionId& id, Client& client, bool has_place) {
  client.state = has_place ? Client::State::kHasPlace : Client::State::kHasNone;
  Connection* connection = needs_.connections.find(id);
  if (!has_place && connection != nullptr && client.query.bytes > client.query.tenant_bytes_left) {
    ++connection->membership().account().refused_retained;
    needs_.log.client_event(LogLevel::kInfo, "tenant_retained_full",
                            {{"client", client_id_of(*connection)},
                             {"detail", "the tenant is at its retained_bytes_max"}});
  }
  if (connection != nullptr && std::exchange(connection->waits_for_shards, false)) {
    needs_.wire.end_hold(*connection);
  }
}

// --- homes ---------------------------------------------------------------------------------------

void RetainedQuota::ask_home(PlaceQuery& query, Instant now) {
  query.tenant_bytes_left = tenant_bytes_left(needs_.connections.find(query.client));
  const auto topic = mqtt::TopicName::from_checked(query.topic);
  if (needs_.retained.is_home(query.tenant, topic)) {
    hear({query.client, needs_.retained.place_for(query, now)}, now);
  } else {
    needs_.mailroom.control(needs_.retained.home(query.tenant, topic), query);
  }
}

void RetainedQuota::answer(const PlaceQuery& query, Instant now) {
  needs_.mailroom.control(query.from,
                          PlaceAnswer{query.client, needs_.retained.place_for(query, now)});
}

void RetainedQuota::hear(const PlaceAnswer& answer, Instant now) {
  if (phase_ == Phase::kAsksHome && line_.front() == answer.client) {
    conclude(answer.place, now);
    return;
  }
  const auto at = clients_.find(answer.client);
  if (at == clients_.end()) {
    return;
  }
  // At QoS 0 local knowledge is enough: the client gets no reply, so it need not wait in line.
  const bool is_clear =
      answer.place == Place::kReplaces || (answer.place == Place::kFull && !at->second.is_told);
  if (is_clear) {
    tell(at->first, at->second, answer.place != Place::kFull);
  } else {
    at->second.state = Client::State::kInLine;
    line_.push_back(answer.client);
  }
}

// --- the line ------------------------------------------------------------------------------------

void RetainedQuota::advance_line(Instant now) {
  if (phase_ == Phase::kLetsGo && now >= lets_go_until_) {
    clients_.erase(first_);  // The client has to ask again.
    phase_ = Phase::kIdle;
  }
  while (phase_ == Phase::kIdle && !line_.empty()) {
    const auto first = clients_.find(line_.front());
    if (first == clients_.end()) {
      leave_line();
    } else if (in_time_ == 0) {
      look();
    } else {
      phase_ = Phase::kAsksHome;
      ask_home(first->second.query, now);
    }
  }
}

Instant RetainedQuota::next_deadline() const {
  if (phase_ == Phase::kIdle && !line_.empty()) {
    return Instant::min();
  }
  return phase_ == Phase::kLetsGo ? lets_go_until_ : kNever;
}

void RetainedQuota::look() {
  phase_ = Phase::kLooks;
  needs_.pending_retained.then_all([this] {
    in_line_then_ = line_.size();
    if (needs_.link.is_clustered()) {
      needs_.link.await_retained(std::nullopt, {ShardWaiter::Kind::kRetainedQuota, 0});
    } else {
      caught_up();
    }
  });
}

void RetainedQuota::caught_up() {
  phase_ = Phase::kIdle;
  in_time_ = in_line_then_;
  const routing::RetainedLimits left = needs_.retained.left();
  const std::size_t parts = kParts * needs_.settings.thread_count;
  part_ = {.messages_max = left.messages_max / parts, .bytes_max = left.bytes_max / parts};
}

void RetainedQuota::leave_line() {
  line_.pop_front();
  in_time_ -= std::min<std::size_t>(in_time_, 1);
}

void RetainedQuota::conclude(Place place, Instant now) {
  const ConnectionId id = line_.front();
  leave_line();
  phase_ = Phase::kIdle;
  const auto client = clients_.find(id);
  if (client == clients_.end()) {
    return;
  }
  const std::size_t bytes = client->second.query.bytes;
  if (place != Place::kFull) {
    phase_ = Phase::kLetsGo;
    first_ = id;
    lets_go_until_ = now + kPatience;
  }
  const bool fills_tenant = client->second.query.tenant_bytes_left / kParts / in_line_then_ < bytes;
  if (place == Place::kFree &&
      (part_.messages_max == 0 || part_.bytes_max < bytes || fills_tenant)) {
    in_time_ = 0;  // Catch up again, so that the next decision counts this message.
  } else if (place == Place::kFree) {
    --part_.messages_max;
    part_.bytes_max -= bytes;
  }
  tell(id, client->second, place != Place::kFull);
}

}  // namespace godwit::front
