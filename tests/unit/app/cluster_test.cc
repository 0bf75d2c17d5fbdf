// These tests check the section `cluster`, the owner of a store, and which nodes a node remembers.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "broker/app/config/check.h"
#include "broker/app/config/cluster_plan.h"
#include "broker/app/config/sources/setting.h"
#include "broker/app/store/companions.h"
#include "tests/unit/app/store_kit.h"

namespace godwit::app {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr std::string_view kId = "000102030405060708090a0b0c0d0e0f";

ClusterConfig local_cluster(int self = 1) {
  return {.members = "127.0.0.1:7000 127.0.0.1:7001  127.0.0.1:7002",
          .self = "127.0.0.1:700" + std::to_string(self - 1),
          .id = std::string(kId)};
}

// Returns all problems that are reported for this section.
std::string mistakes(const ClusterConfig& cluster, bool has_store = true) {
  Config config;
  config.access.allow_anonymous = true;
  config.cluster = cluster;
  config.storage.enabled = has_store;
  Problems problems;
  check_combinations(config, Origins(), problems);
  std::string all;
  for (const Error& problem : problems) {
    all += problem.text + '\n';
  }
  return all;
}

TEST(ClusterConfig, has_members_of_whom_this_node_is_one) {
  EXPECT_THAT(mistakes(local_cluster()), IsEmpty());
  const ClusterPlan plan = plan_of(local_cluster(3));
  EXPECT_EQ(plan.self, NodeId(3));
  EXPECT_EQ(plan.node_at("127.0.0.1:7001"), NodeId(2));
  EXPECT_EQ(plan.node_at("127.0.0.1:7003"), std::nullopt);
  EXPECT_EQ(plan.replicas().voters().size(), 3U);
  EXPECT_TRUE(plan_of({}).is_alone());
}

TEST(ClusterConfig, is_refused_with_all_its_mistakes) {
  ClusterConfig cluster = local_cluster();
  cluster.members = "127.0.0.1:7000 127.0.0.1:7001";
  EXPECT_THAT(mistakes(cluster), HasSubstr("cluster.members: must name three nodes"));
  cluster = local_cluster();
  cluster.self = "127.0.0.1:1";
  cluster.id = "xyz";
  EXPECT_THAT(mistakes(cluster), HasSubstr("cluster.self: must be one of"));
  EXPECT_THAT(mistakes(cluster), HasSubstr("cluster.id: must have 32"));
  EXPECT_THAT(mistakes(local_cluster(), false), HasSubstr("storage.enabled: a cluster keeps"));
}

TEST(ClusterConfig, asks_for_certificates_on_a_network) {
  ClusterConfig cluster = local_cluster();
  cluster.ca_file = "ca.pem";
  EXPECT_THAT(mistakes(cluster), HasSubstr("certificate_file"));
  cluster.certificate_file = "node.pem";
  cluster.key_file = "node.key";
  EXPECT_THAT(mistakes(cluster), IsEmpty());
  cluster = local_cluster();
  cluster.bind = "*:7000";
  EXPECT_THAT(mistakes(cluster), HasSubstr("certificate_file"));
}

class ClusterStore : public StoreTest {
 protected:
  // Returns the first problem, or an empty text if the node starts.
  std::string start(const ClusterConfig& cluster) {
    const auto store = NodeStore::open(config_, log_, plan_of(cluster));
    return store ? "" : store.error().front().text;
  }
};

TEST_F(ClusterStore, belongs_to_one_node_of_one_cluster) {
  EXPECT_EQ(start(local_cluster(2)), "");
  EXPECT_EQ(start(local_cluster(2)), "");
  EXPECT_THAT(start(local_cluster(1)), HasSubstr("this is the directory of node 2"));
  EXPECT_THAT(start({}), HasSubstr("was made by a cluster of 3 nodes"));
  ClusterConfig other = local_cluster(2);
  other.id.back() = '0';
  EXPECT_THAT(start(other), HasSubstr("this store is of the cluster"));
}

TEST_F(ClusterStore, of_a_node_alone_stays_alone) {
  EXPECT_EQ(start({}), "");
  EXPECT_THAT(start(local_cluster()), HasSubstr("this store is of the cluster"));
}

TEST_F(ClusterStore, of_a_member_is_never_told_to_begin_anew) {
  EXPECT_EQ(start(local_cluster()), "");
  ClusterConfig mistyped = local_cluster();
  mistyped.id.front() = 'f';
  // Before the node has met any other node, the id in the store may be the wrong one.
  EXPECT_THAT(start(mistyped), HasSubstr("name another directory"));

  ASSERT_TRUE(Companions::load(config_.directory, 2)->meet(NodeId(2), {}));
  const auto keeps_it = AllOf(HasSubstr("Do not empty"), Not(HasSubstr("another directory")));
  EXPECT_THAT(start(mistyped), AllOf(keeps_it, HasSubstr("Set cluster.id as on the other nodes"),
                                     Not(HasSubstr(std::string(kId)))));
  EXPECT_THAT(start({}), keeps_it);
  ++config_.shards;
  EXPECT_THAT(start(local_cluster()), keeps_it);
}

TEST_F(ClusterStore, counts_the_entries_that_it_starts_with) {
  write_entries(**NodeStore::open(config_, log_, plan_of(local_cluster())), 1);
  EXPECT_EQ((*NodeStore::open(config_, log_, plan_of(local_cluster())))->entries_at_start(), 4U);
}

TEST_F(ClusterStore, is_not_told_to_accept_a_loss) {
  write_entries(**NodeStore::open(config_, log_, plan_of(local_cluster())), 1);
  std::filesystem::remove(folder_.path("node/markers"));
  const auto store = NodeStore::open(config_, log_, plan_of(local_cluster()));
  ASSERT_FALSE(store);
  EXPECT_THAT(store.error().back().text,
              AllOf(HasSubstr("The others go on without it"), Not(HasSubstr("accept-loss"))));
}

// --- companions ----------------------------------------------------------------------------------

peer::Id disk(int number) { return {std::byte(number)}; }

TEST(Companions, are_known_for_ever) {
  const TemporaryFolder folder;
  auto companions = Companions::load(folder.path(""), 2).value();
  EXPECT_FALSE(companions.knows_all());
  ASSERT_TRUE(companions.meet(NodeId(2), disk(7)));
  EXPECT_FALSE(companions.knows_all());
  ASSERT_TRUE(companions.meet(NodeId(3), disk(8)));
  ASSERT_TRUE(companions.meet(NodeId(3), disk(9)));  // A second disk is refused and not recorded.
  const auto again = Companions::load(folder.path(""), 2).value();
  EXPECT_TRUE(again.knows_all());
  EXPECT_EQ(again.disks().at(NodeId(2)), disk(7));
  EXPECT_EQ(again.disks().at(NodeId(3)), disk(8));
}

// The id of a disk is random, so it may look like line ends or like UTF-16.
TEST(Companions, are_read_back_whatever_bytes_their_disks_have) {
  for (const int byte : {0x00, 0x0A, 0x0D, 0x41, 0xFE, 0xFF}) {
    peer::Id id{};
    id.fill(std::byte(byte));
    id[1] = std::byte{0x0A};
    const TemporaryFolder folder;
    ASSERT_TRUE(Companions::load(folder.path(""), 2)->meet(NodeId(2), id));
    const auto again = Companions::load(folder.path(""), 2);
    ASSERT_TRUE(again) << again.error().text;
    EXPECT_EQ(again->disks().at(NodeId(2)), id);
  }
}

TEST(Companions, that_are_damaged_are_not_believed) {
  const TemporaryFolder folder;
  ASSERT_TRUE(Companions::load(folder.path(""), 2)->meet(NodeId(2), disk(7)));
  std::ofstream(folder.path("companions"), std::ios::app) << "x";
  const auto companions = Companions::load(folder.path(""), 2);
  ASSERT_FALSE(companions);
  EXPECT_THAT(companions.error().text, HasSubstr("is damaged"));
}

// A node that joined with another list would be mistaken for another node, and remembered.
TEST(ClusterPlanTest, agrees_only_with_the_same) {
  const ClusterPlan plan{.members = {"a:1", "b:1", "c:1"}, .cluster = storage::rocks::Id{}};
  ClusterPlan other = plan;
  EXPECT_EQ(agreement_of(plan, 64), agreement_of(other, 64));
  EXPECT_NE(agreement_of(plan, 64), agreement_of(other, 32));
  std::swap(other.members[1], other.members[2]);
  EXPECT_NE(agreement_of(plan, 64), agreement_of(other, 64));
  other = plan;
  other.cluster->bytes[0] = std::byte{1};
  EXPECT_NE(agreement_of(plan, 64), agreement_of(other, 64));
}

TEST(ClusterPlanTest, has_a_fingerprint_that_its_nodes_share_and_other_clusters_do_not) {
  const ClusterPlan plan = plan_of(local_cluster(1));
  const std::string fingerprint = fingerprint_of(plan, *plan.cluster);
  EXPECT_EQ(fingerprint.size(), 8U);
  EXPECT_EQ(fingerprint, fingerprint_of(plan_of(local_cluster(2)), *plan.cluster));
  EXPECT_NE(fingerprint, fingerprint_of(plan, {}));
  EXPECT_NE(fingerprint, fingerprint_of({.members = {"a:1", "b:1", "c:1"}}, *plan.cluster));
}

}  // namespace
}  // namespace godwit::app
