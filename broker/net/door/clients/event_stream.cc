#include "broker/net/door/clients/event_stream.h"

#include <fmt/format.h>

#include <utility>

#include "broker/client/message_json.h"

namespace godwit::net {

void EventStream::serve(DoorConnection& caller) {
  const DoorCall& call = caller.request().call;
  subscribe(call.filters, {.qos = call.qos, .retain_as_published = true});
}

void EventStream::granted() {
  has_begun_ = true;
  callers.front()->begin_stream();
  if (is_open()) {
    callers.front()->write(std::exchange(early_events_, {}));
  }
}

void EventStream::message(const mqtt::Publish& message) {
  // JSON escapes line ends, so no topic or payload can begin an event of its own.
  const std::string event =
      fmt::format("id: {}\nevent: message\ndata: {}\n\n", ++events_, client::message_json(message));
  if (has_begun_) {
    callers.front()->write(event);
  } else if (early_events_.size() < context().port.settings().limits.write_buffer_max) {
    early_events_ += event;
  } else {
    end({DoorProblem::kUnavailable});
  }
}

}  // namespace godwit::net
