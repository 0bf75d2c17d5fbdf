#include "broker/connector/runner/sample.h"

#include <algorithm>

#include "base/encoding/base64.h"
#include "base/os/clocks.h"
#include "broker/connector/selection/selection.h"
#include "broker/connector/session/letter.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::runner {
namespace {

Result<Bytes> properties_of(const connector::Sample& sample) {
  Bytes properties;
  for (const connector::Column& one : sample.properties) {
    const std::string value = one.value.value_or("");
    if (std::max(one.name.size(), value.size()) > UINT16_MAX ||
        mqtt::find_invalid_utf8(one.name + value)) {
      return fail(Error{"a property is no text of MQTT"});
    }
    mqtt::PropertiesWriter(properties).pair(one.name, value);
  }
  return properties;
}

connector::Tried result_of(const connector::Outgoing& shaped) {
  connector::Tried tried{.outcome = "sent",
                         .topic = std::string(shaped.publish.topic.text()),
                         .payload = connector::valid_start_of(as_text(shaped.publish.payload))};
  for (const auto& [name, value] : shaped.columns) {
    tried.columns.push_back(
        {name, value ? std::optional(connector::valid_start_of(*value)) : std::nullopt});
  }
  return tried;
}

}  // namespace

Result<connector::Tried> try_sample(connector::Definition definition,
                                    const connector::Sample& sample, const Surroundings& node) {
  definition.select = sample.select.value_or(definition.select);
  const auto compiled = selection::compile(definition);
  const auto properties = properties_of(sample);
  if (!compiled || !properties) {
    return fail(compiled ? properties.error() : Error{compiled.error().sentence()});
  }
  if (const auto error = mqtt::TopicName::check(sample.topic, node.limits)) {
    return fail(Error{"the topic is invalid: " + std::string(mqtt::explain(*error))});
  }
  const auto payload = from_base64(sample.payload_base64);
  if (!payload) {
    return fail(Error{"the payload must be Base64 with padding"});
  }
  const connector::Routes routes(definition);
  if (std::ranges::none_of(routes.out(), [&](const connector::Way& way) {
        return connector::brings(way.filter, sample.topic);
      })) {
    return connector::Tried{"not_subscribed", "no filter of the connector matches the topic"};
  }
  const std::uint64_t time = os::SystemWallClock().milliseconds_since_1970();
  const std::string id = "0000000000000000-" + std::to_string(time) + "-1";
  connector::Outgoing message{
      .publish = {.topic = mqtt::TopicName::from_checked(sample.topic),
                  .payload = *payload,
                  .properties = mqtt::PropertiesView::from_checked(*properties),
                  .qos = mqtt::Qos::kAtLeastOnce},
      .id = id,
      .sequence = 1,
      .time_milliseconds = time};
  const auto shape =
      connector::Shaper(definition, routes, compiled->get(), node.limits).shape(message);
  if (!shape) {
    return connector::Tried{"dead_letter", connector::presentable(shape.error().text)};
  }
  if (!*shape) {
    return connector::Tried{"filtered"};
  }
  (*shape)->put_into(message);
  return result_of(message);
}

}  // namespace godwit::runner
