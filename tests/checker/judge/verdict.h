// The violations of a run, as texts and as counts.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/checker/judge/facts.h"

namespace godwit::checker {

// The invariants; README.md explains each.
enum class Invariant : std::uint8_t {
  kNoLoss,
  kNoPhantom,
  kOnce,
  kOrder,
  kRetained,
  kWill,
  kOneOwner,
  kShared,
  kSession,
  kExpiry,
  kRouting,
  kAnswers,
  kAgreement,
  kMajority,
};
constexpr std::size_t kInvariants = 14;
[[nodiscard]] const char* name_of(Invariant invariant);

// Returns a text such as "kill of node 2".
[[nodiscard]] std::string name_of(const Fault& fault);

struct Violation {
  Invariant invariant{};
  std::uint64_t at_ns = 0;  // Decides which fault the violation is attributed to.
  std::string text;
};

class Verdict {
 public:
  static constexpr std::size_t kToldEach = 10;

  // Only the first violations of each invariant keep their texts.
  void violated(Violation violation);

  [[nodiscard]] std::size_t count(Invariant invariant) const {
    return counts_[static_cast<std::size_t>(invariant)];
  }
  [[nodiscard]] const std::vector<Violation>& violations() const { return violations_; }

 private:
  std::array<std::size_t, kInvariants> counts_{};
  std::vector<Violation> violations_;
};

// Words formats the parts of a violation's text. Times count from the start of the history.
class Words {
 public:
  explicit Words(const Facts& facts) : facts_(facts) {}

  [[nodiscard]] std::string time(std::uint64_t at_ns) const;
  // Describes who published the message where, and which node answered what and when.
  [[nodiscard]] std::string publish(std::uint32_t publisher, std::uint32_t sequence) const;
  // Describes a client or a group, and since when it is subscribed to which filter.
  [[nodiscard]] std::string reader(const Subscription& subscription) const;
  // Describes the fault before `at_ns`.
  [[nodiscard]] std::string fault_before(std::uint64_t at_ns) const;

 private:
  const Facts& facts_;
};

}  // namespace godwit::checker
