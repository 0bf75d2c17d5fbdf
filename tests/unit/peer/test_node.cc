#include "tests/unit/peer/test_node.h"

#include <gtest/gtest.h>
#include <pthread.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>

#include "base/check.h"

namespace godwit::peer::test {
namespace {

constexpr auto kPatience = std::chrono::seconds(30);

Id id(std::uint64_t value) {
  Id id{};
  for (std::size_t i = 0; i < 8; ++i) {
    id[15 - i] = static_cast<std::byte>(value >> (8 * i));
  }
  return id;
}

}  // namespace

Settings settings_of(std::uint64_t number) {
  static std::atomic<std::uint64_t> processes = 0;
  Settings settings;
  settings.self = {.cluster = id(1),
                   .node = NodeId(number),
                   .disk = id(number),
                   .process = id(++processes),
                   .versions = {1, 1},
                   .address = "localhost:0"};
  settings.threads = number % 2 == 0 ? 3 : 1;
  settings.redial_first = std::chrono::milliseconds(20);
  settings.redial_longest = std::chrono::milliseconds(100);
  return settings;
}

TestNode::TestNode(const Settings& settings) : id_(settings.self.node), disk_(settings.self.disk) {
  auto started = Peers::start(settings, {*this, *this, *this, *this, metrics_});
  if (!started) {
    ADD_FAILURE() << started.error().text;
  }
  peers_ = std::move(started).value();
}

TestNode::~TestNode() {
  peers_->stop();
  if (testing::Test::HasFailure()) {
    for (const std::string& line : log_) {
      GTEST_LOG_(INFO) << "node " << id_.value() << ": " << line;
    }
  }
}

SendToken TestNode::send(NodeId to, StreamKind stream, std::string_view body, FrameHeader header) {
  Frames frames;
  frames.add(header, as_bytes(body));
  const SendToken token(++last_token_);
  EXPECT_TRUE(peers_->send(to, stream, token, frames));
  return token;
}

void TestNode::take_nothing(bool stopped) {
  const std::lock_guard lock(mutex_);
  takes_nothing_ = stopped;
}

void TestNode::wait_until(const char* what, const std::function<bool()>& condition) {
  std::unique_lock lock(mutex_);
  const auto deadline = std::chrono::steady_clock::now() + kPatience;
  // A metric changes without a notification, so the condition is also polled.
  while (!changed_.wait_for(lock, std::chrono::milliseconds(10), condition)) {
    if (std::chrono::steady_clock::now() > deadline) {
      ADD_FAILURE() << "node " << id_.value() << " waits in vain for " << what;
      return;
    }
  }
}

void TestNode::wait_for_peer(NodeId peer) {
  wait_until("a peer", [&] { return up_.contains(peer); });
}

void TestNode::wait_for_peer_gone(NodeId peer) {
  wait_until("the end of a peer", [&] { return !up_.contains(peer); });
}

void TestNode::wait_for_messages(std::size_t count) {
  wait_until("messages", [&] { return messages_.size() >= count; });
}

Outcome TestNode::wait_for_outcome(SendToken token) {
  Outcome outcome = Outcome::kCount;
  wait_until("an outcome", [&] {
    const auto found = outcomes_.find(token);
    if (found != outcomes_.end()) {
      outcome = found->second;
    }
    return found != outcomes_.end();
  });
  return outcome;
}

void TestNode::wait_for_refusal(Refusal why) {
  wait_until("a refusal", [&] { return metric("godwit_peer_refused_total", name_of(why)) > 0; });
}

void TestNode::wait_for_failed_dial(std::int64_t count) {
  wait_until("a dial in vain", [&] { return metric("godwit_peer_dials_failed_total") >= count; });
}

void TestNode::wait_for_dial_refused(const std::string& address, Refusal why) {
  wait_until("a dial that is refused", [&] { return failed_dials_.contains({address, why}); });
}

void TestNode::wait_for_event(std::string_view event) {
  const std::string beginning = "event=" + std::string(event) + " ";
  wait_until("a line of the log", [&] {
    return std::ranges::any_of(
        log_, [&](const std::string& line) { return line.starts_with(beginning); });
  });
}

std::vector<Message> TestNode::messages() {
  const std::lock_guard lock(mutex_);
  return messages_;
}

std::vector<std::string> TestNode::lines_with(std::string_view text) {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> lines = log_;
  std::erase_if(lines, [&](const std::string& line) { return !line.contains(text); });
  return lines;
}

std::vector<Id> TestNode::processes(NodeId peer) {
  const std::lock_guard lock(mutex_);
  std::vector<Id> processes;
  for (const auto& [node, process] : came_up_) {
    if (node == peer) {
      processes.push_back(process);
    }
  }
  return processes;
}

std::int64_t TestNode::metric(std::string_view name, std::string_view label_value) const {
  std::optional<std::int64_t> sum;
  for (const MetricSheet::Row& row : metrics_.rows()) {
    if (row.name.name == name && row.name.label_value == label_value) {
      sum = sum.value_or(0) + row.metric.read();
    }
  }
  CHECK(sum.has_value());
  return *sum;
}

std::set<std::string> TestNode::threads_of(NodeId peer) {
  const std::lock_guard lock(mutex_);
  return threads_[peer];
}

void TestNode::note_thread(NodeId peer) {
  std::array<char, 16> name{};
  ::pthread_getname_np(::pthread_self(), name.data(), name.size());
  threads_[peer].emplace(name.data());
}

bool TestNode::receive(Received& received) {
  const std::lock_guard lock(mutex_);
  note_thread(received.from);
  if (takes_nothing_) {
    return false;
  }
  for (const Frame& frame : received.frames) {
    messages_.push_back(
        {received.from, received.stream, frame.header, std::string(as_text(frame.body))});
  }
  changed_.notify_all();
  return true;
}

void TestNode::sent(const std::vector<Sent>& outcomes) {
  const std::lock_guard lock(mutex_);
  for (const Sent& one : outcomes) {
    EXPECT_TRUE(outcomes_.emplace(one.token, one.outcome).second) << "told twice";
  }
  changed_.notify_all();
}

void TestNode::peer_up(const Identity& peer, std::uint32_t /*version*/) {
  const std::lock_guard lock(mutex_);
  EXPECT_TRUE(up_.insert(peer.node).second);
  note_thread(peer.node);
  came_up_.emplace_back(peer.node, peer.process);
  changed_.notify_all();
}

void TestNode::peer_down(const Identity& peer) {
  const std::lock_guard lock(mutex_);
  note_thread(peer.node);
  EXPECT_EQ(up_.erase(peer.node), 1U);
  changed_.notify_all();
}

void TestNode::dial_failed(const std::string& address, std::optional<Refusal> why) {
  const std::lock_guard lock(mutex_);
  failed_dials_.emplace(address, why);
  changed_.notify_all();
}

Instant TestNode::now() const {
  return Instant(std::chrono::steady_clock::now().time_since_epoch());
}

void TestNode::write(LogLevel /*level*/, std::string_view line, std::string_view /*event*/,
                     bool /*rate_limited*/) {
  const std::lock_guard lock(mutex_);
  log_.emplace_back(line);
  changed_.notify_all();
}

void introduce(const std::vector<TestNode*>& nodes) {
  std::vector<Members::One> members;
  for (const TestNode* node : nodes) {
    members.push_back(node->member());
  }
  for (TestNode* node : nodes) {
    node->connect(members);
  }
  for (TestNode* node : nodes) {
    for (const TestNode* other : nodes) {
      if (other != node) {
        node->wait_for_peer(other->id());
      }
    }
  }
}

}  // namespace godwit::peer::test
