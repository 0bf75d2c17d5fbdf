// Node 1 is started again and again, and node 2 watches it.
#include "broker/node/shards/old_copy_watch.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <set>

#include "tests/unit/node/store_kit.h"

namespace godwit::node {
namespace {

class OldCopyWatchTest : public testing::Test {
 protected:
  // Represents one process of a node.
  struct Process {
    Process(NodeId its_node, const peer::Id& its_id, const std::string& directory,
            std::uint64_t entries, std::uint64_t version = 0)
        : node(its_node), id(its_id), watch({directory, id, entries, version}, Log(lines)) {
      watch.expect({{NodeId(1), "a:1"}, {NodeId(2), "b:1"}, {NodeId(3), "c:1"}});
    }
    NodeId node;
    peer::Id id;
    testkit::Lines lines;
    OldCopyWatch watch;
  };

  OldCopyWatchTest() { start_witness(); }

  void start_witness() {
    witness_.emplace(NodeId(2), peer::Id{std::byte{++starts_}}, witness_folder_.path(""), 0);
  }
  // Node 1 starts with `entries`, reports `committed`, and receives the reply.
  void run(std::uint64_t entries, std::uint64_t committed, std::uint64_t version = 0) {
    node_.emplace(NodeId(1), peer::Id{std::byte{++starts_}}, folder_.path(""), entries, version);
    node_->watch.meet(NodeId(2), peer::kProgressVersion);
    witness_->watch.meet(NodeId(1), peer::kProgressVersion);
    tell(*witness_, *node_, 0);  // The witness still reports on the previous process.
    tell(*node_, *witness_, committed, version);
    tell(*witness_, *node_, 0);
  }
  static int tell(Process& from, Process& to, std::uint64_t committed, std::uint64_t version = 0) {
    int notes = 0;
    const auto send = [&](NodeId /*to*/, const transport::ProgressNote& note) {
      to.watch.hear({from.node, from.id, transport::decode_progress_note(encode(note)).value()});
      ++notes;
      return true;
    };
    from.watch.tell(committed, send, version);
    return notes;
  }

