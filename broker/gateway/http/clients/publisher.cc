#include "broker/gateway/http/clients/publisher.h"

#include <algorithm>

namespace godwit::door {
namespace {

client::OutgoingMessage message_of(const Request& request) {
  const Call& call = request.call;
  return {.topic = mqtt::TopicName::from_checked(call.name),
          .payload = call.kind == Call::kForget ? ByteView() : as_bytes(request.body.text()),
          .properties = mqtt::PropertiesView::from_checked(call.properties),
          .message_expiry_interval = call.message_expiry_seconds,
          .qos = call.qos,
          .retain = call.retain};
}

// Requests mostly leave in order, so the search ends at the front.
bool remove_caller(std::deque<Connection*>& line, Connection& caller) {
  const auto found = std::ranges::find(line, &caller);
  if (found == line.end()) {
    return false;
  }
  line.erase(found);
  return true;
}

}  // namespace

void Publisher::serve(Connection& caller) {
  const Request& request = caller.request();
  if (request.call.kind == Call::kSet && request.body.text().empty()) {
    return caller.refuse(
        {Problem::kBadRequest,
         "MQTT cannot retain an empty message. DELETE removes a retained message."});
  }
  // A request with a key has paid before its session was made.
  if (request.call.idempotency_key.empty() && !charge_or_refuse(caller)) {
    return;
  }
  waiting_.push_back(&caller);
  go_on();
}

void Publisher::go_on() {
  while (!waiting_.empty()) {
    Connection& caller = *waiting_.front();
    const auto id = protocol().publish(message_of(caller.request()), now());
    if (!id && client::is_passing(id.error())) {
      return;
    }
    wake();
    if (!id) {
      caller.refuse(problem_of(id.error()));
    } else if (*id == mqtt::kNoPacketId) {
      caller.answer({.status = 202, .body = "{\"acknowledged\":false}\n"});
    } else {
      caller.request().packet_id = *id;
      waiting_.pop_front();
      in_flight_.push_back(&caller);
    }
  }
}

void Publisher::published(mqtt::PacketId id, mqtt::ReasonCode reason) {
  const auto found =
      std::ranges::find(in_flight_, id, [](Connection* one) { return one->request().packet_id; });
  if (found == in_flight_.end()) {
    return;
  }
  Connection& caller = **found;
  caller.request().packet_id = mqtt::kNoPacketId;
  if (mqtt::is_error(reason)) {
    caller.refuse(problem_of(reason));
  } else if (caller.request().call.kind == Call::kForget) {
    caller.answer({.status = 204});
  } else {
    caller.answer({.body = "{\"acknowledged\":true}\n"});
  }
}

void Publisher::left(Connection& caller) {
  if (!remove_caller(in_flight_, caller)) {
    remove_caller(waiting_, caller);
  }
  DoorClient::left(caller);
}

}  // namespace godwit::door
