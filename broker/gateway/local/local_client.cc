#include "broker/gateway/local/local_client.h"

#include <utility>
#include <vector>

#include "broker/front/connections/ownership/proven_names.h"

namespace godwit::gateway {

LocalClient::LocalClient(Needs needs)
    : LocalConnection(needs.context, needs.index),
      mqtt_(std::move(needs.settings)),
      fresh_until_(now() + Limits::kLogin),
      used_(now()),
      access_version_(gateway_port().access_version()) {
  mqtt_.connect(now());
  wake();
}

void LocalClient::send(front::Front& front, front::Turn& turn) {
  // Input that the front holds back is offered again after its effect ResumeInput.
  if (!mqtt_.output().empty() && front.wants_input(index())) {
    mqtt_.sent(front.receive(index(), mqtt_.output(), turn), now());
    go_on();
  }
}

void LocalClient::receive(front::Front& front, front::Turn& turn) {
  const std::size_t output_before = mqtt_.output().size();
  const front::WriteBuffer& buffer = front.write_buffer(index());
  for (ByteView chunk; is_open() && takes_output() && buffer.gather({&chunk, 1}) == 1;) {
    take(chunk);
    front.written(index(), chunk.size(), turn);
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
  const bool is_unused = !has_requests() && mqtt_.output().empty();
  if (is_unused && (!is_current() || now() >= used_ + Limits::kIdleClient)) {
    disconnect();
  } else if (now() >= mqtt_.next_deadline()) {
    mqtt_.tick(now(), *this);
    wake();
  }
}

void LocalClient::disconnect() {
  mqtt_.disconnect();
  wake();
}

void LocalClient::refused(const client::Refusal& refusal) {
  using enum mqtt::ReasonCode;
  // The front explains why a tenant refuses a client that has logged in. It also explains a revoked
  // certificate, but that is a failed login.
  if (gateway_port().settings().tenants != nullptr && !refusal.text.empty() &&
      refusal.text != front::kCertificateIsRevoked &&
      (refusal.reason == kNotAuthorized || refusal.reason == kBanned)) {
    return failed(kNotAuthorized, refusal.text);
  }
  failed(refusal.reason == kNotAuthorized ? kBadUserNameOrPassword : refusal.reason, {});
}

Result<void, client::RequestError> LocalClient::subscribe(std::span<const std::string> filters,
                                                          mqtt::SubscriptionOptions options,
                                                          Bytes properties) {
  std::vector<mqtt::FilterRequest> requests;
  for (const std::string& filter : filters) {
    requests.push_back({mqtt::TopicFilter::from_checked(filter), options});
  }
  const auto id = mqtt_.subscribe(requests, 0, now(), std::move(properties));
  if (!id) {
    return fail(id.error());
  }
  subscribe_id_ = *id;
  wake();
  return {};
}

void LocalClient::subscribed(mqtt::PacketId id, ByteView reason_codes) {
  if (id != subscribe_id_) {
    return;
  }
  for (const std::byte code : reason_codes) {
    if (const auto reason = static_cast<mqtt::ReasonCode>(code); mqtt::is_error(reason)) {
      return failed(reason, {});
    }
  }
  granted();
}

}  // namespace godwit::gateway
