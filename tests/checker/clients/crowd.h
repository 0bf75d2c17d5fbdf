// All clients of a run, from the first connection to the last message that is owed.
// Thread: the clients' thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tests/checker/clients/client.h"
#include "tests/checker/clients/plan.h"
#include "tests/checker/clients/scene.h"
#include "tests/checker/clients/thief.h"

namespace godwit::checker {

struct CrowdOptions {
  std::string history;  // Path of the history file.
  std::vector<std::uint16_t> ports;
  std::uint64_t seed = 1;
  std::uint32_t rate = 1500;  // Publishes per second of all clients, when no fault is near.
  Readers readers = Readers::kMany;
  std::uint32_t patience_seconds = 60;  // How long to wait at the end for owed messages.
  std::string thief;  // Password of the other user (thief.h); empty means no such user.
};

class Crowd final : public bench::PacketSink {
 public:
  explicit Crowd(const CrowdOptions& options);

  // Obeys the lines of standard input (see README.md) until all messages have arrived or the
  // patience ends. Returns false if the history cannot be opened.
  bool run();

  void on_connected(bench::Connection& connection) override;
  bool on_packet(bench::Connection& connection, const bench::Frame& frame) override;
  void on_lost(bench::Connection& connection) override;

 private:
  static constexpr std::uint64_t kPatienceRenewals = 10;
  enum class Stage : std::uint8_t {
    kArriving,  // Until all clients have connected and subscribed.
    kLiving,
    kReturning,  // All clients reconnect and get the answers to their publishes.
    kFencing,    // The last messages are under way.
    kTouring,    // All clients visit one node after the other.
    kParting,    // All clients end their sessions.
    kDone
  };

  void advance(std::uint64_t now);
  void obey(std::uint64_t now);
  void obey(const std::string& line, std::uint64_t now);
  void set_pace(bool hurried);
  void begin_fault(std::uint64_t now);
  void go_on_tour(std::uint64_t now);
  [[nodiscard]] bool is_settled() const;

  const CrowdOptions options_;
  const Plan plan_;
  History history_;
  bench::Transport transport_;
  bench::Random chance_;
  Scene scene_;
  std::vector<std::unique_ptr<Client>> clients_;
  Thief thief_;
  Stage stage_ = Stage::kArriving;
  Event fault_;  // The announced fault that waits for publishes in flight, or kNothing.
  std::uint64_t fault_by_ns_ = 0;
  std::uint64_t calm_by_ns_ = 0;  // Deadline of the wait for recovery; 0 means no wait.
  std::uint64_t gives_up_at_ns_ = 0;
  std::uint64_t renewals_end_ns_ = 0;  // Until then, each delivery renews the patience.
  std::string input_;
};

}  // namespace godwit::checker
