// These tests pass what one transport sends to another one, as from a member or from a guest.
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "broker/shard_server/transport/peer_transport.h"
#include "cluster/peer/ports/settings.h"

namespace godwit::transport {
namespace {

class GuestsTest : public testing::Test, PeerEventReceiver, peer::Sender, Clock, LogSink {
 protected:
  static constexpr NodeId kMember{2};
  static constexpr peer::Id kProcess{std::byte{7}};
  static inline const TransportSettings kSettings{.shard_count = 2, .seeds = {"a:1", "b:1", "c:1"}};

  GuestsTest() { there_.open(*this); }

  bool run_for(NodeId /*to*/, std::function<void()> task) override {
    task();
    return true;
  }

  // The other node sends something of every kind.
  void send_everything() {
    static_cast<peer::Receiver&>(there_).peer_up({.node = NodeId(1)}, peer::kMembershipVersion);
    shard_server::ToPeers said;
    said.reports.push_back({NodeId(1), report_});
    said.frames[NodeId(1)].messages.push_back({raft::GroupId(1), raft::ReplicaId(2),
                                               raft::ReplicaId(1), raft::Term(9),
                                               raft::Heartbeat{}});
    said.peer_batches.push_back({NodeId(1), {.number = 1}});
    there_.send(std::move(said));
    ASSERT_TRUE(there_.send_progress(NodeId(1), {}));
    ASSERT_TRUE(there_.announce_delay(true));
    peer::Frames chunk;
    chunk.add({.kind = 1}, as_bytes("a chunk"));
    sent_.emplace_back(peer::StreamKind::kSnapshot, std::move(chunk).take());
  }
  void receive_as(NodeId from) {
    events_.clear();
    for (const auto& [stream, frames] : sent_) {
      peer::Received received;
      received.from = from;
      received.process = kProcess;
      received.address = "b:1";
      received.stream = stream;
      received.bytes = peer::encode_batch_head(peer::BatchNumber(1));
      append(received.bytes, frames);
      received.frames = peer::decode_batch(received.bytes).value().frames;
      EXPECT_TRUE(static_cast<peer::Receiver&>(here_).receive(received));
    }
  }
  template <class Event>
  [[nodiscard]] std::ptrdiff_t count() const {
    return std::ranges::count_if(
        events_, [](const PeerEvent& event) { return std::holds_alternative<Event>(event); });
  }

  membership::Report report_{.number = 1,
                             .disk = {std::byte{2}},
                             .replicas = std::vector(3, membership::Condition::kMissing),
                             .spare = raft::ReplicaId(5)};
  std::vector<std::pair<peer::StreamKind, Bytes>> sent_;
  std::vector<PeerEvent> events_;
  MetricSheet metrics_here_;
  MetricSheet metrics_there_;
  PeerTransport here_{{*this, *this, metrics_here_, *this}, kSettings};
  PeerTransport there_{{*this, *this, metrics_there_, *this}, kSettings};

