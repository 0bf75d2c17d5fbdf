#include "tests/sim/cluster/brokers.h"

#include <fmt/format.h>

#include <utility>

#include "tests/testkit/server_cluster.h"
#include "tests/testkit/world_shards.h"

namespace godwit::cluster_sim {
namespace {

constexpr Duration kRound = std::chrono::milliseconds(20);
constexpr Duration kStopMax = std::chrono::seconds(10);
constexpr Duration kGatheringMax = std::chrono::minutes(1);
constexpr Duration kGathered = std::chrono::seconds(4);

bool is_of_former_member(const shard_server::Disk& disk) {
  const auto record =
      shard_server::read_record(disk.store, shard_server::shape_of(membership::kSeeds)).value();
  return !disk.is_edge && record && record->is_replaced();
}

}  // namespace

Brokers::Brokers(std::uint64_t seed, const Layout& layout)
    : layout_(layout),
      chance_(sim::mix(seed)),
      network_(
          seed, [this](std::size_t place) { return runs(place) ? &server(place) : nullptr; },
          layout.places()) {
  for (std::size_t place = 0; place < layout.places(); ++place) {
    disk(place).node = shard_server::node_at(place);
    disk(place).members = {NodeId(1), NodeId(2), NodeId(3)};
    disk(place).serial = place < shard_server::kNodes ? 0 : UINT8_MAX;
    disk(place).is_edge = place >= layout.storage_nodes;
  }
}

shard_server::ShardServer& Brokers::server(std::size_t place) const {
  return node(place).shards().server();
}

bool Brokers::are_ready(std::size_t places) const {
  for (std::size_t place = 0; place < places; ++place) {
    if (!listens(place) || !server(place).is_ready()) {
      return false;
    }
  }
  return true;
}

bool Brokers::rests(std::size_t place) const {
  if (!listens(place) || !layout_.is_spread || place >= layout_.storage_nodes) {
    return listens(place);
  }
  const auto& state = server(place).members().membership().record().state;
  return state && (!state->is_spread() ||
                   (state->ring.size() == layout_.storage_nodes && rests_spread(server(place))));
}

void Brokers::operate() {
  if (!layout_.is_spread || now_ < next_operation_) {
    return;
  }
  next_operation_ = now_ + std::chrono::milliseconds(chance_.below(10'000));
  const std::size_t place = chance_.below(layout_.storage_nodes);
  if (!moves(place) || !server(place).members().takes_part()) {
    return;
  }
  shard_server::MembershipDriver& members = server(place).members();
  const membership::State& state = *members.membership().record().state;
  // Two seeds stay, so that the cluster is never founded a second time.
  const std::size_t leaving = chance_.between(2, layout_.storage_nodes - 1);
  if (!state.is_spread()) {
    members.ask_for_spread();
    next_operation_ = now_ + std::chrono::seconds(1);
  } else if (const membership::Node* member = state.find(shard_server::address_at(leaving))) {
    members.ask_for({member->id});
  }
}

// --- processes -----------------------------------------------------------------------------------

void Brokers::start(std::size_t place, testkit::WorldOptions options) {
  Broker& broker = all_.at(place);
  if (std::exchange(broker.has_retired, false) || is_of_former_member(broker.disk)) {
    lose_disk(place);
  }
  broker.disk.recopy_after = layout_.recopy_after;
  const testkit::WorldProcess process{broker.disk, ++broker.lives, now_, layout_.limits};
  options.policy = broker.policy;
  options.process = &process;
  broker.node = std::make_unique<testkit::FrontWorld>(options);
  gossip_.started(place);
}

void Brokers::stop(std::size_t place) {
  all_.at(place).ends_by = now_ + kStopMax;
  server(place).leave();
  node(place).stop();
}

bool Brokers::exits(std::size_t place) {
  if (!moves(place) || (!disk(place).is_edge && !layout_.is_spread)) {
    return false;
  }
  if (server(place).members().has_retired() && !std::exchange(all_.at(place).has_retired, true)) {
    stop(place);
  }
  const std::optional<Instant>& ends_by = all_.at(place).ends_by;
  if (server(place).members().membership().record().is_replaced() ||
      now_ >= ends_by.value_or(kNever)) {
    return true;
  }
  if (!ends_by) {
    return false;
  }
  node(place).settle();  // The fronts have posted all their mail then.
  for (std::size_t thread = 0; thread < node(place).thread_count(); ++thread) {
    if (!node(place).front(thread).is_settled()) {
      return false;
    }
  }
  return node(place).connection_count() == 0 && node(place).shards().kit().may_end();
}

void Brokers::end(std::size_t place) {
  all_.at(place).node.reset();
  all_.at(place).ends_by.reset();
  network_.ended(place);
}

void Brokers::lose_disk(std::size_t place) {
  Broker& broker = all_.at(place);
  broker.disk = {.node = broker.disk.node, .members = broker.disk.members, .serial = broker.lives};
}

void Brokers::set_policy(std::size_t place, std::shared_ptr<const access::Policy> policy) {
  all_.at(place).policy = std::move(policy);
  if (runs(place)) {
    node(place).set_policy(*all_.at(place).policy);
  }
}

// --- time ----------------------------------------------------------------------------------------

void Brokers::pass(Duration time) {
  for (std::size_t place = 0; place < layout_.places(); ++place) {
    if (runs(place)) {
      node(place).pass_time(time);
      node(place).shards().wake();
    }
    if (runs(place) && network_.is_frozen(place)) {
      node(place).shards().kit().be_at(now_ + time);  // The clock of a frozen process goes on.
    }
  }
  now_ += time;
  network_.deliver(now_);
}

void Brokers::work(std::size_t place, std::uint64_t steps) {
  if (!moves(place)) {
    return;
  }
  while (steps-- > 0 && node(place).step()) {
  }
  network_.take_from(place, node(place).shards().kit().take_to_peers(), now_);
  shard_server::ShardServer& its = server(place);
  note(gossip_.look(place, its.gossip()));
  look_at_edge_ids(place);
  if (its.shards().identity().level < layout_.level &&
      its.members().level_to_mark() < layout_.level) {
    its.members().promise_level(
        layout_.level);  // A node refuses until it has heard from all its peers.
  }
}

// P-7: two processes under one id could both own a session.
void Brokers::look_at_edge_ids(std::size_t place) {
  const shard_server::ServerIdentity& self = server(place).shards().identity();
  if (is_edge(self.node) &&
      edge_processes_.emplace(self.node, self.process).first->second != self.process) {
    note(fmt::format("two processes have had the id {}", self.node.value()));
  }
}

void Brokers::round() {
  for (std::size_t place = 0; place < layout_.places(); ++place) {
    if (moves(place)) {
      node(place).settle();
      work(place, 0);
    }
  }
  pass(kRound);
}

void Brokers::gather() {
  for (Instant since = now_; now_ < since + kGathered; round()) {
    if (now_ >= kBegin + kGatheringMax) {
      return note("the nodes do not become ready");
    }
    if (!are_ready(layout_.places()) || server(0).shards().identity().level < layout_.level) {
      since = now_;
    }
  }
}

}  // namespace godwit::cluster_sim
