#include "tests/checker/judge/judge.h"

#include <algorithm>
#include <cstdio>

#include "tests/bench/load/json_line.h"
#include "tests/checker/history.h"

namespace godwit::checker {
namespace {

constexpr int kWrong = 1;
constexpr int kNoHistory = 2;
constexpr int kProvesNothing = 3;

double seconds_between(std::uint64_t from_ns, std::uint64_t to_ns) {
  return to_ns < from_ns ? -1 : static_cast<double>(to_ns - from_ns) / 1e9;
}

// Part `i` begins with fault `i - 1`.
void print_part(const Judge& judge, const Verdict& verdict, std::size_t i) {
  const std::vector<Fault>& faults = judge.facts().faults();
  const Part& part = judge.tally().parts()[i];
  const std::uint64_t from_ns = i == 0 ? 0 : faults[i - 1].began_ns;
  const std::uint64_t to_ns = i < faults.size() ? faults[i].began_ns : ~std::uint64_t{0};
  const auto count = [&](auto... invariants) {
    return static_cast<std::uint64_t>(
        std::ranges::count_if(verdict.violations(), [&](const Violation& violation) {
          const bool is_meant = ((violation.invariant == invariants) || ...);
          return is_meant && violation.at_ns >= from_ns && violation.at_ns < to_ns;
        }));
  };
  const std::uint64_t lost = count(Invariant::kNoLoss);
  const std::uint64_t again = count(Invariant::kOnce, Invariant::kShared);
  bench::JsonLine line;
  line.count("part", i);
  if (i > 0) {
    const Fault& fault = faults[i - 1];
    line.count("node", fault.node)
        .count("in_flight", fault.in_flight)
        .number("answered_after", seconds_between(from_ns, fault.answered_ns))
        .number("all_in_after", seconds_between(fault.healed_ns, fault.all_in_ns))
        .number("as_usual_after", seconds_between(fault.healed_ns, fault.as_usual_ns));
  }
  line.count("acknowledged", part.acknowledged)
      .number("pause", static_cast<double>(part.pause_ns) / kSecond)
      .count("refused", part.refused)
      .count("deliveries", part.deliveries)
      .count("again", part.again)
      .count("resumed", part.resumed)
      .count("kept", part.kept)
      .count("wills", part.wills)
      .count("ended", part.ended)
      .count("cleared", part.cleared)
      .count("repeated", part.repeated)
      .count("completed", part.completed)
      .count("held", part.again_held)
      .count("released", part.released)
      .count("lost", lost)
      .count("duplicated", again)
      .print();
}

}  // namespace

Judge::Judge() {
  rules_.push_back(make_delivery_rule());
  rules_.push_back(make_group_rule());
  rules_.push_back(make_order_rule());
  rules_.push_back(make_retained_rule());
  rules_.push_back(make_will_rule());
  rules_.push_back(make_session_rule());
  rules_.push_back(make_reach_rule());
  rules_.push_back(make_loss_rule());
  rules_.push_back(make_answer_rule());
  rules_.push_back(make_healing_rule());
  rules_.push_back(make_agreement_rule());
  rules_.push_back(make_majority_rule());
}

void Judge::see(const Event& event) {
  for (const std::unique_ptr<Rule>& rule : rules_) {
    rule->see(event, bench_);
  }
  tally_.see(event, bench_);
  facts_.learn(event);
}

const Verdict& Judge::conclude() {
  for (const std::unique_ptr<Rule>& rule : rules_) {
    rule->conclude(bench_);
  }
  return verdict_;
}

int judge_file(const std::string& path) {
  Judge judge;
  if (!read_history(path, [&judge](const Event& event) { judge.see(event); })) {
    std::fprintf(stderr, "godwit_checker: %s cannot be read\n", path.c_str());
    return kNoHistory;
  }
  const Verdict& verdict = judge.conclude();
  for (const Violation& violation : verdict.violations()) {
    if (!violation.text.empty()) {
      std::printf("%s: %s\n", name_of(violation.invariant), violation.text.c_str());
    }
  }
  for (std::size_t i = 0; i < kInvariants; ++i) {
    const std::size_t count = verdict.count(static_cast<Invariant>(i));
    if (count > Verdict::kToldEach) {
      std::printf("%s: %zu in all\n", name_of(static_cast<Invariant>(i)), count);
    }
  }
  const std::vector<std::string> weaknesses = judge.tally().weaknesses(judge.facts());
  for (const std::string& weakness : weaknesses) {
    std::printf("INVALID: %s\n", weakness.c_str());
  }
  std::fflush(stdout);
  for (std::size_t i = 0; i < judge.tally().parts().size(); ++i) {
    print_part(judge, verdict, i);
  }
  return !verdict.violations().empty() ? kWrong : weaknesses.empty() ? 0 : kProvesNothing;
}

}  // namespace godwit::checker
