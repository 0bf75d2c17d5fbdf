#include "broker/connector/kinds/local.h"

#include <deque>
#include <string>
#include <utility>

#include "broker/connector/kinds/headers.h"

namespace godwit::connector {
namespace {

// Adds the mark of the connector to the properties. Returns false if they have it already.
bool mark(mqtt::PropertiesView properties, std::string_view own, Bytes& marked) {
  marked.clear();
  mqtt::PropertiesWriter writer(marked);
  mqtt::Property one;
  for (auto walk = properties.walk(); walk.next(one);) {
    if (one.is_user_property(kViaHeader) && one.value == own) {
      return false;
    }
    // The new payload need not be text, and the expiry travels as a field.
    if (one.id != mqtt::PropertyId::kPayloadFormatIndicator &&
        one.id != mqtt::PropertyId::kMessageExpiryInterval) {
      writer.add(one);
    }
  }
  writer.pair(kViaHeader, own);
  return true;
}

}  // namespace

Result<void, Fault> attempt_locally(const Definition& definition, Port& port) {
  const std::string own = std::string(port.cluster_name()) + '/' + definition.name;
  std::deque<std::pair<std::uint64_t, const Outgoing*>> sent;
  Bytes properties;
  port.ready();
  do {
    for (; !sent.empty() && sent.front().first <= port.published(); sent.pop_front()) {
      port.delivered(*sent.front().second);
    }
    while (const Outgoing* message = port.has_room() ? port.next() : nullptr) {
      const mqtt::Publish& publish = message->publish;
      if (!mark(publish.properties, own, properties)) {
        port.reject(*message, "connectors form a ring, and it has passed this one before");
        continue;
      }
      const bool is_queued = message->sequence != 0;
      sent.emplace_back(
          port.publish({publish.topic.text(), publish.payload,
                        mqtt::PropertiesView::from_checked(properties),
                        publish.message_expiry_interval, publish.retain,
                        is_queued ? mqtt::Qos::kAtLeastOnce : mqtt::Qos::kAtMostOnce}),
          message);
    }
  } while (port.wait(kNever));
  return {};
}

}  // namespace godwit::connector
