// These tests connect two peer transports by real streams.
#include "broker/shard_server/transport/peer_transport.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>

#include "broker/records/message_record.h"
#include "broker/shard_server/peers/incoming_snapshots.h"
#include "cluster/peer/peers.h"
#include "cluster/replica/disk/rows.h"
#include "storage/memory_store.h"

namespace godwit::transport {
namespace {

constexpr auto kPatience = std::chrono::seconds(30);
constexpr std::uint16_t kShards = 64;
constexpr raft::GroupId kGroup{7};
constexpr raft::ReplicaId kReplica{2};
constexpr raft::LogPosition kLast{raft::Term(3), raft::LogIndex(40)};

raft::SnapshotMeta meta() {
  return {kLast, raft::Configuration::make({.voters = {{raft::ReplicaId(1), NodeId(1)}}}).value()};
}

peer::Settings settings_of(std::uint8_t number) {
  peer::Settings settings;
  settings.self = {.cluster = {std::byte{1}},
                   .node = NodeId(number),
                   .disk = {std::byte{number}},
                   .process = {std::byte{number}},
                   .address = "localhost:0"};
  settings.threads = 2;
  settings.redial_first = std::chrono::milliseconds(20);
  settings.redial_longest = std::chrono::milliseconds(100);
  return settings;
}

// This is the real clock plus the time that a test skips.
class MovedClock final : public Clock {
 public:
  [[nodiscard]] Instant now() const override {
    return Instant(std::chrono::steady_clock::now().time_since_epoch() + moved_.load());
  }
  void move(Duration by) { moved_ = by; }

 private:
  std::atomic<Duration> moved_{Duration::zero()};
};

// This node has no shard server. The test sends and receives in its place.
class Node final : PeerEventReceiver, Clock, Random, LogSink {
 public:
  explicit Node(std::uint8_t number)
      : id_(number),
        transport_({*this, transport_clock_, transport_metrics_, *this},
                   {.shard_count = kShards, .encodes_on_peer_threads = number > 1}) {
    auto started =
        peer::Peers::start(settings_of(number), {transport_, *this, *this, *this, peer_metrics_});
    if (!started) {
      ADD_FAILURE() << started.error().text;
    }
    peers_ = *std::move(started);
    transport_.open(*peers_);
  }
  ~Node() override {
    peers_->stop();
    transport_.close();
  }

  [[nodiscard]] NodeId id() const { return id_; }
  [[nodiscard]] const std::string& address() const { return peers_->address(); }
  void connect(const Node& other) {
    peers_->connect({.self = id_, .all = {{other.address(), other.id(), std::nullopt}}});
  }
  void connect(const Node& first, const Node& second) {
    peers_->connect({.self = id_,
                     .all = {{first.address(), first.id(), std::nullopt},
                             {second.address(), second.id(), std::nullopt}}});
  }
  [[nodiscard]] PeerTransport& post() { return transport_; }
  void stop_reading() { has_room_ = false; }
  void let_pass(Duration time) { transport_clock_.move(time); }

  // Returns the next peer event of this kind and skips the others before it.
  template <class One>
  One wait_for() {
    std::unique_lock lock(mutex_);
    std::optional<One> found;
    const auto look = [&] {
      while (!found && !heard_.empty()) {
        if (auto* one = std::get_if<One>(&heard_.front())) {
          found = std::move(*one);
        }
        heard_.pop_front();
      }
      return found.has_value();
    };
    if (!changed_.wait_for(lock, kPatience, look)) {
      ADD_FAILURE() << "node " << id_.value() << " waits in vain";
      return {};
    }
    return *std::move(found);
  }
  // Waits until this node can send to `other`.
  void wait_for_way_to(Node& other) {
    for (;;) {
      shard_server::ToPeers attach_request;
      attach_request.peer_batches.push_back({other.id(), {.number = 99}});
      transport_.send(std::move(attach_request));
      std::unique_lock lock(other.mutex_);
      if (other.changed_.wait_for(lock, std::chrono::milliseconds(20), [&] {
            return std::ranges::any_of(other.heard_, [](const PeerEvent& event) {
              return std::holds_alternative<BatchFrom>(event);
            });
          })) {
        return;
      }
    }
  }
  void forget() {
    const std::lock_guard lock(mutex_);
    heard_.clear();
  }

