#include "broker/node/admin/node_host.h"

#include <algorithm>
#include <utility>

#include "base/encoding/split.h"
#include "broker/access/crypto/drawn_hasher.h"
#include "broker/access/crypto/password_hasher.h"
#include "broker/access/crypto/scram_hasher.h"
#include "broker/admin/api/route.h"
#include "cluster/membership/spread/copies.h"

namespace godwit::node {
namespace {

admin::ShardFacts describe_shard(shard_server::LocalShards& shards, ShardId id,
                                 const std::vector<admin::Member>& members) {
  const auto name_of = [&](NodeId node) {
    const auto member = std::ranges::find(members, node, &admin::Member::id);
    return member != members.end() ? member->name : "node " + std::to_string(node.value());
  };
  shard_server::ShardReplica& replica = shards.replica(id);
  shard::Sessions& sessions = replica.shard().sessions();
  admin::ShardFacts facts{.shard = id.value(),
                          .term = shards.core(id).term().value(),
                          .applied = replica.applied().value(),
                          .sessions = sessions.size(),
                          .queued_messages = static_cast<std::uint64_t>(sessions.queued().messages),
                          .queued_bytes = static_cast<std::uint64_t>(sessions.queued().bytes)};
  if (const auto leader =
          shards.leadership(id) != nullptr ? shards.identity().node : shards.leader_of(id)) {
    facts.leader = name_of(*leader);
  }
  for (const raft::Member& voter : replica.configuration().voters()) {
    facts.voters.push_back(name_of(voter.node));
  }
  return facts;
}

// A cluster that is not spread shows a replica that is being filled, with a note that it is behind.
bool can_be_read(shard_server::LocalShards& shards, ShardId id) {
  if (!shards.identity().is_spread) {
    return shards.holds(id);
  }
  const shard_server::LocalShard* local = shards.current(id);
  return local != nullptr && !local->kept && local->replica->applied() != raft::LogIndex();
}

admin::ReplicaView view_of(shard_server::ShardServer& server, ShardId id) {
  shard_server::LocalShards& shards = server.shards();
  if (!can_be_read(shards, id)) {
    const shard_server::KnownShard& known = std::as_const(shards).known().at(id);
    return {.applied = known.follows_outline() ? known.applied().value() : 0};
  }
  const shard_server::ShardReplica& replica = shards.replica(id);
  admin::ReplicaView view{&replica.shard(), replica.clock().at(shards.now()),
                          replica.applied().value()};
  if (shards.identity().is_spread && server.members().takes_part()) {
    const membership::Record& record = server.members().membership().record();
    view.copy = record.state->replica_on(shard_server::group_of(id), record.node).value() +
                replica.generation();
  }
  return view;
}

}  // namespace

NodeHost::NodeHost(Needs needs) : needs_(std::move(needs)) {
  const front::ShardSettings shards = needs_.shards.settings();
  shape_ = {.front_count = static_cast<std::uint16_t>(needs_.fronts.size()),
            .shard_count = shards.count,
            .is_clustered = shards.is_clustered,
            .placement_key = shards.placement_key,
            .process = random() | 1U,
            .started = needs_.clock.now(),
            .is_edge = needs_.shards.is_on_edge()};
}

std::uint64_t NodeHost::milliseconds_since_1970() const {
  return os::SystemWallClock().milliseconds_since_1970();
}

std::uint64_t NodeHost::random() { return crypto::KernelRandom().next_u64(); }

std::uint64_t NodeHost::metric(std::string_view name) const {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(sums_->read(name), 0));
}

std::shared_ptr<const admin::AccessState> NodeHost::access() const { return needs_.access.state(); }

Result<std::string> NodeHost::hash(std::string_view password, bool for_scram) {
  return for_scram ? crypto::ScramHasher(access::kScramIterationsMin).hash(password)
                   : crypto::Argon2PasswordHasher().hash(password);
}

access::DrawnSecret NodeHost::draw_secret() { return crypto::draw_secret(); }

bool NodeHost::has(membership::Feature feature) const {
  return needs_.shards.cluster().has(feature);
}

// --- other nodes ---------------------------------------------------------------------------------

std::vector<admin::Member> NodeHost::members() const {
  NodePeers* peers = needs_.shards.peers();
  if (peers == nullptr) {
    return {{needs_.shards.settings().node, std::string(admin::kAloneName), true}};
  }
  const auto known = needs_.shards.cluster().snapshot();
  std::vector<admin::Member> all{{known->self, needs_.self, true}};
  if (!known->state) {
    return all;
  }
  for (const membership::Node& node : known->state->members()) {
    if (node.address != needs_.self) {
      const std::uint32_t version = peers->calls().last_version_of(node.id);
      all.push_back(
          {node.id, node.address, false, version != 0 && version < peer::kAdministrationVersion});
    }
  }
  std::ranges::sort(all, {}, &admin::Member::name);
  return all;
}

