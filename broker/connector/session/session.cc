#include "broker/connector/session/session.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/encoding/percent.h"
#include "broker/connector/session/letter.h"
#include "broker/connector/session/mutant.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::connector {
namespace {

using mqtt::kLifeFilter;

client::ClientSettings settings_of(const Definition& definition, bool takes) {
  const auto term = [](std::string_view name, std::uint64_t value) {
    return client::UserProperty{std::string(name), std::to_string(value)};
  };
  const bool is_history = definition.kind == Kind::kHistory;
  client::ClientSettings settings;
  settings.client_id = definition.session_id();
  settings.clean_start = false;
  settings.session_expiry_seconds = UINT32_MAX;
  settings.adopts_session = true;
  settings.acknowledges_late = true;
  settings.keep_alive_seconds = 0;
  settings.user_properties = {
      term(mqtt::kQueueMessagesTerm, definition.queue_messages_max),
      term(mqtt::kQueueBytesTerm, definition.queue_bytes_max),
      term(mqtt::kRefusesTerm, definition.when_full == WhenFull::kRefuse && !is_history ? 1 : 0),
      term(mqtt::kTakesTerm, takes && !is_history ? 1 : 0),
      term(mqtt::kQueuesQos0Term, definition.queue_qos0 || is_history ? 1 : 0),
      term(mqtt::kQueuesRetainedTerm, definition.copy_retained ? 1 : 0),
      term(mqtt::kPartTerm, definition.part.number()),
      term(mqtt::kKeepSecondsTerm, is_history ? definition.keep_seconds : 0)};
  settings.limits.receive_maximum = definition.in_flight_max;
  settings.limits.in_flight_max = definition.in_flight_max;
  return settings;
}

}  // namespace

Session::Session(Needs needs)
    : needs_(std::move(needs)),
      client_(settings_of(needs_.definition, needs_.takes)),
      routes_(needs_.definition),
      shaper_(needs_.definition, routes_, needs_.selection, needs_.limits),
      out_({needs_.definition, routes_, shaper_, needs_.tally, needs_.clock,
            needs_.milliseconds_since_1970}),
      copy_(needs_.definition, routes_, out_.window()),
      qos0_name_(fmt::format("{:016x}", ~needs_.random)) {}

void Session::tick() {
  if (!client_.online()) {
    return;
  }
  const Instant now = needs_.clock.now();
  out_.tick(now, copy_.last_asked());
  out_.window().acknowledge(client_, needs_.counts_filtered, now);
  if (out_.is_in_doubt()) {
    out_.window().acknowledge_left_out(client_, needs_.counts_filtered, now);
  }
  if (!needs_letter_queue()) {
    const std::uint64_t before = incoming_.accepted();
    out_.letters().send(client_, now);
    incoming_.send(client_, now);
    count_received(before);
  }
  if (incoming_.accepted() < last_retained_) {
    copy_.note_incoming(now);
  }
  if (is_subscribed_) {
    copy_.advance(client_, life_filter_, now);
    bookmarks_.send(client_, now);
  }
}

Instant Session::next_due() const {
  const Instant due = std::min({out_.next_due(), copy_.next_due(), bookmarks_.next_due()});
  return needs_letter_queue() ? due
                              : std::min({due, out_.letters().next_due(), incoming_.next_due()});
}

std::string Session::obstacle() const {
  if (const std::string& why = out_.letters().obstacle(); !why.empty()) {
    return "this broker refuses a dead letter, so its message waits: " + why;
  }
  if (!incoming_.obstacle().empty()) {
    return "this broker refuses an incoming message, so it waits: " + incoming_.obstacle();
  }
  return {};
}

void Session::target_is_up() {
  out_.target_is_up();
  copy_.begin(needs_.clock.now());
}

void Session::out_has_ended() {
  out_.interrupt();
  copy_.end();
}

