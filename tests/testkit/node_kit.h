// A NodeKit is a node with some shards: a shard server, the commit cycle, and stores in memory
// whose power can be cut. The test runs its threads step by step. It is a single node unless its
// disk lists other members.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "broker/shard_server/members/stored_progress.h"
#include "broker/shard_server/shard_turn.h"
#include "storage/memory_marker_store.h"
#include "tests/testkit/lossy_store.h"

namespace godwit::shard_server {

inline constexpr std::uint16_t kShards = 3;
inline constexpr std::uint16_t kThreads = 2;  // Threads that are told of routes.

inline constexpr Duration kGoneAfter = std::chrono::seconds(3);  // See membership::Self::patience.
inline constexpr Duration kEdgeGoneAfter = std::chrono::seconds(12);  // Likewise `edge_patience`.

// There is an address for each storage node of the largest cluster, and for one that is too many.
inline constexpr std::size_t kAddresses = membership::kNodesMax + 1;
// Places count from 0. The first three are the seeds.
[[nodiscard]] const membership::Address& address_at(std::size_t place);
[[nodiscard]] membership::Shape shape_of(std::size_t seeds, std::uint16_t shards = kShards);

// A Disk holds the state that survives the process.
struct Disk {
  [[nodiscard]] bool is_clustered() const { return members.size() > 1 || is_cluster_of_one; }
  [[nodiscard]] membership::DiskId id() const;

  NodeId node{1};                          // This disk's place, from 1.
  std::vector<NodeId> members{NodeId(1)};  // All founders.
  bool is_cluster_of_one = false;
  std::string zone;
  // A disk with the serial 0 begins as the store of a founder from before the meta group. Any other
  // disk begins as an empty directory.
  std::uint8_t serial = 1;
  bool has_lost_writes = false;  // The next start is told so.
  bool may_be_damaged = false;   // A start that finds damage is no problem.
  // This stands for the file FORMAT. A node alone runs at this feature level.
  std::uint32_t level = membership::kNewestLevel;
  std::uint32_t known_level = membership::kNewestLevel;  // That of the next process.
  storage::LossyStore store;
  storage::MemoryMarkerStore markers;
  // Index of the first unreadable row among those that the state is read from; empty means none.
  std::optional<std::size_t> unreadable_row;
  bool is_edge = false;  // Each process is an edge node, and begins with an empty store.
  std::uint16_t shards = kShards;
  Duration recopy_after = std::chrono::minutes(10);  // See membership::Self::recopy_patience.
  Duration wall_ahead{};  // The wall clock of the machine is wrong by this much.
  bool may_found = true;  // See membership::Self::may_found.
};
inline constexpr std::string_view kUnreadable = "the disk cannot read";

// A FaultyStore is the process's view of the store, with injected errors.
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

// Returns options with short logs, so that replicas that lag need snapshots.
[[nodiscard]] replica::DriverOptions test_driver_options();

// Most seeds of a simulator have the delays of a real node. A third have limits so small that their
// messages have payloads of several pieces and go in slices. Every second has two or three workers.
[[nodiscard]] ServerLimits limits_of_seed(std::uint64_t seed);
// A fifth of the seeds play at an older level.
[[nodiscard]] constexpr std::uint32_t level_of_seed(std::uint64_t seed) {
  return seed % 5 != 0 ? membership::kNewestLevel
                       : membership::kFirstLevel +
                             static_cast<std::uint32_t>(seed / 30 % (membership::kNewestLevel - 1));
}
// Returns a record of a shard's state with its payload in it.
[[nodiscard]] std::string whole(const ShardServer& server, ByteView record);

class NodeKit final : public Clock, public Random, private TurnOutput {
 public:
  // Starts the `life`-th process on this disk at the time `now`.
  NodeKit(Disk& disk, std::uint8_t life, Instant now, const ServerLimits& limits = {},
          std::uint16_t thread_count = kThreads,
          const replica::DriverOptions& options = test_driver_options());

