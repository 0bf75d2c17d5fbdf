#include "broker/shard_server/server/local_shards.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/payloads/payloads.h"
#include "broker/shard_server/replica/front_feed.h"
#include "cluster/replica/disk/end_marker.h"

namespace godwit::shard_server {

namespace {

Holdings holdings_of(const LocalShard& local) {
  Holdings its;
  its.session_bytes = static_cast<std::int64_t>(local.replica->shard().session_bytes());
  if (local.leadership) {  // Only the shard's leader counts its sessions and messages.
    shard::Sessions& sessions = local.replica->shard().sessions();
    its.shards_led = 1;
    its.sessions = static_cast<std::int64_t>(sessions.size());
    its.sessions_absent = static_cast<std::int64_t>(sessions.absent_count());
    its.subscriptions = static_cast<std::int64_t>(sessions.subscription_count());
    its.queued_messages = sessions.queued().messages;
    its.queued_bytes = sessions.queued().bytes;
  }
  return its;
}

// Raft must accept the largest entry that a leader makes, and a second one while the first is
// uncommitted.
replica::DriverOptions with_room_for_entries(replica::DriverOptions options) {
  options.raft.entry_bytes_max = kEntryBytesMax;
  options.raft.uncommitted_bytes_max = 2 * kEntryBytesMax;
  return options;
}

}  // namespace

std::string name_of(raft::GroupId group) {
  return group == membership::kMetaGroup ? "the meta group"
                                         : fmt::format("shard {}", shard_of(group).value());
}

bool keeps_up(const raft::Raft& core, raft::ReplicaId follower, raft::LogIndex at_least) {
  // Sending this many entries causes no noticeable delay.
  constexpr std::uint64_t kLagMax = 1'000;
  if (core.leader() == nullptr) {
    return false;  // The core has stopped leading; the leadership ends later in this turn.
  }
  const std::vector<raft::Progress>& peers = core.leader()->peers();
  const auto peer = std::ranges::find(peers, follower, &raft::Progress::replica);
  return peer != peers.end() && peer->state() == raft::ProgressState::kReplicate &&
         peer->counts() && peer->match() >= at_least &&
         peer->match().value() + kLagMax >= core.log().last().index.value();
}

// Edge nodes may come and go all the time, so nothing waits until the last of them is forgotten.
// The clients of a shard that is down do not come back anyway.
bool LocalShard::has_former_owner(const membership::State& state) const {
  return !client.is_down() &&
         std::ranges::any_of(replica->shard().lanes().attachments(), [&](const auto& one) {
           return !is_edge(one.second.node) && state.find(one.second.node) == nullptr;
         });
}

void LocalShard::step_down(Answers& answers) {
  if (leadership) {
    leadership->end(answers);
    leadership.reset();
  }
  replica->follow();
}

LocalShards::LocalShards(const ServerPorts& ports, const ServerIdentity& identity,
                         const ServerLimits& limits, const replica::DriverOptions& options,
                         const Listeners& listeners)
    : identity_(identity),
      limits_(limits),
      store_(ports.store),
      clock_(ports.clock),
      queue_(ports.store),
      driver_({listeners.transport, queue_, listeners.state_machine, listeners.observer,
               ports.clock, ports.random, ports.probe},
              with_room_for_entries(options)) {
  while (identity.is_edge && known_.size() < identity.shard_count) {
    Answers none;
    known_.add(nullptr, identity_, limits_).client().serve(std::nullopt, none);
  }
}

Result<std::unique_ptr<ShardReplica>, shard::ApplyError> LocalShards::read(
    FoundReplica& found, const shard::Shard::VisitRetained& look) const {
  const auto make = [&] {
    const ShardReplica::Start start{found.recovered.applied, replica::end_of(found.recovered).index,
                                    found.generation};
    return std::make_unique<ShardReplica>(shard_of(found.group), identity_, limits_, store_, start);
  };
  auto replica = make();
  auto loaded = found.id == raft::ReplicaId() ? Result<void, shard::ApplyError>() : replica->load();
  if (loaded && identity_.is_clustered) {
    // The fronts get the retained messages later, when it is too late to give the replica up.
    loaded = replica->shard().for_each_retained(look);
  }
  loaded = loaded ? check_payloads(store_, replica->shard(), found.recovered.entries) : loaded;
  if (loaded) {
    return replica;
  }
  if (!identity_.is_clustered) {
    return fail(std::move(loaded.error()));
  }
  found = {.group = found.group, .damage = std::move(loaded.error().text)};
  return make();
}

void LocalShards::add(std::unique_ptr<ShardReplica> replica, FoundReplica found) {
  KnownShard& known = known_.add(replica.get(), identity_, limits_);
  CHECK(known.id() == replica->shard().id());
  by_shard_.push_back(&all_.emplace_back(std::move(replica), known));
  holdings_.emplace_back();
  driver_.add({found.group, found.id == raft::ReplicaId() ? kNoReplica : found.id},
              std::move(found.recovered));
}

void LocalShards::set_held(ShardId shard, bool is_held) {
  if (holds(shard) == is_held) {
    return;
  }
  std::list<LocalShard>& from = is_held ? hidden_ : all_;
  std::list<LocalShard>& to = is_held ? all_ : hidden_;
  const auto local = std::ranges::find(from, shard, &LocalShard::id);
  CHECK(local != from.end() && local->known.follows_outline());
  to.splice(std::ranges::lower_bound(to, shard, {}, &LocalShard::id), from, local);
  by_shard_[shard.value()] = is_held ? &*local : nullptr;
  holdings_[shard.value()] = {};
  local->history = {};
}

void LocalShards::saved(ShardId shard) {
  (holds(shard) ? at(shard) : *std::ranges::find(hidden_, shard, &LocalShard::id)).replica->saved();
}

void LocalShards::set_traces(const std::shared_ptr<const session::Traces>& traces) {
  for (const auto* some : {&all_, &hidden_}) {
    for (const LocalShard& local : *some) {
      local.replica->set_traces(traces);
    }
  }
}

Leadership* LocalShards::leadership(ShardId shard) {
  LocalShard* local = find(shard);
  return local != nullptr && local->leadership ? &*local->leadership : nullptr;
}

std::optional<NodeId> LocalShards::leader_of(ShardId shard) const {
  if (shard.value() < known_.size() && known_.at(shard).follows_outline()) {
    return known_.at(shard).client().leader();
  }
  const replica::Group* group = driver_.find_group(group_of(shard));
  if (group == nullptr) {
    return std::nullopt;  // The shard does not exist; messages for it wait forever.
  }
  // A new replica hears from a leader before it has a configuration that names that leader.
  const auto leader = group->address_of(group->raft.role().leader);
  // The Raft core may already lead while the leadership begins only later in this turn.
  return leader == identity_.node ? std::nullopt : leader;
}

Holdings LocalShards::holdings() {
  for_each_busy([&](const LocalShard& local) { holdings_[local.id.value()] = holdings_of(local); });
  Holdings all{.shards = static_cast<std::int64_t>(all_.size())};
  for (const Holdings& one : holdings_) {
    all.session_bytes += one.session_bytes;
    all.shards_led += one.shards_led;
    all.sessions += one.sessions;
    all.sessions_absent += one.sessions_absent;
    all.subscriptions += one.subscriptions;
    all.queued_messages += one.queued_messages;
    all.queued_bytes += one.queued_bytes;
  }
  return all;
}

void LocalShards::change_users(const Namesakes::Hashes& left, const Namesakes::Hashes& came) {
  std::vector<records::Epoch> epochs;
  for (const KnownShard& known : known_) {
    epochs.push_back(known.last_epoch());
  }
  namesakes_.left(left, std::move(epochs));
  namesakes_.came(came);
}

void LocalShards::fail_with(std::optional<raft::GroupId> group, const std::string& text) {
  if (failure_.empty()) {
    failure_ = fmt::format("{} cannot go on: {}", group ? name_of(*group) : "the node", text);
  }
}

void for_each_route(const LocalShards& shards, const std::function<void(const RouteTold&)>& visit) {
  for (const LocalShard& local : shards) {
    if (!planted(Mutant::kRoutesForgotten)) {
      for_each_route_of(local.replica->shard(), visit);
    }
  }
}

void for_each_group(const LocalShards& shards,
                    const std::function<void(TenantId, records::GroupId)>& visit) {
  for (const LocalShard& local : shards) {
    local.replica->shard().sessions().for_each([&](const shard::DurableSession& session) {
      if (const auto group = records::group_of(session.row.client_id);
          group && !session.row.ended && !session.is_bare_part()) {
        visit(session.row.tenant, *group);
      }
    });
  }
}

std::vector<WillToMatch> waiting_wills(const LocalShards& shards) {
  std::vector<WillToMatch> wills;
  for (const LocalShard& local : shards) {
    local.replica->shard().wills().for_each_unpublished(
        [&](records::WillNumber number, const records::DueWillRow& will) {
          wills.push_back({local.id, will.session, number, will.client_id, will.user_name,
                           will.message, will.by_password, will.grant});
        });
  }
  return wills;
}

bool have_settled(const LocalShards& shards) {
  return std::ranges::all_of(shards, [](const LocalShard& local) {
    return local.leadership && local.leadership->attachment() != records::Attachment() &&
           !local.replica->shard().outboxes().wait_for_shards() &&
           local.replica->shard().lanes().lost().empty();
  });
}

}  // namespace godwit::shard_server
