// The state of a durable run's clients, built from their records: the half of each session that the
// client must keep (MQTT-4.1.0-1), and the broker's violations.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "tests/bench/load/account.h"
#include "tests/bench/load/journal.h"
#include "tests/bench/load/open_publishes.h"
#include "tests/bench/load/options.h"

namespace godwit::bench {

struct Findings {
  std::uint64_t published = 0;
  std::uint64_t accepted = 0;   // Accepted by the broker: PUBACK, or PUBREC.
  std::uint64_t answered = 0;   // Done for the publisher: PUBACK, or PUBCOMP.
  std::uint64_t delivered = 0;  // For the first time.
  std::uint64_t repeats = 0;    // Duplicates with a cause.
  std::uint64_t duplicates = 0;
  std::uint64_t reordered = 0;
  std::uint64_t misrouted = 0;
  std::uint64_t refused = 0;
  std::uint64_t unknown_answers = 0;
  std::uint64_t reused_ids = 0;     // Another message under an id that was not released.
  std::uint64_t sessions_lost = 0;  // The broker had a session and reports none.

  // Returns the findings since `earlier`.
  [[nodiscard]] Findings since(const Findings& earlier) const;
};

using FindingRow = std::pair<std::string_view, std::uint64_t Findings::*>;
// The findings under the names that the harness reads.
extern const std::array<FindingRow, 12> kFindingRows;

class KeptClients {
 public:
  explicit KeptClients(const Options& options);

  // All state changes go through this function. `now_ns` is 0 for records of earlier runs.
  void apply(const Record& record, std::uint64_t now_ns);

  // Returns the open publishes of a publisher.
  [[nodiscard]] OpenPublishes& open(std::uint32_t publisher) { return open_[publisher]; }
  [[nodiscard]] bool is_subscribed(std::uint32_t subscriber) const {
    return subscribers_[subscriber].subscribed;
  }
  // Returns whether one of the first `subscribers` subscribers still waits for a PUBREL.
  [[nodiscard]] bool await_releases(std::uint32_t subscribers) const;
  [[nodiscard]] const Account& account() const { return account_; }
  [[nodiscard]] const Findings& findings() const { return findings_; }

 private:
  struct Subscriber {
    bool subscribed = false;
    // QoS 2 messages that came and whose PUBREL did not (MQTT-4.3.3-10): packet id to message.
    std::unordered_map<std::uint16_t, std::uint64_t> unreleased;
  };

  void publisher_up(const Record& record);
  void subscriber_up(const Record& record);
  void answer(const Record& record);
  void deliver(const Record& record);

  bool publishers_are_kept_;
  Account account_;
  std::vector<OpenPublishes> open_;
  std::vector<bool> publisher_known_;  // Had a session once.
  std::vector<Subscriber> subscribers_;
  Findings findings_;
};

}  // namespace godwit::bench
