// These tests run fronts on several threads, their shards and the commit thread as a node does,
// mainly for the thread sanitizer. Each client has a session on disk and its own thread.
#include <gtest/gtest.h>

#include <array>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "broker/client/client.h"
#include "broker/node/process/io_share.h"
#include "broker/node/shards/node_shards.h"
#include "tests/unit/net/loopback.h"
#include "tests/unit/node/store_kit.h"

namespace godwit::node {
namespace {

constexpr std::uint16_t kThreads = 3;
constexpr std::size_t kMessages = 300;  // Messages that each client publishes.

class EverybodyIsLetIn final : public net::AuthenticationService {
 public:
  std::optional<access::AuthenticationResult> request(
      front::Authenticate&& /*question*/, net::AuthenticationReply& /*later*/) override {
    return access::AuthenticationResult{.verdict = access::AuthenticationVerdict::kAccepted};
  }
  void withdraw(front::ConnectionId /*connection*/,
                const net::AuthenticationReply& /*later*/) override {}
  void follow(std::optional<std::size_t> /*departures*/) override {}
};

class RunningNode {
 public:
  explicit RunningNode(NodeStore& store, const Log& log)
      : shards_(std::move(*NodeShards::load(store, {.io_threads = kThreads},
                                            *access::Policy::allow_all(), log))) {
    IoShareSettings settings;
    settings.front.thread_count = kThreads;
    settings.front.shards = shards_->settings();
    settings.thread.listener_names = {"test"};
    std::vector<net::IoMailbox*> mailboxes;
    for (std::uint16_t index = 0; index < kThreads; ++index) {
      settings.front.self = settings.thread.self = ThreadIndex(index);
      shares_.push_back(std::make_unique<IoShare>(
          settings, IoShare::Needs{.policy = access::Policy::allow_all(),
                                   .authentication = authentication_,
                                   .shards = shards_->port(ThreadIndex(index)),
                                   .clock = clock_,
                                   .log = log,
                                   .net_log = log}));
      mailboxes.push_back(&shares_.back()->thread().mailbox());
    }
    shards_->connect(mailboxes, shares_.front()->thread().waker());
    for (std::uint16_t index = 0; const auto& share : shares_) {
      shards_->introduce(share->front(), ThreadIndex(index++));
      share->thread().connect(mailboxes);
    }
    shards_->start();
    for (const auto& share : shares_) {
      share->thread().start();
    }
  }
  ~RunningNode() {
    for (const auto& share : shares_) {
      share->thread().begin_stop();
    }
    for (const auto& share : shares_) {
      share->thread().join();
    }
    shards_->stop();
  }
  RunningNode(const RunningNode&) = delete;
  RunningNode& operator=(const RunningNode&) = delete;

  [[nodiscard]] net::test::Peer connect(std::size_t thread) {
    net::test::Pair pair = net::test::connected_pair();
    shares_[thread]->thread().mailbox().post_always(
        net::NewSocket{.socket = std::move(pair.server), .address = "peer"});
    return std::move(pair.client);
  }
  [[nodiscard]] Instant now() const { return clock_.now(); }

 private:
  os::BootClock clock_;
  EverybodyIsLetIn authentication_;
  std::unique_ptr<NodeShards> shards_;
  std::vector<std::unique_ptr<IoShare>> shares_;
};

// A Talker publishes its messages, and stays until it has received those of all clients.
class Talker final : private client::ClientEvents {
 public:
  Talker(RunningNode& node, std::size_t thread)
      : node_(node),
        peer_(node.connect(thread)),
        client_({.client_id = "talker-" + std::to_string(thread),
                 .clean_start = false,
                 .session_expiry_seconds = 3600,
                 .adopts_session = true,
                 .keep_alive_seconds = 0}) {}

  void subscribe() {
    client_.connect(node_.now());
    while (client_.open() && !is_subscribed_) {
      exchange();
    }
  }
  // Call this after all clients have subscribed.
  void talk() {
    while (client_.open() && (heard_ < kThreads * kMessages || client_.in_flight() > 0)) {
      say();
      exchange();
    }
  }
  [[nodiscard]] std::size_t heard() const { return heard_; }

 private:
  void exchange() {
    const ByteView output = client_.output();
    peer_.send(output);
    client_.sent(output.size(), node_.now());
    append(unread_, peer_.receive_some());
    const std::size_t used = client_.receive(unread_, node_.now(), *this);
    unread_.erase(unread_.begin(), unread_.begin() + static_cast<std::ptrdiff_t>(used));
  }

  void say() {
    const std::string payload = "hello";
    while (said_ < kMessages) {
      const auto qos = said_ % 2 == 0 ? mqtt::Qos::kAtLeastOnce : mqtt::Qos::kExactlyOnce;
      if (!client_.publish({.topic = mqtt::TopicName::from_checked("t"),
                            .payload = as_bytes(payload),
                            .qos = qos},
                           node_.now())) {
        return;
      }
      ++said_;
    }
  }

  void connected(const client::Connected& /*connected*/) override {
    const std::array request{mqtt::FilterRequest{mqtt::TopicFilter::from_checked("t"),
                                                 {.qos = mqtt::Qos::kExactlyOnce}}};
    ASSERT_TRUE(client_.subscribe(request, 0, node_.now()));
  }
  void subscribed(mqtt::PacketId /*id*/, ByteView /*codes*/) override { is_subscribed_ = true; }
  void message(const mqtt::Publish& /*message*/) override { ++heard_; }
  void refused(const client::Refusal& /*refusal*/) override {}
  void published(mqtt::PacketId /*id*/, mqtt::ReasonCode /*reason*/) override {}
  void discarded(mqtt::PacketId /*id*/) override {}
  void unsubscribed(mqtt::PacketId /*id*/, ByteView /*codes*/) override {}
  void disconnected(const client::Ending& /*ending*/) override {}

  RunningNode& node_;
  net::test::Peer peer_;
  client::Client client_;
  Bytes unread_;
  bool is_subscribed_ = false;
  std::size_t said_ = 0;
  std::size_t heard_ = 0;
};

class NodeThreads : public StoreTest {};

// Threads log at the same time.
class NoLog final : public LogSink {
 public:
  void write(LogLevel, std::string_view, std::string_view, bool) override {}
  [[nodiscard]] LogLevel level() const override { return LogLevel::kOff; }
};

TEST_F(NodeThreads, carry_messages_between_clients_by_way_of_the_disk) {
  const auto store = open();
  NoLog nowhere;
  const Log log(nowhere);
  RunningNode node(*store, log);
  std::vector<std::unique_ptr<Talker>> talkers;
  std::vector<std::thread> threads;
  for (std::size_t index = 0; index < kThreads; ++index) {
    talkers.push_back(std::make_unique<Talker>(node, index));
    talkers.back()->subscribe();
  }
  for (const auto& talker : talkers) {
    threads.emplace_back([&talker] { talker->talk(); });
  }
  for (std::thread& thread : threads) {
    thread.join();
  }
  for (const auto& talker : talkers) {
    EXPECT_EQ(talker->heard(), kThreads * kMessages);
  }
}

}  // namespace
}  // namespace godwit::node
