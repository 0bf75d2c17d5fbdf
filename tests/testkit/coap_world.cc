#include "tests/testkit/coap_world.h"

#include <algorithm>
#include <utility>

namespace godwit::testkit {
namespace {

front::FrontSettings settings_of_front(WorldShards& shards, const CoapOptions& options) {
  return {.self = ThreadIndex(0),
          .thread_count = 1,
          .hash_key = {1, 2},
          .shards = {.count = WorldShards::kCount,
                     .node = shards.server().shards().identity().node,
                     .placement_key = {3, 4},
                     .routes = &shards.kit().routes()},
          .memory_budget_bytes = options.memory_budget_bytes};
}

}  // namespace

CoapWorld::CoapWorld(const CoapOptions& options)
    : allows_anonymous_(options.allows_anonymous),
      front_(settings_of_front(shards_, options), options.policy, random_, metrics_, Log(log_sink_),
             now_),
      gateways_({.makers = {{gateway::GatewayId::kCoap, coap::server_with(options.coap)}}}, front_,
                metrics_, [](front::ConnectionId) {}) {
  shards_.server().set_policy(*options.policy);
  shards_.introduce(front_);
  server().attach(*this);
  run_turn();
}

gateway::DatagramPeer CoapWorld::peer_at(std::uint16_t port) {
  return {.ip = {static_cast<std::uint8_t>(port)},
          .association = port >= kFirstSecure ? port : 0U,
          .port = port};
}

gateway::DatagramPeerFacts CoapWorld::facts_of(const gateway::DatagramPeer& peer) const {
  const std::string port = std::to_string(peer.port);
  return {.address = "192.0.2." + port + ":" + port,
          .proven_name = peer.association != 0 ? "lamp" : ""};
}

void CoapWorld::send(const gateway::DatagramPeer& peer, ByteView datagram) {
  sent[peer.port].emplace_back(datagram.begin(), datagram.end());
}

gateway::DatagramGateway& CoapWorld::server() {
  return gateways_.at<gateway::DatagramGateway>(gateway::GatewayId::kCoap, now_);
}

std::int64_t CoapWorld::metric(std::string_view name) const {
  std::optional<std::int64_t> sum;
  for (const auto& row : metrics_.rows()) {
    if (row.name.name == name) {
      sum = sum.value_or(0) + row.metric.read();
    }
  }
  return sum.value();
}

Instant CoapWorld::next_deadline() const {
  return std::min({front_.next_deadline(), gateways_.next_deadline(),
                   holds_shards ? kNever : shards_.next_deadline()});
}

void CoapWorld::settle() {
  while (next_deadline() <= now_ || (!holds_shards && !front_.shard_mail().empty())) {
    run_turn();
  }
}

void CoapWorld::pass(Duration time) {
  // Steps of a hundredth keep long times cheap.
  const Instant end = now_ + time;
  for (settle(); now_ < end; settle()) {
    now_ = std::min(end, std::max(next_deadline(), now_ + time / 100));
  }
}

void CoapWorld::run_turn() {
  front::Turn turn{now_};
  gateways_.advance(turn);
  front_.tick(turn);
  for (bool worked = true; worked;) {
    std::vector<records::Answer> answers;
    if (!holds_shards) {
      for (records::Answers::One& one : shards_.run(front_.shard_mail())) {
        answers.push_back(std::move(one.answer));
      }
      front_.answers(answers, turn);
    }
    gateways_.clients().poll(turn);
    std::vector<front::ConnectionIndex> dirty;
    front_.take_dirty(dirty);
    for (const front::ConnectionIndex index : dirty) {
      gateways_.clients().flush(index, turn);
    }
    front::Effects effects = std::exchange(front_.effects(), {});
    for (front::Effect& effect : effects) {
      carry_out(effect, turn);
    }
    worked = !answers.empty() || !dirty.empty() || !effects.empty();
  }
}

void CoapWorld::carry_out(front::Effect& effect, front::Turn& turn) {
  if (const auto* close = std::get_if<front::CloseConnection>(&effect)) {
    gateways_.clients().close(close->connection, turn);
  } else if (const auto* resume = std::get_if<front::ResumeInput>(&effect)) {
    gateways_.clients().resume(resume->connection);
  } else {
    const auto& ask = std::get<front::Authenticate>(effect);
    const std::string& user = std::get<access::Credentials>(ask.question).certificate_name;
    using enum access::AuthenticationVerdict;
    front_.authenticated(
        ask.connection,
        {.verdict = allows_anonymous_ || !user.empty() ? kAccepted : kNotAuthorized,
         .principal = {.tenant = TenantId(0), .user_name = user}},
        turn);
  }
}

}  // namespace godwit::testkit