std::vector<std::string> NodeHost::holders_of(ShardId shard) const {
  constexpr std::string_view kBestFirst = "Lvfc!?";  // See admin::kShardLetters.
  const auto known = needs_.shards.cluster().snapshot();
  std::vector<std::string> names;
  for (const char letter : kBestFirst) {
    for (const admin::MemberFacts& node : known->page.nodes) {
      if (shard.value() < node.shards.size() && node.shards[shard.value()] == letter) {
        names.insert(node.address == needs_.self ? names.begin() : names.end(), node.address);
      }
    }
  }
  return names;
}

std::string NodeHost::hindrance_of_five_copies() const {
  const auto known = needs_.shards.cluster().snapshot();
  const auto refusal = known->state ? membership::hindrance_of_five(*known->state, known->peers)
                                    : membership::CopiesRefusal::kTooFew;
  return refusal ? std::string(membership::describe(*refusal)) : std::string();
}

void NodeHost::ask_for_copies(std::uint32_t copies) {
  needs_.shards.post(
      [copies](shard_server::ShardServer& server) { server.members().ask_for_copies(copies); });
}

void NodeHost::call(NodeId to, const std::string& question, Reply reply) {
  needs_.shards.peers()->calls().call(to, question, std::move(reply));
}

// --- the threads of this node --------------------------------------------------------------------

// Each thread of the administration waits for its call, which bounds this mail.
void NodeHost::on_front(ThreadIndex thread, std::function<void(front::Front&, front::Turn&)> call) {
  needs_.fronts.at(thread.value())->post_always(net::FrontCall{std::move(call)});
}

void NodeHost::on_shard(ShardId shard, std::function<void(const admin::ReplicaView&)> call) {
  needs_.shards.post([shard, its = std::move(call)](shard_server::ShardServer& server) {
    its(view_of(server, shard));
  });
}

void NodeHost::describe_shards(std::function<void(std::vector<admin::ShardFacts>)> take) {
  needs_.shards.post([all = members(), its = std::move(take)](shard_server::ShardServer& server) {
    std::vector<admin::ShardFacts> described;
    for (const shard_server::LocalShard& local : server.shards()) {
      if (can_be_read(server.shards(), local.id)) {
        described.push_back(describe_shard(server.shards(), local.id, all));
      }
    }
    its(std::move(described));
  });
}

void NodeHost::exclude(std::vector<std::uint16_t> shards,
                       std::function<void(admin::LostShards)> take) {
  needs_.shards.post([&view = needs_.shards.cluster(), chosen = std::move(shards),
                      its = std::move(take)](shard_server::ShardServer& server) {
    for (const std::uint16_t number : chosen) {
      if (server.outages().is_lost(ShardId(number))) {
        server.outages().exclude(ShardId(number));
        view.hurry();
      }
    }
    its(lost_shards_of(server));
  });
}

void NodeHost::request(ShardId shard, records::Command command, Instant until) {
  needs_.shards.post([shard, its = std::move(command), until](shard_server::ShardServer& server) {
    server.request({ThreadIndex(0), shard, records::Token(), its, until});
  });
}

void NodeHost::trace_shards(std::shared_ptr<const session::Traces> traces) {
  needs_.shards.post([all = std::move(traces)](shard_server::ShardServer& server) {
    server.shards().set_traces(all);
  });
}

void NodeHost::trace_links(std::shared_ptr<const session::Traces> traces) {
  needs_.shards.post(
      [all = std::move(traces)](shard_server::ShardServer& server) { server.set_traces(all); });
}

// --- the log -------------------------------------------------------------------------------------

std::vector<admin::LogLevelFacts> NodeHost::log_levels() const {
  std::vector<admin::LogLevelFacts> all;
  for (const std::string_view room : split(admin::kLogRooms, ' ')) {
    const LogLevel level = needs_.log.of(static_cast<LogRoom>(all.size())).level();
    all.push_back(
        {std::string(room), std::string(kLogLevelNames.at(static_cast<std::size_t>(level)))});
  }
  return all;
}

void NodeHost::set_log_level(std::string_view room, std::string_view level) {
  const auto* named = std::ranges::find(kLogLevelNames, level);
  const std::vector<std::string_view> rooms = split(admin::kLogRooms, ' ');
  for (std::size_t index = 0; index < rooms.size() && named != kLogLevelNames.end(); ++index) {
    if (room == "all" || room == rooms[index]) {
      needs_.log.set_level(static_cast<LogRoom>(index),
                           static_cast<LogLevel>(named - kLogLevelNames.begin()));
    }
  }
}

}  // namespace godwit::node
