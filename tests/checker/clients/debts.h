// Tracks the messages that clients still wait for at the end of a run, so that they know when to
// stop. It judges nothing: the judge reads the history.
#pragma once

#include <cstdint>
#include <unordered_set>

#include "tests/checker/event.h"

namespace godwit::checker {

struct Debt {
  std::uint32_t receiver = 0;  // The client, or the number of a shared group.
  std::uint32_t publisher = 0;
  std::uint32_t sequence = 0;
  TopicKind kind = TopicKind::kNone;
};

// Returns whether a message is awaited by itself. All others precede a fence, or may never come.
[[nodiscard]] constexpr bool is_awaited(TopicKind kind, bool fence) {
  return kind == TopicKind::kShared || kind == TopicKind::kWill ||
         (fence && kind != TopicKind::kBrief);
}

class Debts {
 public:
  void owe(const Debt& debt) { settle(debt, paid_, owed_); }
  // A debt may be paid before it is owed: a delivery can be faster than the publisher's answer.
  void pay(const Debt& debt) { settle(debt, owed_, paid_); }
  [[nodiscard]] bool all_paid() const { return owed_.empty(); }

 private:
  using Keys = std::unordered_set<std::uint64_t>;

  static void settle(const Debt& debt, Keys& other, Keys& own) {
    const std::uint64_t key = std::uint64_t{debt.sequence} | std::uint64_t{debt.receiver} << 32 |
                              std::uint64_t{debt.publisher} << 46 |
                              static_cast<std::uint64_t>(debt.kind) << 60;
    if (other.erase(key) == 0) {
      own.insert(key);
    }
  }

  Keys owed_;
  Keys paid_;  // Deliveries that are not owed yet, or never will be.
};

}  // namespace godwit::checker
