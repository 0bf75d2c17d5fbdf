#include "broker/gateway/http/clients/value_reader.h"

#include <algorithm>

namespace godwit::door {
namespace {

// Any client chooses payload and type, so a browser must not run them with the visitor's login.
constexpr std::string_view kInertFields =
    "Content-Security-Policy: sandbox; default-src 'none'\r\nX-Content-Type-Options: nosniff\r\n"
    "Cross-Origin-Resource-Policy: same-origin\r\n";

std::string_view content_type_of(const mqtt::Message& message) {
  const std::string_view type =
      message.properties().text(mqtt::PropertyId::kContentType).value_or("");
  const bool fits_a_field = std::ranges::all_of(type, [](char c) { return c >= ' ' && c <= '~'; });
  return !type.empty() && fits_a_field ? type : "application/octet-stream";
}

}  // namespace

void ValueReader::serve(Connection& caller) {
  // A value that is set during the read comes as a live message, and RETAIN tells it from an event.
  subscribe_or_end({&caller.request().call.name, 1}, {.retain_as_published = true});
}

void ValueReader::message(const mqtt::Publish& message) {
  // A live message before the SUBACK may be older than the stored value, but the read omits a topic
  // that it has seen live. So the last value counts.
  if (message.retain) {
    value_ = mqtt::MessageRef::make(message, now());
  }
}

void ValueReader::go_on() {
  if (!is_open() || !is_granted_) {
    return;
  }
  if (!context().port.has_all_retained(index())) {
    poll_later();
  } else if (!value_ || value_->payload().empty()) {
    end({Problem::kNoValue});
  } else {
    callers.front()->answer({.body = as_text(value_->payload()),
                             .content_type = content_type_of(*value_),
                             .fields = kInertFields});
  }
}

}  // namespace godwit::door
