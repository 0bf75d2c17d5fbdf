#include "broker/connector/kinds/mqtt/inbound.h"

namespace godwit::bridge {

void Inbound::take(const mqtt::Publish& message, Admission admission) {
  const bool is_admitted = admission != Admission::kUnwanted;
  connector::Incoming incoming;
  const auto properties = via_.cross(message.properties);
  if (is_admitted && properties) {
    incoming = {message.topic.text(), message.payload, *properties, message.message_expiry_interval,
                message.retain};
  } else if (is_admitted && !(message.retain && definition_.copy_retained) &&
             !std::exchange(has_seen_ring_, true)) {
    port_.warn("bridges form a ring, so messages that have come round it are not taken in");
  }
  const Owed answer{message.packet_id, message.qos, 0, admission == Admission::kChanged};
  unsafe_qos2_ += message.qos == mqtt::Qos::kExactlyOnce ? 1U : 0U;
  if (parked_.empty() && has_room()) {
    return pass(incoming, answer);
  }
  parked_.push_back({answer, std::string(incoming.topic), std::string(as_text(incoming.payload)),
                     std::string(as_text(incoming.properties.raw())), incoming.expiry_seconds,
                     incoming.retain});
  parked_bytes_ += parked_.back().bytes();
}

void Inbound::pass(connector::Incoming message, Owed answer) {
  if (!definition_.topics.empty()) {
    message.qos = mqtt::lower(message.qos, answer.qos);
  }
  if (answer.is_changed) {
    message.objection = "the remote broker has turned dots into slashes, so no filter matches";
  }
  answer.number = message.topic.empty() ? 0 : port_.publish(message);
  if (answer.qos != mqtt::Qos::kAtMostOnce) {
    owed_.push_back(answer);
  }
}

void Inbound::advance(client::Client& client, Instant now) {
  const std::uint64_t safe = port_.published();
  while (true) {
    if (!owed_.empty() && owed_.front().number <= safe) {
      if (owed_.front().qos == mqtt::Qos::kExactlyOnce) {
        --unsafe_qos2_;
      } else {
        client.acknowledge(owed_.front().id, now);
      }
      owed_.pop_front();
    } else if (!parked_.empty() && has_room()) {
      const Parked& first = parked_.front();
      pass({first.topic, as_bytes(first.payload),
            mqtt::PropertiesView::from_checked(as_bytes(first.properties)), first.expiry_seconds,
            first.retain},
           first.answer);
      parked_bytes_ -= first.bytes();
      parked_.pop_front();
    } else {
      return;
    }
  }
}

}  // namespace godwit::bridge