 private:
  void TearDown() override { there_.close(); }
  [[nodiscard]] bool has_room() const override { return true; }
  void hear(std::vector<PeerEvent> events) override {
    for (PeerEvent& event : events) {
      events_.push_back(std::move(event));
    }
  }
  [[nodiscard]] bool send(NodeId /*to*/, peer::StreamKind stream, peer::SendToken /*token*/,
                          peer::Frames& frames) override {
    sent_.emplace_back(stream, std::move(frames).take());
    return true;
  }
  [[nodiscard]] Instant now() const override { return {}; }
  void write(LogLevel /*level*/, std::string_view /*line*/, std::string_view /*event*/,
             bool /*rate_limited*/) override {}
  [[nodiscard]] LogLevel level() const override { return LogLevel::kOff; }
};

TEST_F(GuestsTest, everything_of_a_member_is_passed_on) {
  send_everything();
  receive_as(kMember);
  EXPECT_EQ(count<ReportFrom>(), 1);
  EXPECT_EQ(count<FrameFrom>(), 1);
  EXPECT_EQ(count<BatchFrom>(), 1);
  EXPECT_EQ(count<ProgressFrom>(), 1);
  EXPECT_EQ(count<Delayed>(), 1);
  EXPECT_EQ(count<ChunkFrom>(), 1);
}

// P-13: a node with a replaced disk takes itself for a member. Its votes and entries must not reach
// a group.
TEST_F(GuestsTest, nothing_of_a_guest_is_passed_on_but_its_reports) {
  send_everything();
  receive_as(peer::kFirstGuest);
  ASSERT_EQ(events_.size(), 1U);
  const auto& heard = std::get<ReportFrom>(events_.front());
  EXPECT_EQ(heard.address, "b:1");
  EXPECT_EQ(heard.process, kProcess);
  EXPECT_EQ(heard.report, report_);
}

TEST_F(GuestsTest, nothing_of_an_edge_node_reaches_a_replica) {
  report_.is_edge = true;
  report_.replicas.clear();
  send_everything();
  receive_as(kFirstEdgeNode);
  EXPECT_EQ(count<ReportFrom>(), 1);
  EXPECT_EQ(count<BatchFrom>(), 1);
  EXPECT_EQ(count<FrameFrom>() + count<ProgressFrom>() + count<ChunkFrom>(), 0);
  std::int64_t refused = 0;
  for (const MetricSheet::Row& row : metrics_here_.rows()) {
    refused += row.name.name == "godwit_cluster_edge_sends_refused_total" ? row.metric.read() : 0;
  }
  EXPECT_EQ(refused, 3);
}

TEST_F(GuestsTest, an_edge_node_cannot_report_as_a_storage_node) {
  send_everything();
  receive_as(kFirstEdgeNode);
  EXPECT_EQ(count<ReportFrom>(), 0);
}

TEST_F(GuestsTest, calls_go_to_edge_nodes_and_come_from_them) {
  std::string asked;
  here_.calls().set_handler(
      [&](const std::string& question, const auto& /*reply*/) { asked = question; });
  static_cast<peer::Receiver&>(there_).peer_up({.node = kFirstEdgeNode},
                                               peer::kSharedMessageVersion);
  there_.calls().call(kFirstEdgeNode, "clients", [](const auto& /*answer*/) {});
  receive_as(kFirstEdgeNode);
  EXPECT_EQ(asked, "clients");
}

TEST_F(GuestsTest, a_report_of_another_shape_is_dropped_whoever_sends_it) {
  report_.replicas.pop_back();
  there_.send({.reports = {{NodeId(1), report_}}});
  for (const NodeId from : {kMember, peer::kFirstGuest}) {
    receive_as(from);
    ASSERT_EQ(events_.size(), 1U);
    EXPECT_EQ(std::get<Unreachable>(events_.front()).node, from);
  }
}

TEST_F(GuestsTest, a_guest_gets_no_delay_notes) {
  static_cast<peer::Receiver&>(there_).peer_up({.node = peer::kFirstGuest},
                                               peer::kMembershipVersion);
  EXPECT_FALSE(there_.announce_delay(true));
}

TEST_F(GuestsTest, a_failed_dial_and_the_end_of_streams_are_told_by_address) {
  peer::Receiver& receiver = here_;
  receiver.dial_failed("b:1", peer::Refusal::kWrongVersion);
  EXPECT_EQ(std::get<Parted>(events_.back()).address, "b:1");
  EXPECT_EQ(std::get<Parted>(events_.back()).refusal, peer::Refusal::kWrongVersion);
  receiver.peer_down({.node = peer::kFirstGuest, .address = "c:1"});
  EXPECT_EQ(std::get<Parted>(events_.back()).address, "c:1");
  EXPECT_EQ(std::get<Parted>(events_.back()).refusal, std::nullopt);
}

}  // namespace
}  // namespace godwit::transport