void Session::attempt_has_ended() {
  out_has_ended();
  if (needs_.definition.kind == Kind::kLocal) {
    incoming_.abandon();  // The next attempt makes them anew of the messages that are still open.
  }
  earlier_incoming_ = incoming_.accepted() + incoming_.size();
}

// --- the connection ------------------------------------------------------------------------------

void Session::connected(const client::Connected& connected) {
  if (client_.offer().maximum_qos == mqtt::Qos::kAtMostOnce) {
    return end("a connector needs QoS 1, but mqtt.maximum_qos is 0");
  }
  // A stored filter is sent again, because only a SUBACK says that all nodes know its route.
  for (const Way& way : routes_.out()) {
    to_subscribe_.push_back(way.filter);
  }
  mqtt::Property one;
  for (auto walk = connected.properties.walk(); walk.next(one);) {
    if (!one.is_user_property(mqtt::kFilterTerm)) {
      continue;
    }
    if (one.value.starts_with(kLifeFilter)) {
      life_ = one.value.substr(kLifeFilter.size());
    } else if (one.value.starts_with(StoredBookmarks::kPrefix)) {
      bookmarks_.resume(one.value);
    } else if (!std::ranges::contains(to_subscribe_, one.value)) {
      to_unsubscribe_.emplace_back(one.value);
    }
  }
  const bool needs_life = life_.empty() && needs_.takes;
  life_ = needs_life ? fmt::format("{:016x}", needs_.random) : life_;
  life_filter_ = std::string(kLifeFilter) + life_;
  if (needs_life) {
    to_subscribe_.push_back(life_filter_);
  }
  change_subscriptions();
}

// New filters come first, so that a topic in an old and a new filter is never without one.
void Session::change_subscriptions() {
  Result<mqtt::PacketId, client::RequestError> sent;
  if (!to_subscribe_.empty()) {
    std::vector<mqtt::FilterRequest> requests;
    for (const std::string& filter : to_subscribe_) {
      requests.push_back({mqtt::TopicFilter::from_checked(filter), kFilterOptions});
      if (filter == life_filter_) {
        requests.back().options.qos = mqtt::Qos::kAtMostOnce;
      }
    }
    sent = client_.subscribe(requests, 0, needs_.clock.now());
  } else if (!to_unsubscribe_.empty()) {
    const auto filter = mqtt::TopicFilter::from_checked(to_unsubscribe_.back());
    sent = client_.unsubscribe({&filter, 1}, needs_.clock.now());
  } else {
    is_subscribed_ = true;
  }
  if (!sent) {
    end(fmt::format("cannot send the filters: {}", client::request_error_text(sent.error())));
  }
}

void Session::subscribed(mqtt::PacketId id, ByteView reason_codes) {
  for (std::size_t at = 0; at < reason_codes.size(); ++at) {
    if (const auto code = static_cast<mqtt::ReasonCode>(reason_codes[at]); mqtt::is_error(code)) {
      return end(fmt::format("this broker refuses {}: {}",
                             is_subscribed_ ? "a filter" : "the filter " + to_subscribe_.at(at),
                             mqtt::reason_code_name(code)));
    }
  }
  if (!is_subscribed_) {
    to_subscribe_.clear();
    change_subscriptions();
  } else if (!bookmarks_.answered(id)) {
    copy_.answered(id);
  }
}

void Session::unsubscribed(mqtt::PacketId id, ByteView reason_codes) {
  if (bookmarks_.answered(id)) {
    return;
  }
  if (const auto code = static_cast<mqtt::ReasonCode>(reason_codes.front()); mqtt::is_error(code)) {
    return end(fmt::format("this broker keeps the filter {}: {}", to_unsubscribe_.back(),
                           mqtt::reason_code_name(code)));
  }
  to_unsubscribe_.pop_back();
  change_subscriptions();
}

