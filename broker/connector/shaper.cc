#include "broker/connector/shaper.h"

#include <algorithm>
#include <utility>

namespace godwit::connector {

void Shape::put_into(Outgoing& message) const {
  if (topic) {
    message.publish.topic = mqtt::TopicName::from_checked(*topic);
  }
  if (payload) {
    message.publish.payload = as_bytes(*payload);
  }
  message.columns = columns;
}

std::string_view objection_to(std::string_view topic, const mqtt::CodecLimits& limits) {
  if (const auto error = mqtt::TopicName::check(topic, limits)) {
    return mqtt::explain(*error);
  }
  const std::string_view first = topic.substr(0, topic.find('/'));
  const bool is_reserved =
      first == "$SYS" || first == "$share" || first == "$dead" || first == "$connector";
  return is_reserved ? "only the broker publishes there; set a local_prefix" : "";
}

Result<std::optional<Shape>> Shaper::shape(Outgoing message) const {
  Shape shape;
  const std::string_view topic = message.publish.topic.text();
  if (const Crossing crossing = routes_.outward(topic); crossing.from != crossing.to) {
    shape.topic = crossing.moved(topic);
    if (shape.topic->size() > UINT16_MAX) {
      return fail(Error{"the topic is too long with remote_prefix"});
    }
  }
  if (selection_ != nullptr) {
    shape.put_into(message);
    auto row = selection_->run(message);
    if (!row || !*row) {
      return row;
    }
    if (!(*row)->topic) {
      (*row)->topic = std::move(shape.topic);
    }
    shape = **std::move(row);
  }
  shape.put_into(message);
  if (const std::string_view why = objection_of_kind(message.publish); !why.empty()) {
    return fail(Error{std::string(why)});
  }
  return shape;
}

std::string_view Shaper::objection_of_kind(const mqtt::Publish& shaped) const {
  if (definition_.body == Body::kLines) {
    const std::string_view line = as_text(shaped.payload);
    const std::size_t end = line.find_first_of("\r\n");
    if (end != std::string_view::npos && line.substr(end) != "\n" && line.substr(end) != "\r\n") {
      return "the payload has a line end, so it would become several lines";
    }
  }
  if (definition_.kind != Kind::kLocal) {
    return {};
  }
  const std::string_view topic = shaped.topic.text();
  const auto matches = [&](const Way& way) { return brings(way.filter, topic); };
  return std::ranges::any_of(routes_.out(), matches)
             ? "its new topic matches `out` of the connector too"
             : objection_to(topic, limits_);
}

}  // namespace godwit::connector
