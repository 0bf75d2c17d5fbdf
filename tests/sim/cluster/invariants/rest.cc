#include "tests/sim/cluster/invariants/rest.h"

#include <fmt/ranges.h>
#include <algorithm>

#include "tests/sim/cluster/invariants/processes.h"
#include "tests/testkit/server_cluster.h"

namespace godwit::cluster_sim {

namespace {

std::string look_at_votes(const std::map<NodeId, std::string>& zones,
                          const MemberInvariants& members) {
  const membership::State& state = *members.newest();
  std::set<std::string> all_zones;
  std::vector<std::size_t> votes;
  for (const auto& [node, zone] : zones) {
    all_zones.insert(zone);
    votes.push_back(members.votes_of(node));
  }
  const std::size_t wanted = zones.size() < membership::kVoters ? 1 : state.copies;
  if (state.is_spread() && state.placement.front().voters().size() < state.copies) {
    return "the meta group has fewer voters than a shard";
  }
  for (std::size_t group = state.is_spread() ? 1 : 0; group < state.placement.size(); ++group) {
    const raft::Configuration& target = state.placement[group];
    std::set<std::string> its_zones;
    for (const raft::Member& voter : target.voters()) {
      if (!zones.contains(voter.node)) {
        return fmt::format("the member {} is away and has a vote", voter.node.value());
      }
      its_zones.insert(zones.at(voter.node));
    }
    if (target.voters().size() != wanted ||
        (state.is_spread() ? !target.learners().empty()
                           : its_zones.size() != std::min(wanted, all_zones.size()))) {
      return fmt::format("group {} has {} replicas, and {} votes in {} zones", group,
                         target.members().size(), target.voters().size(), its_zones.size());
    }
  }
  const bool is_even = std::ranges::max(votes) - std::ranges::min(votes) <= 1;
  return is_even || wanted == 1 || all_zones.size() < zones.size() || state.is_spread()
             ? ""
             : fmt::format("the nodes have {} votes", fmt::join(votes, ", "));
}

std::string look_at_member(const Machine& machine, const membership::State* state) {
  if (state == nullptr || machine.record().state != *state ||
      !follows_placement(machine.server())) {
    return "it does not follow the newest state";
  }
  if (state->is_spread() &&
      (!state->is_in_ring(machine.record().node) || !rests_spread(machine.server()))) {
    return "replicas still have to move";
  }
  return std::ranges::any_of(state->nodes, &membership::Node::is_retiring) ? "a node still retires"
                                                                           : "";
}

// Returns the shards whose sessions want each topic of the run.
std::map<std::string, Bits> stored_routes(Brokers& brokers, const History& history) {
  std::map<std::string, Bits> routes;
  for (const Message& message : history.messages) {
    routes[message.topic];
  }
  const auto add = [&](const records::RouteTold& route) {
    for (auto& [topic, shards] : routes) {
      const TenantId tenant = routing::without_part(route.tenant);
      const bool is_plain = (tenant == TenantId() || tenant == routing::toggle_clean(TenantId())) &&
                            routing::part_in(route.tenant).takes(topic) &&
                            !route.filter.starts_with("$share/");
      shards |= is_plain && matches(route.filter, topic) ? bit(route.shard.value()) : 0;
    }
  };
  for (const Machine& machine : brokers) {
    if (machine.runs()) {
      for_each_route(machine.server().shards(), add);
    }
  }
  return routes;
}

bool has_waiting_part(shard::Shard& shard) {
  bool waits = false;
  shard.sessions().for_each([&](const shard::DurableSession& one) {
    waits = waits || (!one.row.ended && one.awaits_first_part());
  });
  return waits;
}

// Returns the first problem of a node that runs.
template <class Look>
std::string look_at_each(Brokers& brokers, Look look) {
  for (const Machine& machine : brokers) {
    if (const std::string problem = machine.runs() ? look(machine) : std::string();
        !problem.empty()) {
      return fmt::format("node {}: {}", machine.place, problem);
    }
  }
  return {};
}

}  // namespace

std::string look_at_placement(Brokers& brokers, const MemberInvariants& members) {
  std::map<NodeId, std::string> zones;
  for (const Machine& machine : brokers) {
    if ((machine.runs() || (machine.is_wanted && machine.down == 0)) && !machine.is_ready()) {
      return fmt::format("node {} is not ready", machine.place);
    }
    if (machine.takes_part()) {
      zones[machine.record().node] =
          machine.disk.zone.empty() ? std::to_string(machine.place) : machine.disk.zone;
    }
  }
  const std::string problem = look_at_each(brokers, [&](const Machine& machine) {
    return machine.takes_part() ? look_at_member(machine, members.newest()) : "";
  });
  return problem.empty() && !zones.empty() ? look_at_votes(zones, members) : problem;
}

std::string look_at_waits(Brokers& brokers) {
  return look_at_each(brokers, [](const Machine& machine) -> std::string {
    for (std::size_t thread = 0; thread < machine.node->thread_count(); ++thread) {
      if (!machine.node->front(thread).is_settled()) {
        return "a publish waits";
      }
    }
    for (const shard_server::KnownShard& known : machine.shards().known()) {
      if (!known.client().is_idle()) {
        return fmt::format("something waits for shard {}", known.id().value());
      }
      const shard_server::LocalShard* led = machine.shards().led(known.id());
      if (led != nullptr && (led->replica->shard().outboxes().bytes() > 0 ||
                             !led->replica->shard().wills().all().empty())) {
        return fmt::format("an outbox or a will waits in shard {}", known.id().value());
      }
      if (led != nullptr && has_waiting_part(led->replica->shard())) {
        return fmt::format("a part of a group waits in shard {}", known.id().value());
      }
    }
    return {};
  });
}

std::string look_at_queue(Brokers& brokers, const History& history, const std::string& client_id) {
  const Machine* leader = brokers.leader_for(client_id);
  const shard_server::LocalShard* led =
      leader == nullptr
          ? nullptr
          : leader->shards().led(ShardId(static_cast<std::uint16_t>(history.shard_of(client_id))));
  if (led == nullptr) {
    return fmt::format("the shard of {} has no leader", client_id);
  }
  const shard::DurableSession* session =
      led->replica->shard().sessions().find(TenantId(), client_id);
  return session == nullptr || (session->queue.empty() && session->window.empty())
             ? ""
             : fmt::format("the queue of {} does not empty", client_id);
}

std::string look_at_logs(Brokers& brokers) {
  return look_at_each(brokers, [&](const Machine& machine) -> std::string {
    for (std::uint32_t group = 0; group <= machine.disk.shards; ++group) {
      const raft::Raft* own = machine.shards().driver().find(raft::GroupId(group));
      const Machine* leader = brokers.leader_of(raft::GroupId(group));
      if (own != nullptr &&
          (leader == nullptr ||
           std::min(own->log().applied(), own->log().durable()) !=
               leader->shards().driver().find(raft::GroupId(group))->log().last().index)) {
        return fmt::format("its replica of group {} lags", group);
      }
    }
    return {};
  });
}

std::string look_at_stores(Brokers& brokers, const History& history) {
  if (std::string lag = look_at_logs(brokers); !lag.empty()) {
    return lag;
  }
  bool is_saved = !brokers.network().moves_snapshots();
  look_at_each(brokers, [&](const Machine& machine) {
    machine.server().save_all();
    machine.node->shards().wake();
    for (const shard_server::LocalShard& local : machine.shards()) {
      is_saved = is_saved && !local.replica->saving() &&
                 local.replica->saved_index() == machine.shards().core(local.id).log().applied();
    }
    is_saved = is_saved && (machine.disk.is_edge || stores_only_used_payloads(machine.server()));
    return std::string();
  });
  if (!is_saved) {
    return "a state is never written, or a store has other payloads than its shards use";
  }
  std::map<ShardId, shard_server::StateRows> rows;
  const std::map<std::string, Bits> routes = stored_routes(brokers, history);
  return look_at_each(brokers, [&](const Machine& machine) {
    std::string problem;
    for (const shard_server::LocalShard& local : machine.shards()) {
      const shard_server::StateRows its = state_rows(machine.disk, local.id);
      problem += shard_server::difference(rows.try_emplace(local.id, its).first->second, its);
      problem +=
          leftover_rows(machine.disk, local.id) > 0 ? "it has rows of another generation" : "";
    }
    for (const auto& [topic, shards] : routes) {
      if (routes_for(machine, topic) != shards) {
        return "its fronts have other routes than the shards for " + topic;
      }
    }
    return problem + (machine.node->metric("godwit_node_routes_differed_total") > 0
                          ? "it knew other routes of a node than that has"
                          : "");
  });
}

}  // namespace godwit::cluster_sim
