// A cluster with one member is a cluster, and not a node alone. If the number of members decided,
// its fronts would wait for leases that never come, and its clean clients would have no epoch.
#include <gtest/gtest.h>

#include <map>
#include <optional>

#include "tests/testkit/node_kit.h"
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

// Runs the only node for ten seconds, and connects a clean client to it.
struct OnlyNode {
  explicit OnlyNode(bool is_clustered) : disk{.is_cluster_of_one = is_clustered} {
    run(kRoundsOfTenSeconds);
    kit.server().request({ThreadIndex(0), kShard, Token(1),
                          records::Open{.client_id = "a",
                                        .client_hash = 7,
                                        .connection = connection_number(ThreadIndex(0), 1),
                                        .clean_start = true,
                                        .receive_maximum = 1}});
    run(2);
  }

  void run(int rounds) {
    for (; rounds > 0; --rounds) {
      kit.pass(std::chrono::milliseconds(19));
      for (const Answers::One& one : kit.round()) {
        if (const auto* lease = std::get_if<records::LeaseState>(&one.answer)) {
          leases[lease->shard] = *lease;
        } else if (const auto* told = std::get_if<Told>(&one.answer)) {
          if (const auto* event = std::get_if<records::Opened>(&told->event)) {
            opened = *event;
          }
        }
      }
    }
  }

  Disk disk;
  NodeKit kit{disk, 1, kStart};
  std::map<ShardId, records::LeaseState> leases;
  std::optional<records::Opened> opened;
};

TEST(ClusterOfOne, gives_its_fronts_leases_and_is_ready) {
  OnlyNode node(true);
  ASSERT_EQ(node.leases.size(), kShards);
  for (const auto& [shard, lease] : node.leases) {
    EXPECT_GT(lease.owns_sessions_until, node.kit.now());
    EXPECT_GT(lease.knows_routes_until, node.kit.now());
  }
  EXPECT_TRUE(node.kit.server().is_ready());
  EXPECT_EQ(node.kit.problem(), "");
}

TEST(ClusterOfOne, registers_a_clean_client_under_an_epoch) {
  const records::Opened opened = OnlyNode(true).opened.value();
  EXPECT_EQ(opened.owner.session, records::SessionNumber());
  EXPECT_NE(opened.owner.epoch, records::Epoch());
  EXPECT_EQ(opened.client_hash, 7U);
}

TEST(NodeAlone, has_no_leases_and_gives_a_clean_client_no_epoch) {
  const OnlyNode node(false);
  EXPECT_TRUE(node.leases.empty());
  EXPECT_EQ(node.opened.value().owner.epoch, records::Epoch());
}

}  // namespace
}  // namespace godwit::shard_server
