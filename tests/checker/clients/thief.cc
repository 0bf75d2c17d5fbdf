#include "tests/checker/clients/thief.h"

#include <utility>

namespace godwit::checker {
namespace {

constexpr std::uint64_t kInterval = 2 * kSecond;

}  // namespace

Thief::Thief(std::uint32_t index, std::string password, Scene& scene)
    : password_(std::move(password)), scene_(scene) {
  connection_.index = index;
}

void Thief::live(std::uint64_t now) {
  if (password_.empty() || !scene_.is_lively || now < next_ns_) {
    return;
  }
  next_ns_ = now + scene_.some(kInterval);
  if (connection_.phase != bench::Phase::kClosed) {
    scene_.transport.close(connection_);  // The node did not answer: it is busy with a fault.
  }
  // Only long-lived sessions are tried, because the id of an ended session is free.
  const auto clients = static_cast<std::uint32_t>(scene_.plan.clients.size());
  victim_ = static_cast<std::uint16_t>(scene_.chance.below(clients));
  if (scene_.plan.clients[victim_].kept_seconds != Persona::kLong) {
    return;
  }
  const std::uint32_t node = scene_.chance.below(static_cast<std::uint32_t>(scene_.nodes.size()));
  node_ = static_cast<std::uint8_t>(node + 1);
  static_cast<void>(scene_.transport.open(connection_, scene_.nodes[node], scene_.connects++));
}

void Thief::on_connected() {
  connection_.phase = bench::Phase::kUp;
  bench::append_connect(connection_.output, {.protocol = scene_.plan.clients[victim_].protocol,
                                             .client_id = scene_.id_of(victim_),
                                             .user = kUser,
                                             .password = password_,
                                             .kept_seconds = Persona::kLong});
  scene_.transport.mark_dirty(connection_);
}

bool Thief::on_packet(const bench::Frame& frame) {
  bench::Connack connack;
  if (bench::parse_connack(frame, scene_.plan.clients[victim_].protocol, connack)) {
    scene_.note({.what = What::kClaimed,
                 .reason = connack.reason,
                 .node = node_,
                 .client = victim_,
                 .present = connack.session_present});
  }
  return false;
}

}  // namespace godwit::checker
