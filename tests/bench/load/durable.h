// Runs clients with persistent sessions against a broker that may be killed. One run lasts from one
// kill to the next. The journal lets the next run continue the same clients, which follow the
// standard: they resend unanswered packets, and count a QoS 2 message once.
//
//   durable  publishes while --online subscribers listen and the others are offline
//   drain    reconnects all clients, finishes open publishes, publishes one more message for each
//            publisher, and judges when everything has come or nothing comes any more
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/bench/load/fleet.h"
#include "tests/bench/load/histogram.h"
#include "tests/bench/load/journal.h"
#include "tests/bench/load/kept_clients.h"
#include "tests/bench/load/ledger.h"
#include "tests/bench/load/options.h"
#include "tests/bench/load/plan.h"

namespace godwit::bench {

class Durable final : public FleetListener {
 public:
  explicit Durable(const Options& options);

  // Runs until all is done or the broker is dead, and prints the result. Returns false if the
  // journal cannot be used or the clients did not come up.
  bool run();

 private:
  enum class End : std::uint8_t { kComplete, kSilence, kDeath };

  struct Publisher {
    Connection* connection = nullptr;
    std::uint64_t left = 0;  // Messages it still has to publish in this run.
    // Sequence numbers below this were given to the socket; those still open are in flight.
    std::uint32_t handed_over = 0;
  };
  struct Sample {
    std::uint64_t time_ns = 0;
    double broker_cpu_s = 0;
    double own_cpu_s = 0;
  };

  std::vector<std::string> filters_of(const Connection& connection) override;
  void on_up(Connection& connection) override;
  void on_publish(Connection& connection, const Publish& publish) override;
  void on_received(Connection& connection, const Ack& ack) override;
  void on_released(Connection& connection, const Ack& ack) override;
  void on_answer(Connection& connection, const Ack& ack) override;
  void on_lost(Connection& connection) override;

  bool connect();
  void repeat_open(std::uint32_t index);
  End serve();
  // Returns true if there is more to publish than one turn may gather.
  bool publish_some(std::uint64_t now);
  void send(std::uint32_t index, const OpenPublishes::Publish& publish, bool again);
  // Writes the records before the packets, so that the next run knows all that was sent.
  void write_and_flush();

  void note(const Record& record, std::uint64_t now_ns = 0);
  [[nodiscard]] bool is_intact(const Stamp& stamp, const Publish& publish) const;
  [[nodiscard]] std::uint8_t qos_of(std::uint32_t publisher) const;
  // Returns whether the publishers have sent all messages of this run.
  [[nodiscard]] bool all_published(std::uint64_t now) const;
  [[nodiscard]] bool is_complete(std::uint64_t now);
  [[nodiscard]] bool is_broker_dead() const;
  // Counts the publishes without their last answer: all, or those that have left this process.
  [[nodiscard]] std::uint64_t open_publishes(bool only_sent);
  // Counts the accepted messages that have not reached the subscribers of this range.
  [[nodiscard]] std::uint64_t owed(std::uint32_t first, std::uint32_t end) const;
  [[nodiscard]] Sample sample() const;
  void settle();
  void report(End end);

  const Options& options_;
  Journal journal_;
  KeptClients clients_;
  Ledger unused_;  // The plan needs a ledger, which serves only runs that one process judges.
  Plan plan_;
  Fleet fleet_;
  bool draining_;
  std::uint32_t listeners_;  // The first `listeners_` subscribers are online.
  std::uint32_t window_;
  std::vector<Publisher> publishers_;
  std::uint32_t lost_publishers_ = 0;
  std::uint32_t lost_subscribers_ = 0;
  std::uint32_t next_publisher_ = 0;
  std::uint64_t begun_ = 0;    // The new publishes of this run.
  std::uint64_t damaged_ = 0;  // Another topic, QoS or payload than was published.
  std::uint64_t deadline_ns_ = 0;
  Findings before_;
  Sample begin_;
  Sample end_;
  Histogram answer_time_;
};

}  // namespace godwit::bench
