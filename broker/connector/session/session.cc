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

// The session keeps the name of its life as a subscription, which a restore drops.
constexpr std::string_view kLifeFilter = "$connector/life/";

client::ClientSettings settings_of(const Definition& definition, bool takes) {
  const auto term = [](std::string_view name, std::uint64_t value) {
    return client::UserProperty{std::string(name), std::to_string(value)};
  };
  client::ClientSettings settings;
  settings.client_id = std::string(mqtt::kConnectorPrefix) + definition.name;
  settings.clean_start = false;
  settings.session_expiry_seconds = UINT32_MAX;
  settings.adopts_session = true;
  settings.acknowledges_late = true;
  settings.keep_alive_seconds = 0;
  settings.user_properties = {
      term(mqtt::kQueueMessagesTerm, definition.queue_messages_max),
      term(mqtt::kQueueBytesTerm, definition.queue_bytes_max),
      term(mqtt::kRefusesTerm, definition.when_full == WhenFull::kRefuse ? 1 : 0),
      term(mqtt::kTakesTerm, takes ? 1 : 0)};
  settings.limits.receive_maximum = definition.in_flight_max;
  settings.limits.in_flight_max = definition.in_flight_max;
  return settings;
}

// Returns why a target may not publish to the topic, or an empty text.
std::string_view objection_to(std::string_view topic, const mqtt::CodecLimits& limits) {
  if (const auto error = mqtt::TopicName::check(topic, limits)) {
    return mqtt::explain(*error);
  }
  const std::string_view first = topic.substr(0, topic.find('/'));
  const bool is_reserved =
      first == "$SYS" || first == "$share" || first == "$dead" || first == "$connector";
  return is_reserved ? "only the broker publishes there; set a local_prefix" : "";
}

}  // namespace

Session::Session(Needs needs)
    : needs_(std::move(needs)),
      client_(settings_of(needs_.definition, needs_.takes)),
      window_(needs_.definition, needs_.tally),
      qos0_name_(fmt::format("{:016x}", ~needs_.random)) {}

void Session::tick() {
  if (!client_.online()) {
    return;
  }
  const Instant now = needs_.clock.now();
  window_.tick(now);
  window_.acknowledge(client_, now);
  if (!needs_letter_queue()) {
    letters_.send(client_, now);
    incoming_.send(client_, now);
  }
}

Instant Session::next_due() const {
  return needs_letter_queue()
             ? window_.next_due()
             : std::min({window_.next_due(), letters_.next_due(), incoming_.next_due()});
}

std::string Session::obstacle() const {
  if (!letters_.obstacle().empty()) {
    return "this broker refuses a dead letter, so its message waits: " + letters_.obstacle();
  }
  if (!incoming_.obstacle().empty()) {
    return "this broker refuses an incoming message, so it waits: " + incoming_.obstacle();
  }
  return {};
}

void Session::attempt_has_ended() {
  is_up_ = false;
  window_.rewind();
  earlier_incoming_ = incoming_.accepted() + incoming_.size();
}

// --- the connection ------------------------------------------------------------------------------

void Session::connected(const client::Connected& connected) {
  if (client_.offer().maximum_qos == mqtt::Qos::kAtMostOnce) {
    return end("a connector needs QoS 1, but mqtt.maximum_qos is 0");
  }
  for (const std::string& filter : needs_.definition.out) {
    to_subscribe_.push_back(needs_.definition.local_prefix + filter);
  }
  mqtt::Property one;
  for (auto walk = connected.properties.walk(); walk.next(one);) {
    if (one.id != mqtt::PropertyId::kUserProperty || one.text != mqtt::kFilterTerm) {
      continue;
    }
    if (one.value.starts_with(kLifeFilter)) {
      life_ = one.value.substr(kLifeFilter.size());
    } else if (std::erase(to_subscribe_, one.value) == 0) {
      to_unsubscribe_.emplace_back(one.value);
    }
  }
  if (life_.empty() && needs_.takes) {
    life_ = fmt::format("{:016x}", needs_.random);
    to_subscribe_.push_back(std::string(kLifeFilter) + life_);
  }
  change_subscriptions();
}