  testkit::TemporaryFolder folder_;
  testkit::TemporaryFolder witness_folder_;
  std::uint8_t starts_ = 0;
  std::optional<Process> node_;
  std::optional<Process> witness_;
};

TEST_F(OldCopyWatchTest, says_nothing_of_a_node_that_comes_back_with_all_it_had_committed) {
  run(0, 100);
  run(100, 40);  // After a crash the node does not know yet how much is committed.
  run(130, 120);
  run(120, 120);  // A leader has replaced entries that were not committed.
  tell(*node_, *witness_, 500);
  EXPECT_FALSE(node_->watch.is_old_copy());
  EXPECT_EQ(node_->lines.text() + witness_->lines.text(), "");
}

TEST_F(OldCopyWatchTest, says_on_both_nodes_and_once_that_entries_are_missing) {
  run(0, 100);
  run(100, 40);
  run(99, 500);  // The node has caught up from a third node before the witness learns of it.
  tell(*node_, *witness_, 501);
  tell(*witness_, *node_, 1);
  EXPECT_TRUE(node_->watch.is_old_copy());
  EXPECT_FALSE(witness_->watch.is_old_copy());
  EXPECT_THAT(node_->lines.text(),
              testing::StartsWith(
                  "event=store_is_old_copy noticed_by=b:1 entries_had=100 entries_found=99 "));
  EXPECT_THAT(witness_->lines.text(),
              testing::StartsWith(
                  "event=peer_store_is_old_copy address=a:1 entries_had=100 entries_found=99 "));
  EXPECT_EQ(std::ranges::count(node_->lines.text() + witness_->lines.text(), '\n'), 2);
}

TEST_F(OldCopyWatchTest, does_not_blame_the_next_process_for_the_same_restore) {
  run(0, 100);
  run(50, 60);
  run(60, 60);
  EXPECT_FALSE(node_->watch.is_old_copy());
}

TEST_F(OldCopyWatchTest, remembers_across_a_restart_of_the_witness) {
  run(0, 100);
  witness_->watch.keep();
  start_witness();
  start_witness();
  run(50, 50);
  EXPECT_TRUE(node_->watch.is_old_copy());
}

TEST_F(OldCopyWatchTest, ignores_a_damaged_file_and_replaces_it) {
  run(0, 100);
  witness_->watch.keep();
  std::ofstream(witness_folder_.path("progress"), std::ios::app) << "rubbish";
  start_witness();
  run(50, 50);
  EXPECT_FALSE(node_->watch.is_old_copy());
  witness_->watch.keep();
  start_witness();
  run(49, 49);
  EXPECT_TRUE(node_->watch.is_old_copy());
}

TEST_F(OldCopyWatchTest, sends_only_what_has_changed_and_nothing_to_an_earlier_version) {
  run(0, 100);
  EXPECT_EQ(tell(*node_, *witness_, 100), 0);
  node_->watch.meet(NodeId(2), peer::kProgressVersion);
  EXPECT_EQ(tell(*node_, *witness_, 100), 1);
  node_->watch.meet(NodeId(2), peer::kProgressVersion - 1);
  EXPECT_EQ(tell(*node_, *witness_, 101), 0);
}

TEST_F(OldCopyWatchTest, neither_hears_nor_tells_a_node_that_is_no_member_any_more) {
  run(0, 100);
  witness_->watch.expect({{NodeId(4), "a:1"}, {NodeId(2), "b:1"}});
  EXPECT_EQ(tell(*witness_, *node_, 7), 0);
  run(50, 50);
  EXPECT_FALSE(node_->watch.is_old_copy());
  EXPECT_EQ(witness_->lines.text(), "");
}

TEST_F(OldCopyWatchTest, keeps_a_readable_file_when_it_forgets_a_node) {
  witness_->watch.hear({NodeId(3), {}, {.committed = 7}});
  run(0, 100);
  witness_->watch.keep();
  const std::size_t before = witness_folder_.read("progress").size();
  witness_->watch.expect({{NodeId(1), "a:1"}, {NodeId(2), "b:1"}});
  witness_->watch.keep();
  EXPECT_LT(witness_folder_.read("progress").size(), before);
  start_witness();
  run(50, 50);
  EXPECT_TRUE(node_->watch.is_old_copy());
}

TEST_F(OldCopyWatchTest, says_once_that_leaders_have_cast_the_node_out) {
  witness_->watch.was_cast_out();
  witness_->watch.was_cast_out();
  EXPECT_TRUE(witness_->watch.is_old_copy());
  EXPECT_THAT(witness_->lines.text(), testing::StartsWith("event=node_cast_out "));
  EXPECT_EQ(std::ranges::count(witness_->lines.text(), '\n'), 1);
}

TEST_F(OldCopyWatchTest, takes_no_dropped_replica_for_a_loss) {
  run(0, 900);
  tell(*node_, *witness_, 600, 7);
  run(600, 650, 7);
  run(300, 300, 8);  // The node was killed before it could tell of this drop.
  witness_->watch.keep();
  EXPECT_EQ(witness_->lines.text(), "");
  start_witness();
  run(300, 300, 8);
  EXPECT_EQ(node_->lines.text() + witness_->lines.text(), "");
}

TEST_F(OldCopyWatchTest, notices_a_copy_from_before_a_drop_although_it_has_more_entries) {
  run(0, 900, 7);
  tell(*node_, *witness_, 0, 8);
  witness_->watch.keep();
  start_witness();
  run(900, 900, 7);
  EXPECT_TRUE(node_->watch.is_old_copy());
}

TEST_F(OldCopyWatchTest, notices_a_copy_from_after_a_drop) {
  run(0, 900, 7);
  tell(*node_, *witness_, 400, 8);
  run(399, 399, 8);
  EXPECT_TRUE(node_->watch.is_old_copy());
}

TEST_F(OldCopyWatchTest, tells_the_nodes_of_a_large_cluster_in_turn) {
  std::map<NodeId, std::string> members;
  for (std::uint64_t id = 1; id <= 3 * OldCopyWatch::kNotesMax; ++id) {
    members[NodeId(id)] = "a:1";
    witness_->watch.expect(members);
    witness_->watch.meet(NodeId(id), peer::kProgressVersion);
  }
  std::set<NodeId> told;
  for (std::uint64_t call = 1; call <= 3; ++call) {
    witness_->watch.tell(call, [&](NodeId to, const transport::ProgressNote& /*note*/) {
      told.insert(to);
      return true;
    });
    EXPECT_EQ(told.size(), call * OldCopyWatch::kNotesMax);
  }
}

}  // namespace
}  // namespace godwit::node