 private:
  [[nodiscard]] bool has_room() const override { return has_room_; }
  void hear(std::vector<PeerEvent> event) override {
    const std::lock_guard lock(mutex_);
    for (PeerEvent& one : event) {
      heard_.push_back(std::move(one));
    }
    changed_.notify_all();
  }
  [[nodiscard]] Instant now() const override {
    return Instant(std::chrono::steady_clock::now().time_since_epoch());
  }
  [[nodiscard]] std::uint64_t next_u64() override { return 0; }
  void write(LogLevel /*level*/, std::string_view /*line*/, std::string_view /*event*/,
             bool /*rate_limited*/) override {}
  [[nodiscard]] LogLevel level() const override { return LogLevel::kOff; }

  const NodeId id_;
  MetricSheet peer_metrics_;
  MetricSheet transport_metrics_;
  MovedClock transport_clock_;
  std::atomic<bool> has_room_ = true;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<PeerEvent> heard_;  // Guarded by mutex_.
  PeerTransport transport_;
  std::unique_ptr<peer::Peers> peers_;
};

class PeerTransportTest : public testing::Test {
 protected:
  PeerTransportTest() {
    one_.connect(other_);
    other_.connect(one_);
    one_.wait_for_way_to(other_);
    other_.wait_for_way_to(one_);
    one_.forget();
    other_.forget();
  }

  static std::string message(std::size_t size) {
    const Bytes payload(size, std::byte{'x'});
    Bytes record;
    records::append_record(record,
                           {.topic = mqtt::TopicName::from_checked("a"), .payload = payload});
    return std::string(as_text(record));
  }