// New filters come first, so that a topic in an old and a new filter is never without one.
void Session::change_subscriptions() {
  Result<mqtt::PacketId, client::RequestError> sent;
  if (!to_subscribe_.empty()) {
    std::vector<mqtt::FilterRequest> requests;
    for (const std::string& filter : to_subscribe_) {
      const bool is_life = filter.starts_with(kLifeFilter);
      requests.push_back({mqtt::TopicFilter::from_checked(filter),
                          {.qos = is_life ? mqtt::Qos::kAtMostOnce : mqtt::Qos::kAtLeastOnce,
                           .no_local = true,
                           .retain_as_published = true,
                           .retain_handling = mqtt::RetainHandling::kDoNotSend}});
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

void Session::subscribed(mqtt::PacketId /*id*/, ByteView reason_codes) {
  for (std::size_t at = 0; at < reason_codes.size(); ++at) {
    if (const auto code = static_cast<mqtt::ReasonCode>(reason_codes[at]); mqtt::is_error(code)) {
      return end(fmt::format("this broker refuses the filter {}: {}", to_subscribe_.at(at),
                             mqtt::reason_code_name(code)));
    }
  }
  to_subscribe_.clear();
  change_subscriptions();
}

void Session::unsubscribed(mqtt::PacketId /*id*/, ByteView reason_codes) {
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
    window_.add(plain, life_, QueuePlace::from(as_text(raw.last(QueuePlace::kTextBytes))),
                needs_.clock.now());
    if (planted(Mutant::kAcksBeforeTarget)) {
      client_.acknowledge(message.packet_id, needs_.clock.now());
    }
  } else if (!message.topic.text().starts_with(kLifeFilter)) {
    needs_.tally.qos0.increment();
    if (is_up_) {
      window_.add(message, qos0_name_, {0, needs_.milliseconds_since_1970()}, needs_.clock.now());
    } else {
      needs_.tally.qos0_dropped.increment();
    }
  }
}

const Outgoing* Session::next() {
  while (const Outgoing* message = window_.next(needs_.clock.now())) {
    if (message->publish.topic.text().size() <= UINT16_MAX) {
      return message;
    }
    reject(*message, "the topic is too long with remote_prefix");
  }
  return nullptr;
}

void Session::delivered(const Outgoing& message) {
  needs_.tally.delivered.increment();
  window_.settle(message.ticket, Window::Fate::kDone);
}

void Session::reject(const Outgoing& message, std::string_view why) {
  needs_.tally.rejected.increment();
  const mqtt::Message& original = window_.original(message.ticket);
  // QoS 0 is only counted, and a dead letter is in the queue of letters already.
  if (message.sequence == 0 || original.topic().text().starts_with(mqtt::kDeadPrefix)) {
    return window_.settle(message.ticket, Window::Fate::kRejected);
  }
  const Letter letter(original.topic().text(), original.properties(),
                      {"rejected", why, client_.client_id(), needs_.milliseconds_since_1970()});
  letters_.add(letter.with(original.payload()), needs_.clock.now());
  has_letters_ = true;
  rejecting_.push_back(message.ticket);
  window_.settle(message.ticket, Window::Fate::kRejecting);
}

// --- in ------------------------------------------------------------------------------------------

bool Session::has_room() const {
  return incoming_.size() < needs_.definition.in_flight_max &&
         incoming_.bytes() < kIncomingBytesMax;
}

std::uint64_t Session::publish(const Incoming& message) {
  const std::string topic =
      with_prefix(message.topic, needs_.definition.remote_prefix, needs_.definition.local_prefix);
  const Instant now = needs_.clock.now();
  const auto as_letter = [&](std::string_view name, std::string_view reason, std::string_view why) {
    const Letter letter(name, message.properties,
                        {reason, why, client_.client_id(), needs_.milliseconds_since_1970()});
    needs_.tally.rejected.increment();
    has_letters_ = true;
    return incoming_.add(letter.with(message.payload), now) - earlier_incoming_;
  };
  if (const std::string_view why = objection_to(topic, needs_.limits); !why.empty()) {
    return as_letter(percent_encoded(topic), "invalid_topic", why);
  }
  if (topic.size() + message.properties.raw().size() + message.payload.size() >
      needs_.limits.maximum_packet_size) {
    return as_letter(topic, "invalid_size", "it is larger than limits.maximum_packet_size");
  }
  const mqtt::Publish publish{.topic = mqtt::TopicName::from_checked(topic),
                              .payload = message.payload,
                              .properties = message.properties,
                              .retain = message.retain,
                              .message_expiry_interval = message.expiry_seconds};
  return incoming_.add(publish, now) - earlier_incoming_;
}

std::uint64_t Session::accepted() const {
  return std::max(incoming_.accepted(), earlier_incoming_) - earlier_incoming_;
}

void Session::published(mqtt::PacketId id, mqtt::ReasonCode reason) {
  const Instant now = needs_.clock.now();
  const std::uint64_t before = incoming_.accepted();
  incoming_.answered(id, reason, now);
  needs_.tally.received.add(static_cast<std::int64_t>(incoming_.accepted() - before));
  letters_.answered(id, reason, now);
  for (; rejecting_.size() > letters_.size(); rejecting_.pop_front()) {
    window_.settle(rejecting_.front(), Window::Fate::kRejected);
  }
}

}  // namespace godwit::connector
