#include "tests/testkit/server_cluster.h"

#include <algorithm>
#include <utility>

#include "cluster/membership/spread/progress.h"

namespace godwit::shard_server {
namespace {

constexpr int kRoundsMax = 3000;
constexpr Duration kDrainMax = std::chrono::seconds(10);

}  // namespace

bool stores_only_used_payloads(const ShardServer& server) {
  std::map<records::PayloadRef, bool> used;
  for (const LocalShard& local : server.shards()) {
    records::PayloadRefs refs = local.replica->shard().payloads().all();
    local.history.add_refs(refs);
    for (const records::PayloadRef& ref : refs) {
      used[ref] = true;
    }
  }
  std::int64_t pieces = 0;
  for (const auto& [ref, is_whole] : used) {
    pieces += ref.pieces();
  }
  const auto rows = server.shards().rows().scan(storage::Table::kPayload, {});
  while (rows->next().value()) {
    --pieces;
  }
  return pieces == 0 && shard::list_payloads(server.shards().rows()).value() == used;
}

bool follows_placement(ShardServer& server) {
  const membership::Record& record = server.members().membership().record();
  for (std::uint32_t number = 0; record.state && number < record.state->placement.size();
       ++number) {
    const raft::GroupId group(number);
    const replica::Group* one = server.shards().driver().find_group(group);
    if ((one == nullptr) != is_elsewhere(record, group) ||
        (one != nullptr && one->applied_configuration() != record.state->placement[number])) {
      return false;
    }
  }
  return record.state.has_value();
}

bool rests_spread(ShardServer& server) {
  const auto& state = server.members().membership().record().state;
  return state && state->is_spread() && follows_placement(server) &&
         membership::replicas_to_move(*state) == 0;
}

ServerCluster::ServerCluster(std::uint64_t seed, const ServerLimits& limits, Hear hear,
                             std::uint8_t serial, std::size_t places)
    : limits_(limits),
      places_(places),
      hear_(std::move(hear)),
      last_serial_(serial),
      network_(
          seed, [this](std::size_t node) { return runs(node) ? &server(node) : nullptr; }, places) {
  std::vector<NodeId> members;
  for (std::size_t node = 0; node < kNodes; ++node) {
    members.emplace_back(node + 1);
  }
  for (std::size_t node = 0; node < places_; ++node) {
    disks_[node].node = node_at(node);
    disks_[node].members = members;
    disks_[node].serial = node < kNodes ? serial : ++last_serial_;
    if (node < kNodes) {
      start(node);
    }
  }
}

std::vector<std::size_t> ServerCluster::all() const {
  std::vector<std::size_t> places;
  for (std::size_t node = 0; node < places_; ++node) {
    if (places_ == kNodes || (runs(node) && !disks_[node].is_edge)) {
      places.push_back(node);
    }
  }
  return places;
}

std::vector<std::size_t> ServerCluster::holders(raft::GroupId group) const {
  std::vector<std::size_t> places = all();
  std::erase_if(places, [&](std::size_t node) {
    return runs(node) && is_elsewhere(kits_[node]->server().members().membership().record(), group);
  });
  return places;
}

// --- nodes ---------------------------------------------------------------------------------------

void ServerCluster::stop(std::size_t node) {
  if (!ends_by_[node]) {
    ends_by_[node] = now_ + kDrainMax;
    server(node).leave();
  }
}

void ServerCluster::start(std::size_t node) {
  ends_by_[node].reset();
  kits_[node] = std::make_unique<NodeKit>(disks_[node], ++lives_[node], now_, limits_);
  if (kits_[node]->misfit()) {
    kits_[node].reset();
    return;
  }
  note_problem(node, kits_[node]->problem());
  routes_[node] = routes_of(node);
}

void ServerCluster::start_edge(std::size_t node) {
  disks_[node].is_edge = true;
  start(node);
}

bool ServerCluster::raise_level() {
  return until([&] {
    server(all().front()).members().promise_level(membership::kNewestLevel);
    return std::ranges::all_of(all(), [&](std::size_t node) {
      return server(node).shards().identity().level >= membership::kNewestLevel;
    });
  });
}

Disk ServerCluster::swap_disk(std::size_t node) {
  Disk& disk = disks_[node];
  return std::exchange(disk, {.node = disk.node,
                              .members = disk.members,
                              .zone = disk.zone,
                              .serial = ++last_serial_,
                              .shards = disk.shards,
                              .recopy_after = disk.recopy_after});
}

bool ServerCluster::is_whole() {
  const std::vector<std::size_t> places = all();
  for (const std::size_t node : places) {
    if (!runs(node) || !server(node).is_ready()) {
      return false;
    }
    const auto& state = server(node).members().membership().record().state;
    if (state != server(places.front()).members().membership().record().state ||
        !follows_placement(server(node))) {
      return false;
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
  for (std::size_t node = 0; node < places_; ++node) {
    if (runs(node) && !disks_[node].is_edge && !network_.is_cut_off(node) &&
        kits_[node]->server().shards().leadership(shard) != nullptr) {
      return node;
    }
  }
  return std::nullopt;
}

bool ServerCluster::agree() const {
  for (std::uint16_t number = 0; number < disks_.front().shards; ++number) {
    const ShardId shard(number);
    const auto leading = leader(shard);
    if (!leading || kits_[*leading]->server().shards().leadership(shard)->attachment() ==
                        records::Attachment()) {
      return false;
    }
    const raft::LogIndex last = kits_[*leading]->server().shards().core(shard).log().last().index;
    for (const std::size_t node : holders(group_of(shard))) {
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
  for (std::size_t node = 0; node < places_; ++node) {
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
  note_problem(node, kit.server().shards().failure());
  if (kit.server().members().has_retired()) {
    stop(node);
  }
  if (kit.server().members().membership().record().is_replaced() ||
      (ends_by_[node] && (kit.may_end() || now_ >= *ends_by_[node]))) {
    crash(node, 0);
  }
  if (runs(node) && !hangs_[node]) {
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
  for_each_route(server(node).shards(),
                 [&](const RouteTold& route) { ++routes[{route.shard, route.filter}]; });
  return routes;
}

std::string ServerCluster::compare_all() {
  const bool written = until([&] {
    bool is_saved = true;
    for (const std::size_t node : all()) {
      server(node).save_all();
      for (const LocalShard& local : server(node).shards()) {
        is_saved =
            is_saved && !local.replica->saving() &&
            local.replica->saved_index() == server(node).shards().core(local.id).log().applied();
      }
    }
    return is_saved && !network_.moves_snapshots() && agree();
  });
  if (!written) {
    return "the state is never written: " + problem_;
  }
  for (std::uint16_t number = 0; number < disks_.front().shards; ++number) {
    const ShardId shard(number);
    const std::vector<std::size_t> places = holders(group_of(shard));
    for (const std::size_t node : places) {
      const std::string where =
          "shard " + std::to_string(number) + " node " + std::to_string(node) + ": ";
      const std::string found =
          difference(state_rows(disks_[places.front()], shard), state_rows(disks_[node], shard));
      if (!found.empty()) {
        return where + found;
      }
      if (leftover_rows(disks_[node], shard) > 0) {
        return where + "has rows of another generation";
      }
      // The routes of outlines come in generations, which only real fronts follow.
      if (!server(node).shards().identity().is_spread && routes_[node] != routes_of(node)) {
        return where + "fronts were told other routes";
      }
    }
  }
  const auto is_tidy = [&](std::size_t node) { return stores_only_used_payloads(server(node)); };
  until([&] { return std::ranges::all_of(all(), is_tidy); });
  for (const std::size_t node : all()) {
    note_problem(node, is_tidy(node) ? "" : "it stores other payloads than its shards use");
  }
  return problem_;
}

}  // namespace godwit::shard_server
