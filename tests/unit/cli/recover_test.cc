#include "broker/cli/backup/recover.h"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

#include "broker/node/store/peer_disks.h"
#include "tests/unit/node/store_kit.h"

namespace godwit::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class RecoverTest : public node::StoreTest {
 protected:
  // Returns the command's output. The last line says whether the node would start, or has the
  // error.
  [[nodiscard]] std::string recover(bool accept_loss) {
    std::string said;
    const auto outcome =
        recover_store({config_.directory, accept_loss}, [&](std::string_view line) {
          said += line;
          said += '\n';
        });
    return said + (!outcome ? outcome.error().back().text : outcome->starts ? "starts" : "refused");
  }
  void make_store() {
    const auto store = open();
    ASSERT_TRUE(store);
    write_entries(*store, 1);
    write_entries(*store, 2);
  }
  // Returns the newest write-ahead log.
  [[nodiscard]] std::string log_file() const {
    std::string last;
    for (const auto& file : std::filesystem::directory_iterator(folder_.path("node/rows"))) {
      const std::string path = file.path().string();
      last = path.ends_with(".log") ? std::max(last, path) : last;
    }
    return last;
  }
  // Checks that the accepted loss stays accepted, and that the node continues from there.
  void expect_starts_with_entries(std::size_t count) {
    const auto store = open();
    ASSERT_TRUE(store);
    for (const node::FoundReplica& shard : store->take_shards()) {
      EXPECT_FALSE(shard.recovered.hard_state.amnesiac);
      EXPECT_EQ(shard.recovered.entries.size(), count);
    }
  }
};

TEST_F(RecoverTest, finds_nothing_missing_in_a_whole_store) {
  make_store();
  EXPECT_THAT(recover(false),
              AllOf(HasSubstr("    3       1             2             0  nothing\n"),
                    HasSubstr("the node starts.\nstarts")));
}

TEST_F(RecoverTest, shows_what_is_missing_and_gives_it_up_when_told_to) {
  make_store();
  std::filesystem::remove(folder_.path("node/markers"));
  for (int time = 0; time < 2; ++time) {
    EXPECT_THAT(recover(false), AllOf(HasSubstr("the end marker is missing or damaged"),
                                      HasSubstr("4 of 4 shards"), HasSubstr("\nrefused")));
  }
  EXPECT_THAT(problems(), HasSubstr("--accept-loss"));
  EXPECT_THAT(recover(true), HasSubstr("Shard 3 goes on with what is there.\n"));
  expect_starts_with_entries(2);
  EXPECT_THAT(recover(false), HasSubstr("\nstarts"));
}

TEST_F(RecoverTest, goes_on_before_the_damage_of_a_log) {
  make_store();
  // The last write holds the second entries. The test flips one bit of it.
  const std::string log = log_file();
  std::string content = folder_.read("node/rows/" + std::filesystem::path(log).filename().string());
  content[content.size() - 20] ^= 1;
  std::ofstream(log) << content;
  EXPECT_THAT(problems(), HasSubstr("damaged"));
  EXPECT_THAT(recover(false), HasSubstr("damaged"));
  EXPECT_THAT(recover(true), AllOf(HasSubstr("term 1 index 2 was acknowledged"),
                                   HasSubstr("the node starts.\nstarts")));
  expect_starts_with_entries(1);
}

TEST_F(RecoverTest, begins_anew_when_all_is_lost) {
  make_store();
  std::filesystem::remove(log_file());
  EXPECT_THAT(problems(), HasSubstr("--accept-loss"));
  EXPECT_THAT(recover(false), HasSubstr("All rows are lost."));
  EXPECT_THAT(recover(true), HasSubstr("\nstarts"));
  expect_starts_with_entries(0);
}

TEST_F(RecoverTest, says_when_only_a_backup_helps) {
  make_store();
  std::filesystem::remove(folder_.path("node/rows/CURRENT"));
  EXPECT_THAT(recover(false), HasSubstr("--accept-loss"));
  EXPECT_THAT(recover(true), HasSubstr("Restore a backup, or begin with an empty directory."));
}

// Each shard whose log is in the damaged table seems to lack its newest entries. Accepting that as
// a loss would not let the node start.
TEST_F(RecoverTest, takes_a_damaged_table_for_no_loss) {
  make_store();
  ASSERT_TRUE(open());  // Writes the content of the log to tables.
  std::vector<std::string> tables;
  for (const auto& file : std::filesystem::directory_iterator(folder_.path("node/rows"))) {
    if (file.path().extension() == ".sst") {
      tables.push_back("node/rows/" + file.path().filename().string());
    }
  }
  ASSERT_FALSE(tables.empty());
  for (const std::string& table : tables) {
    const std::string whole = folder_.read(table);
    std::string damaged = whole;
    damaged[20] ^= 1;
    std::ofstream(folder_.path(table)) << damaged;
    EXPECT_THAT(recover(true),
                AllOf(HasSubstr("Restore a backup, or begin with an empty directory"),
                      Not(HasSubstr("is accepted"))));
    std::ofstream(folder_.path(table)) << whole;
  }
  EXPECT_THAT(recover(true), HasSubstr("Nothing is missing"));
}

// Otherwise the node would continue with less than it has acknowledged. It could form a majority
// with a node that never had those entries, and acknowledged messages would be lost.
TEST_F(RecoverTest, accepts_no_loss_that_others_count_on) {
  make_store();
  ASSERT_TRUE(node::keep_peer_disks(config_.directory, {{NodeId(2), {}}}));
  std::filesystem::remove(folder_.path("node/markers"));
  EXPECT_THAT(recover(false), HasSubstr("4 of 4 shards"));
  EXPECT_THAT(recover(true), HasSubstr("this is a node of a cluster"));
  EXPECT_THAT(recover(false), HasSubstr("4 of 4 shards")) << "nothing was changed";
}

TEST_F(RecoverTest, leaves_a_running_node_and_other_directories_alone) {
  EXPECT_THAT(recover(true), HasSubstr("there is no such directory"));
  EXPECT_FALSE(std::filesystem::exists(config_.directory));
  const auto store = open();
  EXPECT_THAT(recover(true), HasSubstr("LOCK"));
}

}  // namespace
}  // namespace godwit::cli
