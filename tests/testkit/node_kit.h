// A node with some shards: a shard server, the commit cycle, and stores in memory whose power can
// be cut. Threads are steps that the test takes when it likes. Alone, if its disk says nothing
// else.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "broker/shard_server/shard_turn.h"
#include "storage/memory_marker_store.h"
#include "storage/memory_store.h"

namespace godwit::shard_server {

inline constexpr std::uint16_t kShards = 3;
inline constexpr std::uint16_t kThreads = 2;  // That are told of routes.

// What survives the process.
struct Disk {
  NodeId node{1};
  std::vector<NodeId> members{
      NodeId(1)};  // Nodes that have a replica of every shard, with their number.
  storage::MemoryStore store;
  storage::MemoryMarkerStore markers;
  // Of the rows that the state is read from, the first that cannot be read; nothing: all can.
  std::optional<std::size_t> unreadable_row;
};
inline constexpr std::string_view kUnreadable = "the disk cannot read";

// The store as the process sees it: with errors.
class FaultyStore final : public storage::Store {
 public:
  explicit FaultyStore(Disk& disk) : disk_(disk) {}
  [[nodiscard]] Result<std::optional<Bytes>, storage::StorageError> get(
      storage::Table table, ByteView key) const override;
  [[nodiscard]] std::unique_ptr<storage::Cursor> scan(storage::Table table,
                                                      storage::KeyRange range) const override;
  void write(const storage::Batch& batch, storage::Sync sync) override {
    disk_.store.write(batch, sync);
  }
  [[nodiscard]] std::unique_ptr<storage::Reader> snapshot() const override {
    return disk_.store.snapshot();
  }

 private:
  Disk& disk_;
};

// The logs are short, so that replicas that lag need snapshots.
[[nodiscard]] replica::DriverOptions test_driver_options();

class NodeKit final : public Clock, public Random, private TurnOutput {
 public:
  // The `life`-th process on this disk, which starts at that time.
  NodeKit(Disk& disk, std::uint8_t life, Instant now, const ServerLimits& limits = {},
          std::uint16_t thread_count = kThreads,
          const replica::DriverOptions& options = test_driver_options());

  // The shard thread's turn; then answers are there.
  void turn();
  // Runs a turn of the shard server before any front exists. The shard server keeps its answers.
  void turn_alone();
  // The commit thread takes what has gathered; the shard thread hears of it in its next turn.
  void cycle();
  // The shard server hears what the commit thread has finished, as it does at the begin of a turn.
  void take_finished();
  // A cycle, or a turn, has something to do.
  [[nodiscard]] bool gathers() const { return !gathered_.empty(); }
  [[nodiscard]] bool has_news() const { return !finished_.empty() || server_->has_work(); }
  void pass(Duration time) { now_ += time; }
  // For whoever has a clock of his own.
  void be_at(Instant now) { now_ = now; }
  // From now on the clock moves by `time` whenever a shard queues a message or takes one out.
  void slow_down(Duration time) { message_time_ = time; }
  // Returns how far it has moved since the last call.
  [[nodiscard]] Duration take_time_spent();
  // Turns and cycles until every shard has attached this process.
  void settle();
  // One of each, and the answers.
  std::vector<Answers::One> round();

  [[nodiscard]] ShardServer& server() { return *server_; }
  [[nodiscard]] std::vector<Answers::One> answers();
  [[nodiscard]] ToPeers take_to_peers() { return std::exchange(to_peers_, {}); }
  [[nodiscard]] Instant late_from() const { return turn_->late_from(); }
  [[nodiscard]] const std::string& problem() const { return problem_; }
  [[nodiscard]] const MetricSheet& metrics() const { return sheet_; }
  [[nodiscard]] Instant now() const override;
  [[nodiscard]] std::uint64_t next_u64() override { return random_(); }

 private:
  void start(Disk& disk, std::uint8_t life, const ServerLimits& limits, std::uint16_t thread_count,
             const replica::DriverOptions& options);
  // TurnOutput.
  void write(std::vector<replica::CommitWork> work) override;
  void send(ToPeers to_peers) override;
  void answer(ThreadIndex front, std::vector<Answer>& answers) override;

  FaultyStore store_;
  std::mt19937_64 random_;
  Instant now_;
  MetricSheet sheet_;
  raft::Probe probe_{sheet_};
  std::unique_ptr<replica::CommitCycle> commit_cycle_;
  std::unique_ptr<ShardServer> server_;
  std::unique_ptr<ShardTurn> turn_;
  std::vector<Answers::One> answers_;
  ToPeers to_peers_;
  Duration message_time_{};
  mutable Duration time_spent_{};
  mutable std::array<std::int64_t, kShards> queued_{};  // These are the counts at the last look.
  std::vector<replica::CommitWork> gathered_;
  std::vector<Finished> finished_;
  std::string problem_;  // Of the start.
};

[[nodiscard]] std::string make_record(std::string_view topic, std::string_view payload,
                                      mqtt::Qos qos,
                                      std::optional<std::chrono::milliseconds> lifetime = {});
[[nodiscard]] std::string payload_of(std::string_view record);

}  // namespace godwit::shard_server
