#include "broker/node/store/commit_thread.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "storage/memory_marker_store.h"
#include "tests/testkit/lossy_store.h"

namespace godwit::node {
namespace {

using replica::CommitWork;
using replica::WriteNumber;
using storage::Sync;
using ::testing::ElementsAre;

constexpr raft::GroupId kGroup{1};
constexpr raft::ReplicaId kReplica{1};

// Records the actions of the threads in order. A test waits for them instead of sleeping.
class Events {
 public:
  void add(std::string event) {
    const std::lock_guard lock(mutex_);
    all_.push_back(std::move(event));
    changed_.notify_all();
  }
  void wait_for(const std::string& event) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return std::ranges::find(all_, event) != all_.end(); });
  }
  [[nodiscard]] std::vector<std::string> all() {
    const std::lock_guard lock(mutex_);
    return all_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<std::string> all_;
};

// A test can make the writes of this store wait.
class SlowStore final : public storage::Store {
 public:
  explicit SlowStore(Events& events) : events_(events) {}

  void hold() { gate_.lock(); }
  void go_on() { gate_.unlock(); }

  void write(const storage::Batch& batch, Sync sync) override {
    events_.add(sync == Sync::kYes ? "synced write" : "write");
    const std::lock_guard lock(gate_);
    store_.write(batch, sync);
  }
  [[nodiscard]] Result<std::optional<Bytes>, storage::StorageError> get(
      storage::Table table, ByteView key) const override {
    return store_.get(table, key);
  }
  [[nodiscard]] std::unique_ptr<storage::Cursor> scan(storage::Table table,
                                                      storage::KeyRange range) const override {
    return store_.scan(table, std::move(range));
  }
  [[nodiscard]] std::unique_ptr<storage::Reader> snapshot() const override {
    return store_.snapshot();
  }

 private:
  Events& events_;
  std::mutex gate_;
  storage::LossyStore store_;
};

CommitWork entry(std::uint64_t number) {
  replica::GroupWrite write{.group = kGroup, .replica = kReplica, .persist = {}};
  write.persist.entries.push_back({raft::Term(1), raft::LogIndex(number)});
  return {.number = WriteNumber(number), .writes = {std::move(write)}};
}

class CommitThreadTest : public ::testing::Test, public CommitReceiver, public EndKeeper {
 protected:
  CommitThreadTest() {
    const auto members = raft::Configuration::make({.voters = {{kReplica, NodeId(1)}}}).value();
    cycle_.create(kGroup, kReplica, members);
  }

  void post(std::vector<CommitWork> work) { thread_.post(std::move(work)); }
  // Returns a write of the group's state, which nothing has to wait for.
  [[nodiscard]] CommitWork state() const {
    return {.states = {{.group = kGroup, .applied = {}, .rows = &rows_}}};
  }

  void finished(std::vector<shard_server::Finished> finished) override {
    for (const shard_server::Finished& one : finished) {
      events_.add("told " + std::to_string(one.number.value()));
    }
  }
  void keep_synced_end() override { events_.add("end"); }
  void sync_and_keep_end() override { events_.add("last end"); }

  // Time stands still.
  class StoppedClock final : public Clock {
   public:
    [[nodiscard]] Instant now() const override { return Instant(std::chrono::hours(1)); }
  };

  Events events_;
  SlowStore store_{events_};
  storage::MemoryMarkerStore markers_;
  replica::CommitCycle cycle_{store_, markers_};
  storage::Batch rows_;
  StoppedClock clock_;
  CommitThread thread_{{cycle_, *this, *this, clock_}};
};

TEST_F(CommitThreadTest, writes_what_gathers_during_a_write_with_one_sync) {
  thread_.start();
  store_.hold();
  post({entry(1)});
  post({entry(2), entry(3)});
  post({entry(4)});
  store_.go_on();
  thread_.stop();
  const std::vector<std::string> events = events_.all();
  // The first sync creates the replica. Work that came before the disk was held adds one more.
  EXPECT_LE(std::ranges::count(events, "synced write"), 3);
  std::vector<std::string> told;
  std::ranges::copy_if(events, std::back_inserter(told),
                       [](const std::string& event) { return event.starts_with("told"); });
  EXPECT_THAT(told, ElementsAre("told 1", "told 2", "told 3", "told 4"));
}

TEST_F(CommitThreadTest, finishes_before_it_stops_what_was_posted_before_it_started) {
  post({entry(1)});
  post({entry(2)});
  thread_.start();
  thread_.stop();
  thread_.stop();
  EXPECT_THAT(events_.all(),
              ElementsAre("synced write", "synced write", "told 1", "told 2", "end", "last end"));
}

TEST_F(CommitThreadTest, keeps_the_synced_end_seldom_but_before_it_is_out_of_reach) {
  thread_.start();
  post({entry(1)});
  events_.wait_for("end");
  post({entry(2)});
  events_.wait_for("told 2");
  post({state()});
  events_.wait_for("told 0");
  post({state()});
  thread_.stop();
  EXPECT_THAT(events_.all(),
              ElementsAre("synced write", "synced write", "told 1", "end", "synced write", "told 2",
                          "end", "write", "told 0", "write", "told 0", "last end"));
}

TEST_F(CommitThreadTest, counts_what_it_does) {
  post({entry(1), entry(2)});
  thread_.start();
  thread_.stop();
  const auto& rows = thread_.metrics().rows();
  const auto entries = std::ranges::find_if(rows, [](const MetricSheet::Row& row) {
    return row.name.name == "godwit_commit_entries_total";
  });
  ASSERT_NE(entries, rows.end());
  EXPECT_EQ(entries->metric.read(), 2);
}

TEST_F(CommitThreadTest, that_never_started_ends) { post({}); }

}  // namespace
}  // namespace godwit::node
