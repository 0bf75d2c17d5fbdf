#include "broker/node/store/node_store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "base/os/exit_code.h"
#include "tests/unit/node/store_kit.h"

namespace godwit::node {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

using NodeStoreTest = StoreTest;

TEST_F(NodeStoreTest, makes_its_shards_at_the_first_start_and_finds_them_at_the_next) {
  storage::rocks::Identity identity;
  {
    const auto store = open();
    ASSERT_TRUE(store);
    identity = store->identity();
    const std::vector<FoundReplica> shards = store->take_shards();
    ASSERT_EQ(shards.size(), 4);
    EXPECT_EQ(shards[3].group, shard_server::group_of(ShardId(3)));
    EXPECT_EQ(shards[3].recovered.applied.configuration.voters().front().node, NodeId(1));
    EXPECT_FALSE(store->space_is_low());
    write_entries(*store, 1);
  }
  const auto store = open();
  ASSERT_TRUE(store);
  EXPECT_EQ(store->identity(), identity);
  EXPECT_EQ(store->shard_count(), 4);
  const std::vector<FoundReplica> shards = store->take_shards();
  ASSERT_EQ(shards.size(), 4);
  EXPECT_EQ(shards[3].id, raft::ReplicaId(1));
  EXPECT_EQ(shards[3].recovered.entries.size(), 1);
  EXPECT_EQ(shards[3].recovered.hard_state.term, raft::Term(1));
}

TEST_F(NodeStoreTest, refuses_another_number_of_shards) {
  ASSERT_TRUE(open());
  config_.shards = 8;
  EXPECT_THAT(problems(), AllOf(HasSubstr("made with 4 shards"), HasSubstr("storage.shards = 4")));
}

TEST_F(NodeStoreTest, refuses_a_directory_in_use) {
  const auto store = open();
  EXPECT_THAT(problems(), HasSubstr("LOCK"));
}

TEST_F(NodeStoreTest, refuses_the_files_of_others) {
  std::filesystem::create_directory(folder_.path("node"));
  static_cast<void>(folder_.write("node/holiday.jpg", "sun"));
  EXPECT_THAT(problems(), HasSubstr("holiday.jpg"));
}

TEST_F(NodeStoreTest, refuses_to_start_with_less_than_was_acknowledged) {
  {
    const auto store = open();
    write_entries(*store, 1);
  }
  std::filesystem::remove(folder_.path("node/markers"));
  for (int start = 0; start < 2; ++start) {
    EXPECT_THAT(problems(), AllOf(HasSubstr("shard 0: the end marker is missing"),
                                  HasSubstr("shard 3: the end marker is missing"),
                                  HasSubstr("godwit recover --accept-loss --directory")));
  }
  EXPECT_THAT(lines_.text(), HasSubstr("event=markers_missing"));
}

TEST_F(NodeStoreTest, refuses_new_messages_when_the_disk_is_nearly_full) {
  config_.space_reserve_percent = 100;
  config_.space_reserve_bytes_max = UINT64_MAX;
  const auto store = open();
  ASSERT_TRUE(store);
  EXPECT_TRUE(store->space_is_low());
  EXPECT_THAT(lines_.text(), HasSubstr("event=disk_space_low"));
}

// P-6: other nodes have too little space for the messages that this node would accept.
TEST_F(NodeStoreTest, refuses_new_messages_while_the_cluster_is_full) {
  config_.space_reserve_percent = 0;
  const auto store = open();
  ASSERT_TRUE(store);
  store->look(true);
  EXPECT_TRUE(store->space_is_low());
  EXPECT_FALSE(store->lacks_space());
  EXPECT_THAT(lines_.text(), HasSubstr("event=cluster_space_low"));
  store->look(false);
  EXPECT_FALSE(store->space_is_low());
  EXPECT_THAT(lines_.text(), HasSubstr("event=cluster_space_enough"));
}

TEST(DiskFailureDeathTest, ends_the_process_with_a_line_and_a_code_of_its_own) {
  class ErrorOutput final : public LogSink {
   public:
    void write(LogLevel /*level*/, std::string_view line, std::string_view /*event*/,
               bool /*rate_limited*/) override {
      std::fprintf(stderr, "%.*s\n", static_cast<int>(line.size()), line.data());
    }
    [[nodiscard]] LogLevel level() const override { return LogLevel::kInfo; }
  };
  ErrorOutput output;
  DiskFailure failure{Log(output)};
  EXPECT_EXIT(failure.end("/data/rows: no"), ::testing::ExitedWithCode(os::kExitDisk),
              "event=disk_failed what=\"/data/rows: no\"");
}

}  // namespace
}  // namespace godwit::node
