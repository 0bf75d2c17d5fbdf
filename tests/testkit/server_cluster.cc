#include "tests/testkit/server_cluster.h"

#include <algorithm>
#include <utility>

namespace godwit::shard_server {
namespace {

constexpr int kRoundsMax = 3000;

}  // namespace

ServerCluster::ServerCluster(std::uint64_t seed, const ServerLimits& limits, Hear hear,
                             std::uint8_t serial)
    : limits_(limits),
      hear_(std::move(hear)),
      last_serial_(serial),
      network_(seed, [this](std::size_t node) { return runs(node) ? &server(node) : nullptr; }) {
  std::vector<NodeId> members;
  for (std::size_t node = 0; node < kNodes; ++node) {
    members.emplace_back(node + 1);
  }
  for (std::size_t node = 0; node < kNodes; ++node) {
    disks_[node].node = members[node];
    disks_[node].members = members;
    disks_[node].serial = serial;
    start(node);
  }
}

// --- nodes ---------------------------------------------------------------------------------------

void ServerCluster::start(std::size_t node) {
  kits_[node] = std::make_unique<NodeKit>(disks_[node], ++lives_[node], now_, limits_);
  if (kits_[node]->misfit()) {
    kits_[node].reset();
    return;
  }
  note_problem(node, kits_[node]->problem());
  routes_[node] = routes_of(node);
}

Disk ServerCluster::swap_disk(std::size_t node) {
  Disk& disk = disks_[node];
  return std::exchange(disk,
                       {.node = disk.node, .members = disk.members, .serial = ++last_serial_});
}

bool ServerCluster::is_whole() {
  for (std::size_t node = 0; node < kNodes; ++node) {
    if (!runs(node) || !server(node).is_ready()) {
      return false;
    }
    const auto& state = server(node).members().membership().record().state;
    if (state != server(0).members().membership().record().state) {
      return false;
    }
    for (std::uint32_t group = 0; group < state->placement.size(); ++group) {
      const replica::Group* one = server(node).shards().driver().find_group(raft::GroupId(group));
      if (one == nullptr || one->applied_configuration() != state->placement[group]) {
        return false;
      }
    }
  }
  return true;
}

void ServerCluster::crash(std::size_t node, std::size_t kept) {
  kits_[node].reset();
  disks_[node].store.lose_power(std::min(kept, disks_[node].store.unsynced()));
  disks_[node].markers.lose_power();
  network_.ended(node);
}

std::optional<std::size_t> ServerCluster::leader(ShardId shard) const {
  for (std::size_t node = 0; node < kNodes; ++node) {
    if (runs(node) && !network_.is_cut_off(node) &&
        kits_[node]->server().shards().leadership(shard) != nullptr) {
      return node;
    }
  }
  return std::nullopt;
}

bool ServerCluster::agree() const {
  for (std::uint16_t number = 0; number < kShards; ++number) {
    const ShardId shard(number);
    const auto leading = leader(shard);
    if (!leading || kits_[*leading]->server().shards().leadership(shard)->attachment() ==
                        records::Attachment()) {
      return false;
    }
    const raft::LogIndex last = kits_[*leading]->server().shards().core(shard).log().last().index;
    for (std::size_t node = 0; node < kNodes; ++node) {
      // A core reports a snapshot as applied while it still waits for the installation.
      if (!runs(node) || kits_[node]->server().shards().core(shard).log().applied() != last ||
          kits_[node]->server().shards().core(shard).log().durable() != last) {
        return false;
      }
    }
  }
  return true;
}

std::int64_t ServerCluster::metric(std::size_t node, std::string_view name) const {
  std::int64_t sum = 0;
  for (const MetricSheet::Row& row : kits_[node]->metrics().rows()) {
    sum += row.name.name == name ? row.metric.read() : 0;
  }
  return sum;
}

void ServerCluster::note_problem(std::size_t node, const std::string& what) {
  if (problem_.empty() && !what.empty()) {
    problem_ = "node " + std::to_string(node) + ": " + what;
  }
}

// --- time ----------------------------------------------------------------------------------------

void ServerCluster::round() {
  network_.deliver(now_);
  note_problem(0, network_.problem());
  for (std::size_t node = 0; node < kNodes; ++node) {
    if (runs(node)) {
      turn(node);
    }
  }
  now_ += kRound;
}

void ServerCluster::rounds(int count) {
  for (; count > 0; --count) {
    round();
  }
}

bool ServerCluster::until(const std::function<bool()>& holds) {
  for (int count = 0; count < kRoundsMax && problem_.empty(); ++count) {
    if (holds()) {
      return true;
    }
    round();
  }
  return false;
}

void ServerCluster::turn(std::size_t node) {
  NodeKit& kit = *kits_[node];
  kit.be_at(now_);
  kit.turn();
  network_.take_from(node, kit.take_to_peers(), now_);
  for (const Answers::One& answer : kit.answers()) {
    hear(node, answer);
  }
  note_problem(node, kit.server().failure());
  if (kit.server().members().membership().record().is_replaced()) {
    crash(node, 0);
  } else if (!hangs_[node]) {
    kit.cycle();
  }
}

void ServerCluster::hear(std::size_t node, const Answers::One& answer) {
  const auto* route = std::get_if<RouteTold>(&answer.answer);
  if (const auto* told = std::get_if<records::RoutesTold>(&answer.answer)) {
    records::ShardMail mail{.routes_heard = {*told}};
    server(node).take(mail);
  } else if (route == nullptr) {
    hear_(answer.answer);
  } else if (answer.to == ThreadIndex(0)) {
    const auto at = routes_[node].try_emplace({route->shard, route->filter}).first;
    at->second += route->add ? 1 : -1;
    if (at->second == 0) {
      routes_[node].erase(at);
    }
  }
}

ServerCluster::Routes ServerCluster::routes_of(std::size_t node) {
  Routes routes;
  server(node).shards().for_each_route([&](const RouteTold& route) {
    ++routes[{route.shard, route.filter}];
  });
  return routes;
}

std::string ServerCluster::compare_all() {
  const bool written = until([&] {
    bool all = true;
    for (std::size_t node = 0; node < kNodes; ++node) {
      server(node).save_all();
      for (std::uint16_t number = 0; number < kShards; ++number) {
        const ShardId shard(number);
        all = all && !server(node).shards().replica(shard).saving() &&
              server(node).shards().replica(shard).saved_index() ==
                  server(node).shards().core(shard).log().applied();
      }
    }
    return all && !network_.moves_snapshots() && agree();
  });
  if (!written) {
    return "the state is never written: " + problem_;
  }
  for (std::uint16_t number = 0; number < kShards; ++number) {
    const ShardId shard(number);
    for (std::size_t node = 0; node < kNodes; ++node) {
      const std::string where =
          "shard " + std::to_string(number) + " node " + std::to_string(node) + ": ";
      const std::string found =
          difference(state_rows(disks_[0], shard), state_rows(disks_[node], shard));
      if (!found.empty()) {
        return where + found;
      }
      if (leftover_rows(disks_[node], shard) > 0) {
        return where + "has rows of another generation";
      }
      if (routes_[node] != routes_of(node)) {
        return where + "fronts were told other routes";
      }
    }
  }
  return {};
}

}  // namespace godwit::shard_server