void Session::refused(const client::Refusal& refusal) {
  end(fmt::format("this broker refuses the session: {}{}{}", mqtt::reason_code_name(refusal.reason),
                  refusal.text.empty() ? "" : ", ", refusal.text));
}

void Session::disconnected(const client::Ending& ending) {
  end(fmt::format("this node has lost the session: {}{}{}", mqtt::reason_code_name(ending.reason),
                  ending.text.empty() ? "" : ", ", ending.text));
}

void Session::end(std::string why) {
  if (ending_.empty()) {
    ending_ = std::move(why);
  }
}

// --- out -----------------------------------------------------------------------------------------

void Session::message(const mqtt::Publish& message) {
  using mqtt::QueuePlace;
  if (message.qos != mqtt::Qos::kAtMostOnce) {
    const ByteView raw = message.properties.raw();
    CHECK(raw.size() >= QueuePlace::kPropertyBytes);
    mqtt::Publish plain = message;
    plain.properties =
        mqtt::PropertiesView::from_checked(raw.first(raw.size() - QueuePlace::kPropertyBytes));
    out_.add(plain, life_, QueuePlace::from(as_text(raw.last(QueuePlace::kTextBytes))));
    if (planted(Mutant::kAcksBeforeTarget)) {
      client_.acknowledge(message.packet_id, needs_.clock.now());
    }
  } else if (const std::string_view topic = message.topic.text();
             !topic.starts_with(kLifeFilter) && !topic.starts_with(StoredBookmarks::kPrefix) &&
             needs_.definition.part.takes(topic)) {
    out_.add(message, qos0_name_, {0, needs_.milliseconds_since_1970()});
  }
}

// --- in ------------------------------------------------------------------------------------------

bool Session::has_room() const {
  return incoming_.size() < needs_.definition.in_flight_max &&
         incoming_.bytes() < kIncomingBytesMax;
}

std::uint64_t Session::publish(const Incoming& message) {
  const std::string topic = routes_.inward(message.topic).moved(message.topic);
  const Instant now = needs_.clock.now();
  const auto as_letter = [&](std::string_view name, std::string_view reason,
                             std::string_view error) {
    const Letter letter(name, message.properties,
                        {reason, error, client_.client_id(), needs_.milliseconds_since_1970()});
    needs_.tally.rejected.increment();
    has_incoming_letters_ = true;
    return incoming_.add(letter.with(message.payload), now) - earlier_incoming_;
  };
  const std::string_view why =
      message.objection.empty() ? objection_to(topic, needs_.limits) : message.objection;
  if (!why.empty()) {
    return as_letter(percent_encoded(topic), "invalid_topic", why);
  }
  if (topic.size() + message.properties.raw().size() + message.payload.size() >
      needs_.limits.maximum_packet_size) {
    return as_letter(topic, "invalid_size", "it is larger than limits.maximum_packet_size");
  }
  const mqtt::Publish publish{.topic = mqtt::TopicName::from_checked(topic),
                              .payload = message.payload,
                              .properties = message.properties,
                              .qos = message.qos,
                              .retain = message.retain,
                              .message_expiry_interval = message.expiry_seconds};
  const std::uint64_t number = incoming_.add(publish, now);
  if (message.retain) {
    last_retained_ = number;
    copy_.note_incoming(now);
  }
  return number - earlier_incoming_;
}

std::uint64_t Session::accepted() const {
  return std::max(incoming_.accepted(), earlier_incoming_) - earlier_incoming_;
}

void Session::published(mqtt::PacketId id, mqtt::ReasonCode reason) {
  const Instant now = needs_.clock.now();
  const std::uint64_t before = incoming_.accepted();
  incoming_.answered(id, reason, now);
  count_received(before);
  out_.letters().answered(id, reason, now);
  out_.follow_letters();
}

void Session::count_received(std::uint64_t accepted_before) {
  needs_.tally.received.add(static_cast<std::int64_t>(incoming_.accepted() - accepted_before));
}

}  // namespace godwit::connector