  // Runs a turn of the shard thread, after which its answers can be taken.
  void turn();
  // Runs a turn of the shard server before any front exists. The shard server keeps its answers.
  void turn_alone();
  // Runs a commit cycle on the gathered work; the shard thread gets the result in its next turn.
  void cycle();
  [[nodiscard]] std::size_t syncs() const { return syncs_; }
  // Runs a cycle up to the rows of its creation, without their markers. The process must end then.
  void cycle_without_markers(Disk& disk);
  // Returns the change of the record and the replicas that the next cycle writes, or null.
  [[nodiscard]] const replica::Creation* creation() const;
  // Passes the finished commits to the shard server, as happens at the start of a turn.
  void take_finished();
  // These return whether a commit cycle, or a turn, has work to do.
  [[nodiscard]] bool gathers() const { return !gathered_.empty(); }
  [[nodiscard]] bool has_news() const { return !finished_.empty() || server_->has_work(); }
  void pass(Duration time) { now_ += time; }
  // Sets the time, for callers that have their own clock.
  void be_at(Instant now) { now_ = now; }
  // From now on the clock moves by `time` whenever a shard queues a message or takes one out.
  void slow_down(Duration time) { message_time_ = time; }
  // Returns how far the clock has moved in this way since the last call.
  [[nodiscard]] Duration take_time_spent();
  // Runs turns and commit cycles until every shard has attached this process.
  void settle();
  // Runs one turn and one commit cycle, and returns the answers.
  std::vector<Answers::One> round();
  // Call it between the turns of a node that stops and has no clients, until it returns true.
  [[nodiscard]] bool may_end();

  [[nodiscard]] ShardServer& server() { return *server_; }
  [[nodiscard]] std::vector<Answers::One> answers();
  [[nodiscard]] ToPeers take_to_peers() { return std::exchange(to_peers_, {}); }
  [[nodiscard]] routing::ProcessRoutes& routes() { return turn_->routes(); }
  [[nodiscard]] Instant late_from() const { return turn_->late_from(); }
  [[nodiscard]] const std::string& problem() const { return problem_; }
  // Returns why a node of a cluster has refused to start with its disk.
  [[nodiscard]] const std::optional<Misfit>& misfit() const { return misfit_; }
  // Returns the replicas that commit cycles have created since the last call.
  [[nodiscard]] std::vector<replica::NewReplica> take_created() {
    return std::exchange(created_, {});
  }
  [[nodiscard]] const StoredProgress& at_start() const { return at_start_; }
  [[nodiscard]] const MetricSheet& metrics() const { return sheet_; }
  [[nodiscard]] Instant now() const override;
  [[nodiscard]] std::uint64_t next_u64() override { return random_(); }

 private:
  void start(Disk& disk, std::uint8_t life, const ServerLimits& limits, std::uint16_t thread_count,
             const replica::DriverOptions& options);
  // Returns the shards, which it creates on a disk that begins as a founder's.
  [[nodiscard]] std::vector<FoundReplica> find_shards(Disk& disk, replica::CommitCycle& cycle);
  [[nodiscard]] std::optional<FoundMember> find_member(Disk& disk);
  // Gives the jobs of a turn to any workers in any order, and checks that each keeps to its shard.
  void interleave_workers();

  // These functions implement TurnOutput.
  void write(std::vector<replica::CommitWork> work) override;
  void read(std::vector<RowRead> reads) override;
  void send(ToPeers to_peers) override;
  void answer(ThreadIndex front, std::vector<Answer>& answers) override;

  FaultyStore store_;
  std::uint32_t& disk_level_;
  std::mt19937_64 random_;
  std::minstd_rand schedule_;
  Instant now_;
  MetricSheet sheet_;
  raft::Probe probe_{sheet_};
  std::unique_ptr<replica::CommitCycle> commit_cycle_;
  std::size_t syncs_ = 0;
  std::unique_ptr<ShardServer> server_;
  std::unique_ptr<ShardTurn> turn_;
  std::vector<Answers::One> answers_;
  ToPeers to_peers_;
  Duration message_time_{};
  mutable Duration time_spent_{};
  mutable std::array<std::int64_t, kShards> queued_{};  // Queue counts at the last reading.
  std::vector<replica::CommitWork> gathered_;
  std::vector<Finished> finished_;
  std::vector<replica::NewReplica> created_;
  std::optional<Misfit> misfit_;
  StoredProgress at_start_;
  bool says_farewell_ = false;
  std::string problem_;  // The error of the start, if any.
};

[[nodiscard]] std::string make_record(std::string_view topic, std::string_view payload,
                                      mqtt::Qos qos,
                                      std::optional<std::chrono::milliseconds> lifetime = {});
[[nodiscard]] std::string payload_of(std::string_view record);

// Gives the shard server one publish, as a front does.
inline void mail_publish(ShardServer& server, Publish publish) {
  records::ShardMail mail;
  mail.publishes.push_back(std::move(publish));
  server.take(mail);
}

}  // namespace godwit::shard_server