  Node one_{1};
  Node other_{2};
};

TEST_F(PeerTransportTest, brings_peer_batches_in_order_however_long_they_are) {
  shard_server::ToPeers said;
  for (const std::size_t size : {std::size_t{5}, std::size_t{5'000'000}, std::size_t{6}}) {
    records::PeerBatch peer_batch{.number = size};
    peer_batch.batches.push_back({ShardId(3), {{}, records::LaneSequence(1), message(size)}});
    said.peer_batches.push_back({other_.id(), std::move(peer_batch)});
  }
  one_.post().send(std::move(said));
  for (const std::size_t size : {5U, 5'000'000U, 6U}) {
    const auto heard = other_.wait_for<BatchFrom>();
    EXPECT_EQ(heard.node, one_.id());
    ASSERT_EQ(heard.peer_batch.number, size);
    EXPECT_EQ(heard.peer_batch.batches.at(0).batch.messages, message(size));
  }
}

TEST_F(PeerTransportTest, joins_the_long_peer_batches_of_two_nodes_on_two_threads) {
  constexpr std::uint64_t kEach = 4;
  Node third(3);
  one_.connect(other_, third);
  third.connect(one_);
  one_.wait_for<Met>();
  third.wait_for_way_to(one_);
  const auto text_of = [](NodeId node) { return message(1'500'000 + node.value()); };
  for (std::uint64_t number = 1; number <= kEach; ++number) {
    for (Node* sender : {&other_, &third}) {
      records::PeerBatch peer_batch{.number = number};
      peer_batch.batches.push_back(
          {ShardId(3), {{}, records::LaneSequence(1), text_of(sender->id())}});
      shard_server::ToPeers said;
      said.peer_batches.push_back({one_.id(), std::move(peer_batch)});
      sender->post().send(std::move(said));
    }
  }
  std::map<NodeId, std::uint64_t> last;
  while (last[other_.id()] < kEach || last[third.id()] < kEach) {
    const auto heard = one_.wait_for<BatchFrom>();
    if (heard.peer_batch.number != 99) {  // wait_for_way_to sends that number.
      ASSERT_EQ(heard.peer_batch.number, ++last[heard.node]);
      EXPECT_TRUE(heard.peer_batch.batches.at(0).batch.messages == text_of(heard.node));
    }
  }
}

// Messages that do not fit into one batch are sent in several.
TEST_F(PeerTransportTest, brings_messages_of_groups) {
  constexpr std::uint32_t kGroups = 5;
  shard_server::ToPeers said;
  for (std::uint32_t group = 1; group <= kGroups; ++group) {
    const raft::Entry entry{kLast.term, kLast.index, raft::EntryKind::kCommand,
                            std::make_shared<const Bytes>(300'000)};
    said.frames[other_.id()].messages.push_back({raft::GroupId(group), raft::ReplicaId(1), kReplica,
                                                 kLast.term,
                                                 raft::AppendRequest{.entries = {entry}}});
  }
  one_.post().send(std::move(said));
  for (std::uint32_t group = 1; group <= kGroups;) {
    const auto heard = other_.wait_for<FrameFrom>();
    ASSERT_FALSE(heard.frame.messages.empty());
    for (const raft::Message& message : heard.frame.messages) {
      EXPECT_EQ(message.group, raft::GroupId(group++));
      EXPECT_EQ(std::get<raft::AppendRequest>(message.body).entries.at(0).bytes().size(), 300'000U);
    }
  }
}

TEST_F(PeerTransportTest, brings_a_progress_note_with_the_process_of_its_sender) {
  const ProgressNote note{
      .at_start = 1, .committed = 2, .old_process = {std::byte{3}}, .old_had = 4};
  ASSERT_TRUE(one_.post().send_progress(other_.id(), note));
  const auto heard = other_.wait_for<ProgressFrom>();
  EXPECT_EQ(heard.node, one_.id());
  EXPECT_EQ(heard.process, settings_of(1).self.process);
  EXPECT_EQ(heard.note, note);
}

TEST(ProgressNote, is_refused_if_it_is_too_short_or_too_long) {
  Bytes bytes = encode(ProgressNote());
  EXPECT_EQ(decode_progress_note(ByteView(bytes).first(bytes.size() - 1)), std::nullopt);
  EXPECT_EQ(decode_progress_note({}), std::nullopt);
  bytes.push_back({});
  EXPECT_EQ(decode_progress_note(bytes), std::nullopt);
}

TEST_F(PeerTransportTest, tells_who_cannot_be_reached) {
  shard_server::ToPeers said;
  said.peer_batches.push_back({NodeId(9), {.number = 1}});
  one_.post().send(std::move(said));
  EXPECT_EQ(one_.wait_for<Unreachable>().node, NodeId(9));
}

// --- states --------------------------------------------------------------------------------------

class SnapshotTransportTest : public PeerTransportTest {
 protected:
  SnapshotTransportTest() {
    storage::Batch batch;
    replica::put_state(batch, kGroup,
                       {.generation = 1, .applied = meta(), .log_first = kLast.index});
    store_.write(batch, storage::Sync::kYes);
  }
  void send_state(replica::SnapshotId id = replica::SnapshotId(5)) {
    auto state = replica::open_state(store_, kGroup).value();
    const raft::Message begins{kGroup, raft::ReplicaId(1), kReplica, kLast.term,
                               raft::InstallSnapshot{.meta = state->state.applied}};
    shard_server::ToPeers said;
    said.snapshots.push_back({id, other_.id(), kGroup, kReplica, kLast,
                              std::make_unique<replica::SnapshotSource>(
                                  id, begins, *std::move(state), &shard_server::prefix_of)});
    one_.post().send(std::move(said));
  }
  void answer(const ChunkFrom& chunk, bool complete) {
    shard_server::ToPeers said;
    said.taken.push_back({chunk.node, replica::read_chunk(chunk.chunk)->snapshot, complete});
    other_.post().send(std::move(said));
  }

  storage::MemoryStore store_;
};

TEST_F(SnapshotTransportTest, brings_the_next_chunk_when_the_last_was_taken) {
  send_state();
  const auto first = other_.wait_for<ChunkFrom>();
  ASSERT_EQ(replica::read_chunk(first.chunk)->kind, replica::ChunkKind::kBegin);
  answer(first, false);
  const auto last = other_.wait_for<ChunkFrom>();
  ASSERT_EQ(replica::read_chunk(last.chunk)->kind, replica::ChunkKind::kEnd);
  answer(last, true);
  const auto sent = one_.wait_for<SnapshotSent>();
  EXPECT_EQ(sent.group, kGroup);
  EXPECT_EQ(sent.to, kReplica);
  EXPECT_EQ(sent.sent, kLast);
}

TEST_F(SnapshotTransportTest, ends_a_snapshot_that_is_refused) {
  send_state();
  other_.post().refuse(other_.wait_for<ChunkFrom>());
  const auto ended = one_.wait_for<SnapshotSent>();
  EXPECT_EQ(ended.sent, std::nullopt);
  EXPECT_FALSE(ended.is_unreadable);
}

TEST_F(SnapshotTransportTest, says_that_a_snapshot_has_ended_at_a_damaged_row_of_the_sender) {
  storage::Batch batch;
  batch.put(storage::Table::kRetained, shard_server::prefix_of(kGroup, 1),
            as_bytes("this is no sealed value"));
  store_.write(batch, storage::Sync::kYes);
  send_state();
  answer(other_.wait_for<ChunkFrom>(), false);
  const auto ended = one_.wait_for<SnapshotSent>();
  EXPECT_EQ(ended.sent, std::nullopt);
  EXPECT_TRUE(ended.is_unreadable);
}

// The receiver's reply may be lost while the connection stays up.
TEST_F(SnapshotTransportTest, ends_a_snapshot_of_which_nobody_says_a_word) {
  send_state();
  static_cast<void>(other_.wait_for<ChunkFrom>());
  one_.let_pass(TransportSettings().chunk_deadline);
  EXPECT_EQ(one_.wait_for<SnapshotSent>().sent, std::nullopt);
}

// On a slow link the chunks of many shards wait behind each other.
TEST_F(SnapshotTransportTest, keeps_a_snapshot_that_waits_while_another_one_moves) {
  const Duration most = TransportSettings().chunk_deadline * 2 / 3;
  send_state(replica::SnapshotId(5));
  const auto moving = other_.wait_for<ChunkFrom>();
  send_state(replica::SnapshotId(6));
  const auto waiting = other_.wait_for<ChunkFrom>();
  one_.let_pass(most);
  answer(moving, false);
  const auto end_of_moving = other_.wait_for<ChunkFrom>();
  one_.let_pass(2 * most);
  answer(end_of_moving, true);
  EXPECT_EQ(one_.wait_for<SnapshotSent>().sent, kLast);
  answer(waiting, true);
  EXPECT_EQ(one_.wait_for<SnapshotSent>().sent, kLast);
}

TEST_F(SnapshotTransportTest, ends_a_snapshot_whose_chunk_could_not_be_read) {
  send_state();
  auto chunk = other_.wait_for<ChunkFrom>();
  chunk.chunk.back() ^= std::byte{1};
  other_.post().refuse(chunk);
  EXPECT_EQ(one_.wait_for<SnapshotSent>().sent, std::nullopt);
}

TEST_F(PeerTransportTest, announces_a_delay_only_if_the_node_is_late_or_entries_pile_up) {
  EXPECT_FALSE(one_.post().announce_delay(false));
  EXPECT_TRUE(one_.post().announce_delay(true));
  EXPECT_EQ(other_.wait_for<Delayed>().node, one_.id());

  other_.stop_reading();
  const raft::Entry entry{kLast.term, kLast.index, raft::EntryKind::kCommand,
                          std::make_shared<const Bytes>(300'000)};
  shard_server::ToPeers said;
  said.frames[other_.id()].messages.push_back(
      {kGroup, raft::ReplicaId(1), kReplica, kLast.term, raft::AppendRequest{.entries = {entry}}});
  one_.post().send(std::move(said));
  EXPECT_TRUE(one_.post().announce_delay(false));
}

}  // namespace
}  // namespace godwit::transport
