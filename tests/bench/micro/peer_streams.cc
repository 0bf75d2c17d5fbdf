// Measures the cost of a frame between two nodes, by the number of frames in one send. Both nodes
// run in this process, over loopback, and the CPU time of both is counted.
//
//   godwit_peer_streams [sends]
#include <fmt/format.h>
#include <sys/resource.h>

#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <mutex>

#include "base/check.h"
#include "cluster/peer/peers.h"

namespace godwit::peer {
namespace {

constexpr std::size_t kBodyBytes = 100;

class Node final : public Receiver, public Clock, public Random, public LogSink {
 public:
  explicit Node(std::uint64_t number) {
    Settings settings;
    settings.self.node = NodeId(number);
    settings.self.process.back() = static_cast<std::byte>(number);
    settings.self.address = "localhost:0";
    auto started = Peers::start(settings, {*this, *this, *this, *this, metrics_});
    CHECK(started.has_value());
    peers_ = *std::move(started);
  }
  ~Node() override { peers_->stop(); }

  [[nodiscard]] Peers& peers() { return *peers_; }
  void wait_for_peer() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return up_; });
  }
  // Waits until all but `under_way` of the `count` sends have an outcome.
  void wait_for_sends(std::uint64_t count, std::uint64_t under_way) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return ended_ + under_way >= count; });
  }
  [[nodiscard]] std::int64_t batches() const {
    std::int64_t sum = 0;
    for (const MetricSheet::Row& row : metrics_.rows()) {
      sum += row.name.name == "godwit_peer_sent_batches_total" ? row.metric.read() : 0;
    }
    return sum;
  }

 private:
  bool receive(Received& /*received*/) override { return true; }
  void sent(const std::vector<Sent>& outcomes) override {
    for (const Sent& one : outcomes) {
      CHECK(one.outcome == Outcome::kDelivered);
    }
    const std::lock_guard lock(mutex_);
    ended_ += outcomes.size();
    changed_.notify_one();
  }
  void peer_up(const Identity& /*peer*/, std::uint32_t /*version*/) override {
    const std::lock_guard lock(mutex_);
    up_ = true;
    changed_.notify_one();
  }
  void peer_down(const Identity& /*peer*/) override {}
  void dial_failed(const std::string& /*address*/, std::optional<Refusal> /*why*/) override {}
  [[nodiscard]] Instant now() const override {
    return Instant(std::chrono::steady_clock::now().time_since_epoch());
  }
  std::uint64_t next_u64() override { return 0; }
  void write(LogLevel /*level*/, std::string_view /*line*/, std::string_view /*event*/,
             bool /*rate_limited*/) override {}
  [[nodiscard]] LogLevel level() const override { return LogLevel::kOff; }

  MetricSheet metrics_;
  std::mutex mutex_;
  std::condition_variable changed_;
  bool up_ = false;
  std::uint64_t ended_ = 0;
  std::unique_ptr<Peers> peers_;
};

double cpu_microseconds() {
  rusage usage{};
  CHECK(getrusage(RUSAGE_SELF, &usage) == 0);
  const auto of = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) * 1e6 + static_cast<double>(time.tv_usec);
  };
  return of(usage.ru_utime) + of(usage.ru_stime);
}

void measure(std::uint64_t sends, std::size_t frames_a_send, std::uint64_t under_way) {
  Node one(1);
  Node two(2);
  one.peers().connect({.self = NodeId(1), .all = {{two.peers().address(), NodeId(2), {}}}});
  two.peers().connect({.self = NodeId(2), .all = {{one.peers().address(), NodeId(1), {}}}});
  one.wait_for_peer();
  two.wait_for_peer();

  const Bytes body(kBodyBytes);
  const double before = cpu_microseconds();
  for (std::uint64_t i = 0; i < sends; ++i) {
    Frames frames;
    for (std::size_t frame = 0; frame < frames_a_send; ++frame) {
      frames.add({}, body);
    }
    CHECK(one.peers().send(NodeId(2), StreamKind::kData, SendToken(i), frames));
    one.wait_for_sends(i + 1, under_way);
  }
  one.wait_for_sends(sends, 0);
  const double spent = cpu_microseconds() - before;
  const auto batches = static_cast<double>(one.batches());
  fmt::print("{:>13}  {:>9}  {:>15.1f}  {:>12.2f}  {:>12.3f}\n", frames_a_send, under_way,
             static_cast<double>(sends * frames_a_send) / batches, spent / batches,
             spent / static_cast<double>(sends * frames_a_send));
}

}  // namespace
}  // namespace godwit::peer

int main(int count, char** arguments) {
  const std::uint64_t sends = count > 1 ? std::strtoull(arguments[1], nullptr, 10) : 50'000;
  fmt::print("frames a send  under way  frames a batch  us CPU/batch  us CPU/frame\n");
  for (const std::size_t frames : {1, 64}) {
    for (const std::uint64_t under_way : {0, 64, 1'000}) {
      godwit::peer::measure(under_way == 0 ? sends / 100 : sends, frames, under_way);
    }
  }
  return 0;
}
