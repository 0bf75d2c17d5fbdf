#include "broker/gateway/http/clients/event_stream.h"

#include <utility>

#include "broker/gateway/http/events.h"

namespace godwit::door {

void EventStream::serve(Connection& caller) {
  const Call& call = caller.request().call;
  subscribe_or_end(call.filters, {.qos = call.qos, .retain_as_published = true});
}

void EventStream::granted() {
  has_begun_ = true;
  callers.front()->begin_stream();
  if (is_open()) {
    callers.front()->write(std::exchange(early_events_, {}));
  }
}

void EventStream::message(const mqtt::Publish& message) {
  const std::string event = message_event(++events_, message);
  if (has_begun_) {
    callers.front()->write(event);
  } else if (early_events_.size() < context().port.settings().limits.write_buffer_max) {
    early_events_ += event;
  } else {
    end({Problem::kUnavailable});
  }
}

}  // namespace godwit::door
