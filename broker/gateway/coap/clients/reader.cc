#include "broker/gateway/coap/clients/reader.h"

#include <fmt/format.h>

#include "base/encoding/percent.h"
#include "base/encoding/split.h"
#include "broker/gateway/coap/codec/content_format.h"

namespace godwit::coap {

mqtt::MessageRef link_message(bool lists_collection, const std::set<std::string>& links,
                              Instant now) {
  std::string text = lists_collection ? R"(</ps>;rt="core.ps core.ps.coll";ct=40)" : "";
  for (const std::string& link : links) {
    text.append(text.empty() ? "" : ",").append(link);
  }
  Bytes properties;
  mqtt::PropertiesWriter(properties).text(mqtt::PropertyId::kContentType, kLinkFormat);
  mqtt::Publish message;
  message.topic = mqtt::TopicName::from_checked("core");
  message.payload = as_bytes(text);
  message.properties = mqtt::PropertiesView::from_checked(properties);
  return mqtt::MessageRef::make(message, now);
}

// A value that is set during the read comes as a live message, and RETAIN tells it from an event.
void Reader::connected(const client::Connected& /*connected*/) {
  subscribe_or_end(read_.filter, {.retain_as_published = true});
}

void Reader::message(const mqtt::Publish& message) {
  if (!message.retain) {
    return;
  }
  if (message.payload.empty()) {
    value_ = {};
  } else if (read_.lists) {
    add_link(message);
  } else {
    value_ = mqtt::MessageRef::make(message, now());
  }
}

void Reader::add_link(const mqtt::Publish& message) {
  std::string link = "</ps";
  for (const std::string_view level : split(message.topic.text(), '/')) {
    link.append("/").append(percent_encoded(level));
  }
  link += R"(>;rt="core.ps.data";obs)";
  if (const auto format =
          format_of(message.properties.text(mqtt::PropertyId::kContentType).value_or(""))) {
    link += fmt::format(";ct={}", *format);
  }
  link_bytes_ += link.size() + 1;
  payload_bytes_ += message.payload.size();
  if (link_bytes_ > Limits::kLinkBytes || payload_bytes_ > Limits::kListedPayloadBytes) {
    return finish();
  }
  links_.insert(std::move(link));
}

void Reader::go_on() {
  if (!is_open() || !is_granted_) {
    return;
  }
  if (context().front.has_all_retained(index())) {
    finish();
  } else {
    poll_later();
  }
}

void Reader::finish() {
  disconnect();
  if (read_.ticket.is_open()) {
    read_.ticket.device->note_login();
    read_.done(read_.ticket, read_.lists ? link_message(read_.lists_collection, links_, now())
                                         : std::move(value_));
  }
}

void Reader::end(const Problem& problem) {
  disconnect();
  read_.ticket.refuse(problem);
}

}  // namespace godwit::coap
