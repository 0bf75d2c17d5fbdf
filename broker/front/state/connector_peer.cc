#include "broker/front/state/connector_peer.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "broker/mqtt/text/connector_names.h"
#include "broker/mqtt/text/connector_terms.h"

namespace godwit::front {

bool asks_public_name(const mqtt::Connect& packet) {
  mqtt::Property one;
  for (auto walk = packet.properties.walk(); walk.next(one);) {
    if (one.is_user_property(mqtt::kViaProperty)) {
      return true;
    }
  }
  return false;
}

std::string public_name(const HashKey& placement_key) {
  return fmt::format("{:016x}", siphash(placement_key, as_bytes(mqtt::kViaProperty)));
}

void take_connector_terms(const mqtt::Connect& packet, PendingConnect& pending) {
  const auto term = [&](std::string_view name) {
    std::uint64_t number = 0;
    mqtt::Property one;
    for (auto walk = packet.properties.walk(); walk.next(one);) {
      if (one.is_user_property(name)) {
        std::from_chars(one.value.data(), one.value.data() + one.value.size(), number);
      }
    }
    return number;
  };
  pending.principal.user_name = mqtt::kConnectorUser;
  pending.keep_alive_seconds = packet.keep_alive_seconds;
  pending.keep_alive_is_ours = false;
  pending.session_expiry_seconds = pending.session_expiry_asked_seconds;
  pending.takes_nothing = term(mqtt::kTakesTerm) == 0;
  pending.own_queue = {.messages_max = static_cast<std::uint32_t>(term(mqtt::kQueueMessagesTerm)),
                       .bytes_max = term(mqtt::kQueueBytesTerm),
                       .refuses = term(mqtt::kRefusesTerm) != 0,
                       .dead_letters = packet.client_id != mqtt::kDeadLetterSession &&
                                       term(mqtt::kKeepSecondsTerm) == 0,
                       .queues_qos0 = term(mqtt::kQueuesQos0Term) != 0,
                       .part = mqtt::Part::from_number(term(mqtt::kPartTerm)),
                       .keep_seconds = static_cast<std::uint32_t>(term(mqtt::kKeepSecondsTerm))};
  pending.queues_retained = term(mqtt::kQueuesRetainedTerm) != 0;
}

mqtt::PropertiesView with_place(mqtt::PropertiesView properties,
                                const records::Delivered& delivered,
                                const records::MessageRecord& record, Bytes& buffer) {
  const mqtt::QueuePlace place{
      delivered.delivery.sequence.value(),
      records::to_milliseconds(record.first_time.value_or(delivered.delivery.time)),
      static_cast<std::uint64_t>(std::max<std::int64_t>(0, delivered.age.count())), record.was_qos0,
      records::to_milliseconds(delivered.delivery.time)};
  buffer.clear();
  append(buffer, properties.raw());
  mqtt::PropertiesWriter(buffer).pair({}, place.text());
  return mqtt::PropertiesView::from_checked(buffer);
}

}  // namespace godwit::front
