#include "broker/connector/kinds/mqtt/via.h"

#include "broker/mqtt/text/connector_names.h"

namespace godwit::bridge {
namespace {

bool is_via(const mqtt::Property& property) {
  return property.is_user_property(mqtt::kViaProperty);
}

}  // namespace

Via Via::outward(std::string_view cluster, std::string_view connector,
                 mqtt::PropertiesView connack) {
  mqtt::Property one;
  for (auto walk = connack.walk(); walk.next(one);) {
    if (is_via(one) && one.value.size() == cluster.size() && one.value != cluster) {
      return {std::string(cluster), std::string(one.value)};
    }
  }
  return {std::string(cluster), std::string(cluster).append("/").append(connector)};
}

std::optional<mqtt::PropertiesView> Via::cross(mqtt::PropertiesView properties) {
  written_.clear();
  mqtt::PropertiesWriter writer(written_);
  mqtt::Property one;
  for (auto walk = properties.walk(); walk.next(one);) {
    if (is_via(one) && (one.value == from_ || one.value == to_)) {
      return std::nullopt;
    }
    // A client sends no identifier (MQTT-3.3.4-6), and the expiry travels as a field.
    if (one.id != mqtt::PropertyId::kSubscriptionIdentifier &&
        one.id != mqtt::PropertyId::kMessageExpiryInterval) {
      writer.add(one);
    }
  }
  writer.pair(mqtt::kViaProperty, from_);
  return mqtt::PropertiesView::from_checked(written_);
}

}  // namespace godwit::bridge
