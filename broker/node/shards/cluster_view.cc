#include "broker/node/shards/cluster_view.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "base/encoding/hex.h"
#include "cluster/membership/contacts/rise.h"
#include "cluster/membership/plan.h"
#include "cluster/membership/spread/progress.h"
#include "cluster/membership/voters/votes.h"

namespace godwit::node {
namespace {

constexpr Duration kInterval = std::chrono::seconds(1);

const char* state_of(const shard_server::Gossip& gossip, const shard_server::Gossip::Member& member,
                     Instant now) {
  if (!gossip.runs(member.status.node, now)) {
    return "down";
  }
  if (member.status.is_leaving) {
    return "leaving";
  }
  if (member.lost_at) {
    return "unreachable";
  }
  if (member.status.waits_for_disk) {
    return "waits for its disk";
  }
  return member.status.lacks_space ? "lacks space" : "up";
}

template <class Value>
std::optional<Value> unless_empty(Value value) {
  return value == Value() ? std::nullopt : std::optional(std::move(value));
}

admin::ClusterReplicas describe_replicas(const membership::Report& report) {
  using membership::Condition;
  admin::ClusterReplicas replicas{.copied_bytes = report.copied_bytes};
  for (std::uint32_t group = 0; group < report.replicas.size(); ++group) {
    const Condition condition = report.replicas[group];
    if (condition == Condition::kAbsent) {
      continue;
    }
    ++(condition == Condition::kVotes     ? replicas.voting
       : condition == Condition::kFollows ? replicas.following
       : condition == Condition::kMissing ? replicas.missing
                                          : replicas.copying);
    if (condition == Condition::kReceives && raft::GroupId(group) != membership::kMetaGroup) {
      replicas.receiving.push_back(shard_server::shard_of(raft::GroupId(group)).value());
    }
  }
  return replicas;
}

// Describes a process that is not the member at its address, or any process if this node has no
// state.
void describe_by_report(const membership::Peer& peer, admin::MemberFacts& one) {
  if (peer.contact != membership::Contact::kReports) {
    one.state = peer.contact == membership::Contact::kSilent ? "down" : "unreachable";
    return;
  }
  one.id = unless_empty(peer.report.node.value());
  one.disk = to_hex(peer.report.disk);
  one.state = peer.report.is_applicant() ? "waits for admission" : "up";
  one.zone = unless_empty(peer.report.zone);
  one.replicas = describe_replicas(peer.report);
}

void describe_member(const ClusterKnowledge& facts, const membership::Node& node, Instant now,
                     admin::MemberFacts& one) {
  const shard_server::Gossip::Member& member = facts.gossip.members().at(node.id);
  one.id = node.id.value();
  one.disk = to_hex(node.disk);
  one.state = node.is_retiring ? "being removed" : state_of(facts.gossip, member, now);
  if (!facts.gossip.runs(node.id, now)) {
    return;  // The node's clients and shards have moved to other nodes, which count them.
  }
  one.clients = member.status.clients;
  one.shards_led = member.status.shards_led;
  for (const NodeId id : member.status.reached) {
    if (const membership::Node* reached = facts.state->find(id)) {
      one.reaches.push_back(reached->place.value());
    }
  }
  std::ranges::sort(one.reaches);
  one.moves_clients = member.status.rebalancing.moves_clients;
  if (const membership::Report* report = report_of(*facts.state, facts.peers, node)) {
    one.zone = unless_empty(report->zone);
    one.replicas = describe_replicas(*report);
  }
}

char letter_of(membership::Condition condition) {
  switch (condition) {
    case membership::Condition::kVotes:
      return 'v';
    case membership::Condition::kFollows:
      return 'f';
    case membership::Condition::kMissing:
      return '!';
    case membership::Condition::kLearns:
    case membership::Condition::kReceives:
    case membership::Condition::kAbsent:  // The node has yet to learn of its new replica.
      break;
  }
  return 'c';
}

void describe_placement(const ClusterKnowledge& facts, admin::MemberFacts& one) {
  const membership::Node* node = facts.state->find(one.address);
  one.shards.assign(facts.shards.size(), '.');
  if (node == nullptr) {
    return;
  }
  one.replicas_to_move = replicas_to_move_from(*facts.state, node->id);
  one.zone = one.zone ? one.zone : unless_empty(node->zone);
  const membership::Report* report = report_of(*facts.state, facts.peers, *node);
  for (std::size_t index = 0; index < facts.shards.size(); ++index) {
    const raft::GroupId group = shard_server::group_of(ShardId(static_cast<std::uint16_t>(index)));
    if (facts.state->replica_on(group, node->id) == raft::ReplicaId()) {
      continue;
    }
    ++one.replicas_held;
    const char letter = report != nullptr ? letter_of(report->replicas.at(group.value())) : '?';
    one.shards[index] = letter == 'v' && facts.shards[index].leader == node->id ? 'L' : letter;
  }
}

void describe_copies(const ClusterKnowledge& facts, admin::ClusterFacts& page) {
  const membership::State& state = *facts.state;
  page.is_spread = state.is_spread();
  page.copies = page.is_spread ? state.copies : state.nodes.size();
  page.failures_tolerated = failures_tolerated(state, facts.peers);
  page.replicas_to_move = replicas_to_move(state);
  for (admin::MemberFacts& one : page.nodes) {
    describe_placement(facts, one);
  }
}

// Returns the members, or the seeds if this node has no state. Applicants follow them.
std::vector<admin::MemberFacts> list_nodes(const ClusterKnowledge& facts) {
  std::vector<admin::MemberFacts> nodes;
  std::uint64_t last = facts.seeds.size();
  for (std::size_t index = 0; facts.state && index < facts.state->nodes.size(); ++index) {
    const membership::Node& node = facts.state->nodes[index];
    nodes.push_back({.node = node.place.value(), .address = node.address});
    last = std::max(last, nodes.back().node);
  }
  for (const auto& [address, peer] : facts.peers) {
    const auto seed = std::ranges::find(facts.seeds, address);
    const bool is_seed = seed != facts.seeds.end();
    const bool reports = peer.contact == membership::Contact::kReports && !peer.report.is_edge;
    if (facts.state ? reports && peer.report.is_applicant() && facts.state->find(address) == nullptr
                    : reports || is_seed) {
      const auto index = static_cast<std::uint64_t>(seed - facts.seeds.begin());
      nodes.push_back({.node = is_seed ? index + 1 : ++last, .address = address});
    }
  }
  std::ranges::sort(nodes, {}, &admin::MemberFacts::node);
  return nodes;
}

// Returns the edge nodes, and then those that apply. Their positions follow `last`.
std::vector<admin::MemberFacts> describe_edges(const ClusterKnowledge& facts, std::uint64_t last,
                                               Instant now) {
  std::vector<admin::MemberFacts> edges;
  for (std::size_t index = 0; facts.state && index < facts.state->edges.size(); ++index) {
    const membership::Node& edge = facts.state->edges[index];
    edges.push_back({.address = edge.address});
    describe_member(facts, edge, now, edges.back());
  }
  for (const auto& [address, peer] : facts.peers) {
    if (peer.contact == membership::Contact::kReports && peer.report.is_edge &&
        peer.report.is_applicant() &&
        (!facts.state || facts.state->find_edge(address) == nullptr)) {
      edges.push_back({.address = address});
      describe_by_report(peer, edges.back());
    }
  }
  for (admin::MemberFacts& one : edges) {
    one.node = ++last;
    one.disk.reset();
    one.replicas.reset();
  }
  return edges;
}

std::vector<ShardVotes> votes_of_shards(shard_server::ShardServer& server) {
  std::vector<ShardVotes> all;
  if (!server.members().takes_part()) {
    return all;
  }
  const membership::Record& record = server.members().membership().record();
  shard_server::LocalShards& shards = server.shards();
  for (const shard_server::KnownShard& known : std::as_const(shards).known()) {
    const ShardId id = known.id();
    const raft::GroupId group = shard_server::group_of(id);
    // A shard without a majority cannot follow the placement, and a new replica knows only that.
    const bool knows = shards.holds(id) && shards.core(id).configuration().is_member(
                                               record.state->replica_on(group, record.node));
    const auto leader = shards.leadership(id) != nullptr ? record.node : shards.leader_of(id);
    // A node is ready during a hand-over, which is no outage.
    all.push_back(
        {knows ? shards.core(id).configuration() : record.state->placement.at(group.value()),
         server.is_ready() || leader.has_value(), leader});
  }
  return all;
}

// Returns the addresses of the voters that are down, or run without their replica of the shard.
std::vector<std::string> absent_voters(const ClusterKnowledge& facts, ShardId shard,
                                       const std::vector<raft::Member>& voters, Instant now) {
  std::vector<std::string> absent;
  for (const raft::Member& voter : voters) {
    const membership::Node* node = facts.state->find(voter.node);
    if (node == nullptr) {
      continue;
    }
    const membership::Report* report = report_of(*facts.state, facts.peers, *node);
    if (report != nullptr ? report->replicas.at(shard_server::group_of(shard).value()) ==
                                membership::Condition::kMissing
                          : !facts.gossip.runs(node->id, now)) {
      absent.push_back(node->address);
    }
  }
  return absent;
}

std::optional<admin::ClusterOutage> outage_of(const ClusterKnowledge& facts, Instant now) {
  const auto is_member = [&](const raft::Member& one) {
    return facts.state->find(one.node) != nullptr;
  };
  std::uint64_t shards = 0;
  std::set<std::string> all_absent;
  std::ptrdiff_t dispensable = PTRDIFF_MAX;  // So many of those may stay away.
  for (std::size_t index = 0; index < facts.shards.size(); ++index) {
    const ShardVotes& shard = facts.shards[index];
    bool is_led = shard.is_led;
    for (const auto* voters : {&shard.configuration.voters(), &shard.configuration.outgoing()}) {
      const auto absent =
          absent_voters(facts, ShardId(static_cast<std::uint16_t>(index)), *voters, now);
      const std::ptrdiff_t spare =
          std::ranges::count_if(*voters, is_member) - (std::ssize(*voters) / 2 + 1);
      if (spare >= 0 && std::ssize(absent) > spare) {
        is_led = false;
        all_absent.insert(absent.begin(), absent.end());
        dispensable = std::min(dispensable, spare);
      }
    }
    shards += is_led ? 0 : 1;
  }
  if (shards == 0) {
    return std::nullopt;
  }
  return admin::ClusterOutage{
      shards,
      {all_absent.begin(), all_absent.end()},
      all_absent.empty() ? 0 : all_absent.size() - static_cast<std::size_t>(dispensable)};
}

std::vector<records::NodeStatus> serving_nodes(const ClusterKnowledge& facts) {
  std::vector<records::NodeStatus> serving;
  if (!facts.state) {
    return serving;
  }
  for (const membership::Node& node : facts.state->members()) {
    const records::NodeStatus& status = facts.gossip.members().at(node.id).status;
    if (status.version > 0 &&
        standing_of(*facts.state, facts.peers, node) == membership::Standing::kFit) {
      serving.push_back(status);
    }
  }
  return serving;
}

std::vector<records::NodeStatus> sharing_nodes(const std::vector<records::NodeStatus>& serving) {
  std::vector<records::NodeStatus> edges;
  std::ranges::copy_if(serving, std::back_inserter(edges),
                       [](const records::NodeStatus& one) { return is_edge(one.node); });
  return edges.empty() ? serving : edges;
}

void note_progress(shard_server::ShardServer& shard_server, Instant now,
                   ClusterView::Snapshot& snapshot) {
  snapshot.has_all_until = now;
  for (const shard_server::LocalShard& local : shard_server.shards()) {
    snapshot.applied.push_back(
        {shard_server.shards().core(local.id).term(), local.replica->applied()});
    snapshot.has_all_until =
        std::min(snapshot.has_all_until, shard_server.members().has_all_until(local.id));
  }
}

// Behind a partition a shard can be lost although gossip says that its voters run.
void note_lost_shards(admin::LostShards found, std::optional<admin::ClusterOutage>& outage) {
  if (!found.lost.empty()) {
    admin::ClusterOutage& its = outage ? *outage : outage.emplace();
    its.shards = std::max<std::uint64_t>(its.shards, found.lost.size());
    its.lost = std::move(found.lost);
    its.excluded = std::move(found.excluded);
  }
}

}  // namespace

admin::ClusterFacts describe_cluster(const ClusterKnowledge& facts, Instant now) {
  admin::ClusterFacts page{.nodes = list_nodes(facts),
                           .version = facts.state ? facts.state->version : 0,
                           .level = facts.state ? facts.state->level() : 0,
                           .outage = outage_of(facts, now),
                           .copies = 0};
  for (admin::MemberFacts& one : page.nodes) {
    const membership::Peer& peer = peer_at(facts.peers, one.address);
    if (!facts.state || (peer.contact == membership::Contact::kReports &&
                         peer.report.is_applicant() && !peer.report.is_edge)) {
      describe_by_report(peer, one);
    } else {
      describe_member(facts, *facts.state->find(one.address), now, one);
    }
  }
  if (facts.state) {
    describe_copies(facts, page);
    page.founded_at = facts.state->founded_at;
  }
  page.edge_nodes = describe_edges(facts, page.nodes.empty() ? 0 : page.nodes.back().node, now);
  if (facts.state && page.level < membership::kNewestLevel &&
      !hindrance_of_rising(*facts.state, facts.peers, membership::kNewestLevel)) {
    page.available_level = membership::kNewestLevel;
    page.next_level = page.level + 1;
  }
  if (const auto& wait = facts.wait) {
    page.waits_for = {std::string(name_of(wait->obstacle)), wait->address,
                      describe(wait->obstacle, wait->address)};
  }
  return page;
}

std::optional<membership::Report> ClusterView::exchange(shard_server::ShardServer& shard_server,
                                                        Instant now) {
  shard_server::MembershipDriver& members = shard_server.members();
  has_retired_.store(members.has_retired(), std::memory_order_relaxed);
  look_for_successor(shard_server);
  if (now < next_) {
    return std::nullopt;
  }
  next_ = now + kInterval;
  is_full_ = shard_server.peers().gossip().is_all_full(now);
  // A full node refuses the publishes of all shards, and the others only those of full shards.
  others_have_space_ = shard_server.peers().gossip().others_have_space(now) ||
                       (!is_full_ && shard_server.peers().gossip().is_full(now));

  const membership::Membership& own = members.membership();
  auto snapshot = std::make_shared<Snapshot>(
      Snapshot{.self = own.record().node, .state = own.record().state, .peers = own.peers()});
  const ClusterKnowledge facts{own.self().shape.seeds, snapshot->state,
                               snapshot->peers,        shard_server.peers().gossip(),
                               members.wait(),         votes_of_shards(shard_server)};
  snapshot->page = describe_cluster(facts, now);
  note_lost_shards(lost_shards_of(shard_server), snapshot->page.outage);
  snapshot->serving = serving_nodes(facts);
  snapshot->sharing = sharing_nodes(snapshot->serving);
  note_progress(shard_server, now, *snapshot);

  const std::lock_guard lock(mutex_);
  snapshot_ = snapshot;
  shard_server.set_load({clients_, lacks_space_, rebalancing_});
  for (const auto& [node, removal] : std::exchange(removals_, {})) {
    members.ask_for(removal);
  }
  if (needs_level_.exchange(false)) {
    members.ask_for_level();
  }
  return snapshot->peers.at(own.self().address).report;
}

// In a rollout, the node that started last is the one that stops last. So no client that follows
// the reference is sent away more than twice.
void ClusterView::look_for_successor(shard_server::ShardServer& shard_server) {
  const records::NodeStatus* youngest = nullptr;
  for (const auto& [node, member] : shard_server.peers().gossip().members()) {
    const records::NodeStatus& status = member.status;
    if (node != shard_server.shards().identity().node &&
        !status.rebalancing.client_address.empty() && !member.lost_at && !status.is_leaving &&
        !shard_server.members().is_incomplete(node) &&
        (youngest == nullptr || status.started_ms > youngest->started_ms)) {
      youngest = &status;
    }
  }
  const std::string_view address =
      youngest != nullptr ? youngest->rebalancing.client_address : std::string_view();
  if (address != successor_) {
    const std::lock_guard lock(mutex_);
    successor_ = address;
  }
}

std::string ClusterView::successor() const {
  const std::lock_guard lock(mutex_);
  return successor_;
}

std::shared_ptr<const ClusterView::Snapshot> ClusterView::snapshot() const {
  const std::lock_guard lock(mutex_);
  return snapshot_;
}

void ClusterView::ask_for(const membership::Removal& removal) {
  const std::lock_guard lock(mutex_);
  removals_[removal.node] = removal;
}

void ClusterView::set_rebalancing(records::Rebalancing rebalancing) {
  const std::lock_guard lock(mutex_);
  rebalancing_ = std::move(rebalancing);
}

bool ClusterView::has_member_with_fixed_names() const {
  constexpr std::uint32_t kItsLevel = level_of(membership::Feature::kConnectors);
  return level() == kItsLevel && std::ranges::any_of(snapshot()->peers, [](const auto& peer) {
           return peer.second.report.known_level == kItsLevel;
         });
}

}  // namespace godwit::node
