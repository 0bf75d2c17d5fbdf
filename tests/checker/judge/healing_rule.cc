#include "tests/checker/judge/rule.h"

namespace godwit::checker {
namespace {

// These limits count from the healing. A recovery that the next fault interrupts is not judged.
constexpr std::uint64_t kAllInWithin = 10 * kSecond;
constexpr std::uint64_t kAsUsualWithin = 30 * kSecond;

class HealingRule final : public Rule {
 public:
  void see(const Event& event, Bench& bench) override {
    const std::vector<Fault>& faults = bench.facts.faults();
    const bool ends_it = event.what == What::kFault || event.what == What::kFinish;
    if (!ends_it || faults.empty() || faults.back().healed_ns == 0) {
      return;
    }
    const Fault& fault = faults.back();
    const auto judge = [&](std::uint64_t when_ns, std::uint64_t within, const char* what) {
      const std::uint64_t lasted = (when_ns > 0 ? when_ns : event.at_ns) - fault.healed_ns;
      if (lasted > within) {
        bench.verdict.violated({Invariant::kAnswers, fault.began_ns,
                                std::string(what) + std::to_string(lasted / kSecond) +
                                    " s after the " + name_of(fault) + " at " +
                                    bench.words.time(fault.began_ns) + " was healed"});
      }
    };
    judge(fault.all_in_ns, kAllInWithin, "somebody was still not let in ");
    judge(fault.as_usual_ns, kAsUsualWithin, "less than nine tenths were answered until ");
  }
};

}  // namespace

std::unique_ptr<Rule> make_healing_rule() { return std::make_unique<HealingRule>(); }

}  // namespace godwit::checker
