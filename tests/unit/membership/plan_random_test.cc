// These tests give the plan random views of a cluster, and let the nodes follow what it decides.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>

#include "cluster/membership/plan.h"
#include "tests/unit/membership/values.h"

namespace godwit::membership {
namespace {

class PlannedCluster {
 public:
  explicit PlannedCluster(std::uint64_t seed) : random_(seed) {}

  // Draws a view, and follows the plan until it decides nothing more.
  void run_episode() {
    peers_ = members(state_);
    std::ranges::for_each(peers_, [this](auto& one) { strike(one.second); });
    // Each decision serves one place completely.
    for (std::size_t step = 0; step <= kSeeds; ++step) {
      const Decision decision = plan(state_, peers_, kShape);
      if (!decision.next) {
        return;
      }
      EXPECT_FALSE(decision.wait);
      check(*decision.next);
      follow(*decision.next);
    }
    ADD_FAILURE() << "the plan does not end";
  }
  [[nodiscard]] const State& state() const { return state_; }

 private:
  bool one_in(std::uint64_t count) { return random_() % count == 0; }

  void strike(Peer& peer) {
    peer.report.spare = raft::ReplicaId(1'000 + ++drawn_);
    if (one_in(8)) {
      peer = {static_cast<Contact>(random_() % 3), {}};
    } else if (one_in(5)) {
      peer = applicant(1'000 + ++drawn_);
      peer.report.spare = raft::ReplicaId(1'000 + drawn_);  // No two processes draw the same id.
      peer.report.has_remains = one_in(3);
    } else {
      for (Condition& condition : peer.report.replicas) {
        condition = one_in(4) ? static_cast<Condition>(random_() % kConditions) : condition;
      }
      peer.report.version -= state_.version > 1 && one_in(8) ? 1 : 0;
      if (one_in(8)) {
        peer.report.lagging.emplace_back(static_cast<std::uint32_t>(random_() % kShape.groups));
      }
      if (one_in(8)) {
        peer.report.reached = {state_.nodes[random_() % kSeeds].id};
      }
    }
  }

  [[nodiscard]] bool votes(const Node& node, std::uint32_t group) const {
    const Peer& peer = peers_.at(node.address);
    return peer.contact == Contact::kReports && peer.report.node == node.id &&
           peer.report.version == state_.version &&
           peer.report.replicas[group] == Condition::kVotes &&
           std::ranges::count(peer.report.lagging, raft::GroupId(group)) == 0;
  }

  void check(const State& next) {
    EXPECT_EQ(next.version, state_.version + 1);
    EXPECT_EQ(decode_state(encode(next), kShape), next);
    for (const Node& former : state_.nodes) {
      const NodeId id = next.find(former.address)->id;
      EXPECT_TRUE(id == former.id || nodes_.insert(id).second) << "a node id is used again";
      for (std::uint32_t group = 0; group < kShape.groups; ++group) {
        const raft::ReplicaId replica = next.replica_on(raft::GroupId(group), id);
        if (replica == state_.replica_on(raft::GroupId(group), former.id)) {
          continue;
        }
        EXPECT_GT(replica, raft::ReplicaId(kSeeds));
        EXPECT_TRUE(replicas_[group].insert(replica).second) << "a replica id is used again";
        const auto is_other_voter = [&](const Node& node) {
          return node != former && votes(node, group);
        };
        EXPECT_EQ(std::ranges::count_if(state_.nodes, is_other_voter), 2) << "no majority";
      }
    }
  }

  // Nodes that were behind stay behind. The others learn the state and make their new replicas.
  void follow(const State& next) {
    for (const Node& node : next.nodes) {
      Report& report = peers_[node.address].report;
      if (report.version != state_.version && node == *state_.find(node.address)) {
        continue;
      }
      report.node = node.id;
      report.foundation = next.foundation;
      report.version = next.version;
      for (std::uint32_t group = 0; group < kShape.groups; ++group) {
        if (next.replica_on(raft::GroupId(group), node.id) == report.spare) {
          report.replicas[group] = Condition::kLearns;
        }
      }
    }
    state_ = next;
  }

  std::mt19937_64 random_;
  State state_ = founded();
  Peers peers_;
  std::uint64_t drawn_ = 0;
  std::set<NodeId> nodes_{NodeId(1), NodeId(2), NodeId(3)};
  std::map<std::uint32_t, std::set<raft::ReplicaId>> replicas_;  // By group.
};

TEST(RandomPlan, ends_reuses_no_id_and_gives_up_no_replica_that_a_majority_needs) {
  std::uint64_t admissions = 0;
  std::uint64_t changes = 0;
  for (std::uint64_t seed = 0; seed < 200 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    PlannedCluster cluster(seed);
    for (int episode = 0; episode < 50; ++episode) {
      cluster.run_episode();
    }
    admissions += cluster.state().last_node.value() - kSeeds;
    changes += cluster.state().version - 1;
  }
  EXPECT_GT(admissions, 200U);
  EXPECT_GT(changes, admissions + 200);
}

}  // namespace
}  // namespace godwit::membership
