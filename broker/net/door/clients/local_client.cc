#include "broker/net/door/clients/local_client.h"

#include <fmt/format.h>

#include <utility>
#include <vector>

namespace godwit::net {

DoorProblem problem_of(client::RequestError error) {
  if (error == client::RequestError::kTooLarge) {
    return {DoorProblem::kTooLarge};
  }
  const bool may_pass = client::is_passing(error) || error == client::RequestError::kOffline;
  return {may_pass ? DoorProblem::kUnavailable : DoorProblem::kNotOffered,
          fmt::format("The request is not served, because {}.", request_error_text(error))};
}

LocalClient::LocalClient(Needs needs)
    : context_(needs.context),
      mqtt_(std::move(needs.settings)),
      current_until_(now() + DoorLimits::kLogin),
      used_(now()),
      index_(needs.index),
      access_version_(context_.port.access_version()) {
  mqtt_.connect(now());
  wake();
}

void LocalClient::wake() {
  if (!std::exchange(is_due_, true)) {
    context_.due_clients.push_back(index_);
  }
}

void LocalClient::poll_later() {
  if (!std::exchange(is_polled_, true)) {
    context_.polled_clients.push_back(index_);
  }
}

void LocalClient::poll(front::Front& front, front::Turn& turn) {
  is_polled_ = false;
  receive(front, turn);
}

void LocalClient::send(front::Front& front, front::Turn& turn) {
  is_due_ = false;
  // Input that the front holds back is offered again after its effect ResumeInput.
  if (!mqtt_.output().empty() && front.wants_input(index_)) {
    mqtt_.sent(front.receive(index_, mqtt_.output(), turn), now());
    go_on();
  }
}

void LocalClient::receive(front::Front& front, front::Turn& turn) {
  const std::size_t output_before = mqtt_.output().size();
  const front::WriteBuffer& buffer = front.write_buffer(index_);
  for (ByteView chunk; is_open() && takes_output() && buffer.gather({&chunk, 1}) == 1;) {
    take(chunk);
    front.written(index_, chunk.size(), turn);
  }
  if (is_open() && !buffer.empty()) {
    poll_later();
  }
  if (mqtt_.output().size() > output_before) {
    wake();
  }
  go_on();
}

void LocalClient::take(ByteView bytes) {
  const bool continues = !unfinished_.empty();
  if (continues) {
    append(unfinished_, bytes);
    bytes = unfinished_;
  }
  const ByteView rest = bytes.subspan(mqtt_.receive(bytes, now(), *this));
  if (!continues || rest.size() < bytes.size()) {
    unfinished_ = Bytes(rest.begin(), rest.end());
  }
}

void LocalClient::sweep() {
  // Output may hold QoS 0 messages whose requests are answered.
  const bool is_unused = callers.empty() && mqtt_.output().empty();
  if (is_unused && (!is_current() || now() >= used_ + DoorLimits::kIdleClient)) {
    disconnect();
  } else if (now() >= mqtt_.next_deadline()) {
    mqtt_.tick(now(), *this);
    wake();
  }
}

void LocalClient::left(DoorConnection& /*caller*/) {
  used_ = now();
  if (callers.empty() && !has_logged_in()) {
    disconnect();
  }
}

void LocalClient::disconnect() {
  mqtt_.disconnect();
  wake();
}

void LocalClient::end(const DoorProblem& problem) {
  disconnect();
  while (!callers.empty()) {
    callers.front()->refuse(problem);
  }
}

void LocalClient::connected(const client::Connected& /*connected*/) {
  for (DoorConnection* caller : callers) {
    caller->wake();
  }
}

void LocalClient::refused(const client::Refusal& refusal) {
  const bool lacks_login = refusal.reason == mqtt::ReasonCode::kNotAuthorized;
  end(lacks_login ? DoorProblem{DoorProblem::kUnauthenticated} : problem_of(refusal.reason));
}

void LocalClient::disconnected(const client::Ending& ending) {
  if (ending.reason == mqtt::ReasonCode::kNotAuthorized && !ending.text.empty()) {
    return end(
        {DoorProblem::kForbidden, fmt::format("Access has ended, because {}.", ending.text)});
  }
  end(problem_of(ending.reason));
}

void LocalClient::subscribe(std::span<const std::string> filters,
                            mqtt::SubscriptionOptions options) {
  std::vector<mqtt::FilterRequest> requests;
  for (const std::string& filter : filters) {
    requests.push_back({mqtt::TopicFilter::from_checked(filter), options});
  }
  const auto id = mqtt_.subscribe(requests, 0, now());
  if (!id) {
    return end(problem_of(id.error()));
  }
  subscribe_id_ = *id;
  wake();
}

void LocalClient::subscribed(mqtt::PacketId id, ByteView reason_codes) {
  if (id != subscribe_id_) {
    return;
  }
  for (const std::byte code : reason_codes) {
    if (const auto reason = static_cast<mqtt::ReasonCode>(code); mqtt::is_error(reason)) {
      return end(problem_of(reason));
    }
  }
  granted();
}

}  // namespace godwit::net
