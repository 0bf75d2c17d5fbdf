// These tests check the section `cluster`, the owner of a store, and which nodes a node remembers.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <memory>
#include <vector>

#include "base/encoding/hex.h"
#include "broker/config/checks/check.h"
#include "broker/config/cluster_plan.h"
#include "broker/config/sources/setting.h"
#include "broker/node/store/peer_disks.h"
#include "tests/unit/node/store_kit.h"

namespace godwit::node {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr std::string_view kId = "000102030405060708090a0b0c0d0e0f";

config::ClusterConfig local_cluster(int self = 1) {
  return {.members = "127.0.0.1:7000 127.0.0.1:7001  127.0.0.1:7002",
          .self = "127.0.0.1:700" + std::to_string(self - 1),
          .id = std::string(kId)};
}

// Returns all problems that are reported for this section.
std::string mistakes(const config::ClusterConfig& cluster, bool has_store = true) {
  config::Config config;
  config.access.allow_anonymous = true;
  config.cluster = cluster;
  config.storage.enabled = has_store;
  Problems problems;
  config::check_combinations(config, config::Origins(), problems);
  std::string all;
  for (const Error& problem : problems) {
    all += problem.text + '\n';
  }
  return all;
}

TEST(ClusterConfig, has_three_members_of_whom_this_node_need_not_be_one) {
  EXPECT_THAT(mistakes(local_cluster()), IsEmpty());
  const config::ClusterPlan plan = config::plan_of(local_cluster(3));
  EXPECT_EQ(plan.self, "127.0.0.1:7002");
  EXPECT_EQ(plan.members.size(), 3U);
  EXPECT_THAT(mistakes(local_cluster(4)), IsEmpty());
  EXPECT_TRUE(config::plan_of({}).is_alone());
}

TEST(ClusterConfig, is_refused_with_all_its_mistakes) {
  config::ClusterConfig cluster = local_cluster();
  cluster.members = "127.0.0.1:7000 127.0.0.1:7001";
  EXPECT_THAT(mistakes(cluster), HasSubstr("cluster.members: must name three nodes"));
  cluster = local_cluster();
  cluster.self = "mq-1";
  cluster.zone = "two words";
  cluster.id = "xyz";
  EXPECT_THAT(mistakes(cluster), HasSubstr("cluster.self: must be the NAME:PORT"));
  EXPECT_THAT(mistakes(cluster), HasSubstr("cluster.zone: must have"));
  EXPECT_THAT(mistakes(cluster), HasSubstr("cluster.id: must have 32"));
  EXPECT_THAT(mistakes(local_cluster(), false), HasSubstr("storage.enabled: a cluster keeps"));
}

TEST(ClusterConfig, asks_for_certificates_on_a_network) {
  config::ClusterConfig cluster = local_cluster();
  cluster.ca_file = "ca.pem";
  EXPECT_THAT(mistakes(cluster), HasSubstr("certificate_file"));
  cluster.certificate_file = "node.pem";
  cluster.key_file = "node.key";
  EXPECT_THAT(mistakes(cluster), IsEmpty());
  cluster = local_cluster();
  cluster.bind = "*:7000";
  EXPECT_THAT(mistakes(cluster), HasSubstr("certificate_file"));
  cluster = local_cluster();
  cluster.self = "mq-4.example:7000";
  EXPECT_THAT(mistakes(cluster), HasSubstr("certificate_file"));
}

class ClusterStore : public StoreTest {
 protected:
  // Returns the first problem, or an empty text if the node starts.
  std::string start(const config::ClusterConfig& cluster) {
    const auto store = NodeStore::open(config_, log_, config::plan_of(cluster));
    return store ? "" : store.error().front().text;
  }
  std::unique_ptr<NodeStore> open_as(int self) {
    return NodeStore::open(config_, log_, config::plan_of(local_cluster(self))).value();
  }
  // Writes what a node writes when it becomes a founder.
  void become_founder(int self) {
    const auto store = open_as(self);
    const auto id = static_cast<std::uint64_t>(self);
    const membership::State state = membership::first_state(
        {}, std::array<membership::DiskId, 3>{}, {store->plan().members, config_.shards + 1U});
    std::vector<replica::NewReplica> replicas;
    for (std::uint32_t group = 0; group < state.placement.size(); ++group) {
      replicas.push_back({raft::GroupId(group), raft::ReplicaId(id), state.placement[group]});
    }
    storage::Batch record;
    shard_server::put_record({.node = NodeId(id), .state = state}, record);
    store->cycle().create(replicas, record);
  }
};

TEST_F(ClusterStore, that_is_new_has_no_id_and_no_replicas) {
  for (const int self : {2, 2, 1}) {
    const auto store = open_as(self);
    EXPECT_EQ(store->node(), NodeId());
    EXPECT_EQ(store->member().record, membership::Record());
    const std::vector<FoundReplica> shards = store->take_shards();
    ASSERT_EQ(shards.size(), 4U);
    EXPECT_EQ(shards.back().id, raft::ReplicaId());
  }
}

TEST_F(ClusterStore, belongs_to_one_node_of_one_cluster) {
  become_founder(2);
  EXPECT_EQ(open_as(2)->node(), NodeId(2));
  EXPECT_THAT(start(local_cluster(1)), HasSubstr("this is the directory of 127.0.0.1:7001"));
  config::ClusterConfig other = local_cluster(2);
  other.id.back() = '0';
  EXPECT_THAT(start(other), HasSubstr("this store is of the cluster"));
}

// An entry has other effects on a node alone than in a cluster. A log replayed in the other
// mode would give sessions other epochs, and acknowledged subscriptions would be gone.
TEST_F(ClusterStore, of_a_node_alone_changes_its_mode_only_without_a_log) {
  config::ClusterConfig same_id = local_cluster(4);
  same_id.id = to_hex(open()->cluster_id().bytes);
  EXPECT_THAT(start(local_cluster()), HasSubstr("this store is of the cluster"));
  EXPECT_THAT(start(same_id), HasSubstr("must be one of cluster.members"));
  same_id.self = local_cluster(2).self;
  {
    const auto store = NodeStore::open(config_, log_, config::plan_of(same_id)).value();
    EXPECT_TRUE(store->member().record.has_data);
    EXPECT_EQ(store->identity().format, storage::rocks::kNewestFormat);
    EXPECT_EQ(store->level(), membership::kNewestLevel);
    const FoundReplica shard = store->take_shards().back();
    EXPECT_EQ(shard.recovered.log_first, next(shard.recovered.applied.last.index));
  }
  EXPECT_EQ(start({}), "");
}

TEST_F(ClusterStore, of_an_applicant_or_a_member_is_refused_by_a_node_alone) {
  EXPECT_EQ(start(local_cluster()), "");
  EXPECT_THAT(start({}), HasSubstr("the store was made by a node of a cluster"));
  become_founder(1);
  EXPECT_THAT(start({}), HasSubstr("the store was made by a node of a cluster"));
  EXPECT_EQ(start(local_cluster()), "");
}

TEST_F(ClusterStore, of_a_member_is_never_told_to_begin_anew) {
  EXPECT_EQ(start(local_cluster()), "");
  config::ClusterConfig mistyped = local_cluster();
  mistyped.id.front() = 'f';
  // Before the node has met any other node, the id in the store may be the wrong one.
  EXPECT_THAT(start(mistyped), HasSubstr("name another directory"));

  ASSERT_TRUE(keep_peer_disks(config_.directory, {{NodeId(2), {}}}));
  const auto keeps_it = AllOf(HasSubstr("Do not empty"), Not(HasSubstr("another directory")));
  EXPECT_THAT(start(mistyped), AllOf(keeps_it, HasSubstr("Set cluster.id as on the other nodes"),
                                     Not(HasSubstr(std::string(kId)))));
  EXPECT_THAT(start({}), keeps_it);
  ++config_.shards;
  EXPECT_THAT(start(local_cluster()), keeps_it);
}

TEST_F(ClusterStore, has_the_entries_of_its_last_run) {
  become_founder(1);
  write_entries(*open_as(1), 1);
  const auto store = open_as(1);
  EXPECT_EQ(store->member().replicas.size(), 1U);
  for (const FoundReplica& shard : store->take_shards()) {
    EXPECT_EQ(shard.id, raft::ReplicaId(1));
    EXPECT_EQ(shard.recovered.entries.size(), 1U);
  }
}

TEST_F(ClusterStore, gets_the_second_format_once_its_state_is_past_the_first) {
  become_founder(1);
  {
    const auto store = open_as(1);
    membership::Record record = store->member().record;
    ASSERT_TRUE(store->mark(level_needed_by(record)));
    EXPECT_EQ(store->identity().format, storage::rocks::kFirstFormat);
    // The process ends between the write of the record and that of FORMAT.
    ++record.state.value().version;
    storage::Batch batch;
    shard_server::put_record(record, batch);
    store->cycle().create(std::vector<replica::NewReplica>(), batch);
  }
  EXPECT_EQ(open_as(1)->identity().format, membership::kChangesLevel);
}

TEST_F(ClusterStore, has_the_level_of_its_state_even_if_it_is_marked_for_a_higher_one) {
  become_founder(1);
  ASSERT_TRUE(open_as(1)->mark(membership::kNewestLevel));
  const auto store = open_as(1);
  EXPECT_EQ(store->identity().format, storage::rocks::kNewestFormat);
  EXPECT_EQ(store->level(), membership::kFirstLevel);
}

// P-13: such replicas must not vote, and the other nodes can fill new ones.
TEST_F(ClusterStore, starts_without_the_replicas_that_may_have_lost_something) {
  become_founder(1);
  write_entries(*open_as(1), 1);
  std::filesystem::remove(folder_.path("node/markers"));
  for (int start = 0; start < 2; ++start) {
    const auto store = open_as(1);
    EXPECT_EQ(store->node(), NodeId(1));
    for (const FoundReplica& shard : store->take_shards()) {
      EXPECT_EQ(shard.id, raft::ReplicaId());
      EXPECT_THAT(shard.damage, HasSubstr("the end marker is missing"));
    }
  }
}

TEST_F(ClusterStore, that_has_lost_all_rows_is_not_told_to_accept_the_loss) {
  become_founder(1);
  std::vector<std::filesystem::path> files;
  for (const auto& file : std::filesystem::directory_iterator(folder_.path("node/rows"))) {
    files.push_back(file.path());
  }
  for (const std::filesystem::path& file : files) {
    if (file.extension() == ".log") {
      std::filesystem::remove(file);
    }
  }
  const auto store = NodeStore::open(config_, log_, config::plan_of(local_cluster()));
  ASSERT_FALSE(store);
  EXPECT_THAT(store.error().back().text,
              AllOf(HasSubstr("Move the directory away"), Not(HasSubstr("accept-loss"))));
}

// --- companions ----------------------------------------------------------------------------------

membership::DiskId disk(int number) { return {std::byte(number)}; }

TEST(PeerDisksFile, has_the_nodes_that_were_kept_last) {
  const testkit::TemporaryFolder folder;
  EXPECT_FALSE(has_peer_disks(folder.path("")));
  EXPECT_EQ(read_peer_disks(folder.path("")).value(), PeerDisks());
  for (const PeerDisks& peer_disks : {PeerDisks{{NodeId(2), disk(7)}, {NodeId(3), disk(8)}},
                                      PeerDisks{{NodeId(2), disk(7)}, {NodeId(4), disk(9)}}}) {
    ASSERT_TRUE(keep_peer_disks(folder.path(""), peer_disks));
    EXPECT_TRUE(has_peer_disks(folder.path("")));
    EXPECT_EQ(read_peer_disks(folder.path("")).value(), peer_disks);
  }
}

// The id of a disk is random, so it may look like line ends or like UTF-16.
TEST(PeerDisksFile, is_read_back_whatever_bytes_the_disks_have) {
  for (const int byte : {0x00, 0x0A, 0x0D, 0x41, 0xFE, 0xFF}) {
    membership::DiskId id{};
    id.fill(std::byte(byte));
    id[1] = std::byte{0x0A};
    const testkit::TemporaryFolder folder;
    ASSERT_TRUE(keep_peer_disks(folder.path(""), {{NodeId(2), id}}));
    const auto again = read_peer_disks(folder.path(""));
    ASSERT_TRUE(again) << again.error().text;
    EXPECT_EQ(again->at(NodeId(2)), id);
  }
}

TEST(PeerDisksFile, that_is_damaged_is_not_believed_and_is_written_anew) {
  const testkit::TemporaryFolder folder;
  const PeerDisks kept{{NodeId(2), disk(7)}};
  ASSERT_TRUE(keep_peer_disks(folder.path(""), kept));
  std::ofstream(folder.path("companions"), std::ios::app) << "x";
  const auto peer_disks = read_peer_disks(folder.path(""));
  ASSERT_FALSE(peer_disks);
  EXPECT_THAT(peer_disks.error().text, HasSubstr("is damaged"));
  ASSERT_TRUE(keep_peer_disks(folder.path(""), kept));
  EXPECT_EQ(read_peer_disks(folder.path("")).value(), kept);
}

// A node that joined with another list would be mistaken for another node, and remembered.
TEST(ClusterPlanTest, agrees_only_with_the_same) {
  const config::ClusterPlan plan{.members = {"a:1", "b:1", "c:1"}, .cluster = storage::rocks::Id{}};
  config::ClusterPlan other = plan;
  EXPECT_EQ(config::agreement_of(plan, 64), config::agreement_of(other, 64));
  EXPECT_NE(config::agreement_of(plan, 64), config::agreement_of(other, 32));
  std::swap(other.members[1], other.members[2]);
  EXPECT_NE(config::agreement_of(plan, 64), config::agreement_of(other, 64));
  other = plan;
  other.cluster->bytes[0] = std::byte{1};
  EXPECT_NE(config::agreement_of(plan, 64), config::agreement_of(other, 64));
}

TEST(ClusterPlanTest, has_a_fingerprint_that_its_nodes_share_and_other_clusters_do_not) {
  const config::ClusterPlan plan = config::plan_of(local_cluster(1));
  const std::string fingerprint = config::fingerprint_of(plan, *plan.cluster);
  EXPECT_EQ(fingerprint.size(), 8U);
  EXPECT_EQ(fingerprint, config::fingerprint_of(config::plan_of(local_cluster(2)), *plan.cluster));
  EXPECT_NE(fingerprint, config::fingerprint_of(plan, {}));
  EXPECT_NE(fingerprint, config::fingerprint_of({.members = {"a:1", "b:1", "c:1"}}, *plan.cluster));
}

}  // namespace
}  // namespace godwit::node
