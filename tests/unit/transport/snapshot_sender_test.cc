// These tests check the rate of snapshots, by a clock that only the test moves.
#include "broker/shard_server/transport/snapshot_sender.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <vector>

#include "broker/shard_server/peers/incoming_snapshots.h"
#include "cluster/replica/disk/rows.h"
#include "storage/memory_store.h"

namespace godwit::transport {
namespace {

// At the rate of this sender, a byte takes a second.
class SnapshotRateTest : public testing::Test, SnapshotSender::Way, Clock {
 protected:
  using Nodes = std::vector<std::uint64_t>;
  static constexpr raft::GroupId kCopied{7};
  static constexpr Duration kWordDeadline = std::chrono::seconds(10);

  SnapshotRateTest() {
    storage::Batch batch;
    const raft::SnapshotMeta applied{{raft::Term(3), raft::LogIndex(40)},
                                     membership::first_configuration(1)};
    replica::put_state(batch, kCopied, {.applied = applied});
    store_.write(batch, storage::Sync::kYes);
    sender_.start();
  }
  // The thread calls this object, so it has to end before any destructor begins.
  void TearDown() override { sender_.stop(); }

  // The snapshot for each node has the id of that node.
  void begin(std::uint64_t node) {
    auto state = replica::open_state(store_, kCopied).value();
    const raft::SnapshotMeta meta = state->state.applied;
    const raft::Message begins{kCopied, raft::ReplicaId(1), raft::ReplicaId(node), meta.last.term,
                               raft::InstallSnapshot{.meta = meta}};
    const replica::SnapshotId id(node);
    sender_.begin({id, NodeId(node), kCopied, begins.to, meta.last,
                   std::make_unique<replica::SnapshotSource>(id, begins, *std::move(state),
                                                             &shard_server::prefix_of)});
  }
  void answer(std::uint64_t node) {
    sender_.heard(NodeId(node), replica::SnapshotId(node), ChunkWord::kNext);
  }
  // Returns the receivers of all chunks so far, once there are `count` of them.
  Nodes wait_for_chunks(std::size_t count) {
    std::unique_lock lock(mutex_);
    EXPECT_TRUE(
        changed_.wait_for(lock, std::chrono::seconds(30), [&] { return sent_.size() >= count; }));
    return sent_;
  }
  // Moves the clock to `before` the time at which the last chunk is paid for. The sender has
  // handled all earlier events before that, and has looked at its transfers afterwards.
  void pass_last_chunk_but(Duration before) {
    probe();
    set_clock(before);
    probe();
    probe();
  }
  void pass_last_chunk() {
    set_clock({});
    sender_.lost(NodeId(kProbe));  // This only wakes the thread.
  }
  [[nodiscard]] int transfers_ended() const { return transfers_ended_; }

 private:
  // A transfer to this node only shows that the sender's thread has run.
  static constexpr std::uint64_t kProbe = 99;

  void probe() {
    std::unique_lock lock(mutex_);
    const int former = probes_ended_;
    begin(kProbe);
    sender_.lost(NodeId(kProbe));
    EXPECT_TRUE(
        changed_.wait_for(lock, std::chrono::seconds(30), [&] { return probes_ended_ > former; }));
  }
  void set_clock(Duration before) {
    const std::lock_guard lock(mutex_);
    now_ = paid_at_ - before;
  }
  [[nodiscard]] bool send_chunk(NodeId to, ByteView chunk) override {
    const std::lock_guard lock(mutex_);
    sent_.push_back(to.value());
    paid_at_ = now() + std::chrono::seconds(chunk.size());
    changed_.notify_all();
    return true;
  }
  void ended(const shard_server::SnapshotToSend& snapshot, bool /*arrived*/) override {
    const std::lock_guard lock(mutex_);
    if (snapshot.to == NodeId(kProbe)) {
      ++probes_ended_;
    } else {
      ++transfers_ended_;
    }
    changed_.notify_all();
  }
  void unreadable(const storage::StorageError& error) override { ADD_FAILURE() << error.text; }
  [[nodiscard]] Instant now() const override { return now_; }

  storage::MemoryStore store_;
  std::atomic<Instant> now_{Instant(std::chrono::hours(1))};
  std::atomic<int> transfers_ended_ = 0;
  std::mutex mutex_;  // Guards the fields below, up to `sender_`.
  std::condition_variable changed_;
  Nodes sent_;
  Instant paid_at_;
  int probes_ended_ = 0;
  SnapshotSender sender_{*this, *this, {.word_deadline = kWordDeadline, .bytes_per_second = 1}};
};

// The wait for the rate is longer than the deadline for a reply, and must not count as silence.
TEST_F(SnapshotRateTest, is_shared_by_all_transfers_which_take_turns) {
  constexpr Duration kMoment = std::chrono::milliseconds(1);
  begin(2);
  EXPECT_EQ(wait_for_chunks(1), Nodes{2});
  begin(3);
  answer(2);
  pass_last_chunk_but(kMoment);
  EXPECT_EQ(wait_for_chunks(1), Nodes{2});

  pass_last_chunk();
  const Nodes first_two = wait_for_chunks(2);
  ASSERT_EQ(first_two.size(), 2U);
  answer(first_two.back());
  pass_last_chunk_but(kMoment);
  EXPECT_EQ(wait_for_chunks(2), first_two);

  pass_last_chunk();
  const Nodes first_three = wait_for_chunks(3);
  ASSERT_EQ(first_three.size(), 3U);
  EXPECT_NE(first_three[2], first_three[1]);
  EXPECT_EQ(transfers_ended(), 0);
}

}  // namespace
}  // namespace godwit::transport
