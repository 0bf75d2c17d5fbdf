// A TestNode has a real node's streams, driven by a test. It waits for events and never sleeps.
#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/peer/peers.h"

namespace godwit::peer::test {

struct Message {
  NodeId from;
  StreamKind stream;
  FrameHeader header;
  std::string body;
  friend bool operator==(const Message&, const Message&) = default;
};

// Returns the settings of node `number` of cluster 1. Every call draws another process id. Nodes
// with an even number have three threads and the others one, so that each test has both kinds.
[[nodiscard]] Settings settings_of(std::uint64_t number);

class TestNode final : Receiver, Clock, Random, LogSink {
 public:
  explicit TestNode(const Settings& settings);
  ~TestNode() override;

  [[nodiscard]] const std::string& address() const { return peers_->address(); }
  [[nodiscard]] int port() const { return peers_->port(); }
  [[nodiscard]] NodeId id() const { return id_; }
  // Returns how other nodes know this one as a member.
  [[nodiscard]] Members::One member() const { return {address(), id_, disk_}; }
  void connect(const std::vector<Members::One>& all) { connect_as({.self = id_, .all = all}); }
  void connect_as(const Members& members) { peers_->connect(members); }
  void stop() { peers_->stop(); }
  void renew(const Tls& tls) { peers_->renew(tls); }

  // The token of each send is one more than that of the last.
  SendToken send(NodeId to, StreamKind stream, std::string_view body, FrameHeader header = {});
  void take_nothing(bool stopped);

  // These functions wait for their condition, and fail the test after a long time.
  void wait_for_peer(NodeId peer);
  void wait_for_peer_gone(NodeId peer);
  void wait_for_messages(std::size_t count);
  [[nodiscard]] Outcome wait_for_outcome(SendToken token);
  void wait_for_refusal(Refusal why);
  void wait_for_failed_dial(std::int64_t count = 1);
  // Waits until the Receiver is told of a dial that has failed for this reason.
  void wait_for_dial_refused(const std::string& address, Refusal why);
  void wait_for_event(std::string_view event);  // Waits for a line of the node's log.

  [[nodiscard]] std::vector<Message> messages();
  // Returns the lines of the node's log that contain `text`.
  [[nodiscard]] std::vector<std::string> lines_with(std::string_view text);
  [[nodiscard]] std::int64_t metric(std::string_view name, std::string_view label_value = {}) const;
  // Returns the process ids under which a peer has come up, in order.
  [[nodiscard]] std::vector<Id> processes(NodeId peer);
  // Returns the names of the threads that have reported on the streams to and from a peer.
  [[nodiscard]] std::set<std::string> threads_of(NodeId peer);

 private:
  bool receive(Received& received) override;
  void sent(const std::vector<Sent>& outcomes) override;
  void peer_up(const Identity& peer, std::uint32_t version) override;
  void peer_down(const Identity& peer) override;
  void dial_failed(const std::string& address, std::optional<Refusal> why) override;
  [[nodiscard]] Instant now() const override;
  [[nodiscard]] std::uint64_t next_u64() override { return 0; }
  void write(LogLevel level, std::string_view line, std::string_view event,
             bool rate_limited) override;
  [[nodiscard]] LogLevel level() const override { return LogLevel::kInfo; }

  void wait_until(const char* what, const std::function<bool()>& condition);
  void note_thread(NodeId peer);

  const NodeId id_;
  const Id disk_;
  MetricSheet metrics_;
  std::mutex mutex_;  // Guards the fields below, up to `peers_`.
  std::condition_variable changed_;
  bool takes_nothing_ = false;
  std::uint64_t last_token_ = 0;
  std::set<NodeId> up_;
  std::map<NodeId, std::set<std::string>> threads_;
  std::vector<std::pair<NodeId, Id>> came_up_;
  std::set<std::pair<std::string, std::optional<Refusal>>> failed_dials_;
  std::vector<Message> messages_;
  std::map<SendToken, Outcome> outcomes_;
  std::vector<std::string> log_;
  std::unique_ptr<Peers> peers_;
};

// Makes all these nodes members for each other, and waits until all are connected.
void introduce(const std::vector<TestNode*>& nodes);

}  // namespace godwit::peer::test
