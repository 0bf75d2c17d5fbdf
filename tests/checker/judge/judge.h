// Reads a whole history and reports the violations. Memory grows with the number of publishes, not
// of events. Thread: one.
#pragma once

#include <string>
#include <vector>

#include "tests/checker/judge/facts.h"
#include "tests/checker/judge/rule.h"
#include "tests/checker/judge/tally.h"
#include "tests/checker/judge/verdict.h"

namespace godwit::checker {

class Judge {
 public:
  Judge();

  void see(const Event& event);
  // Call this once, after the last event.
  const Verdict& conclude();

  [[nodiscard]] const Facts& facts() const { return facts_; }
  [[nodiscard]] const Tally& tally() const { return tally_; }

 private:
  Facts facts_;
  Verdict verdict_;
  Bench bench_{facts_, Words(facts_), verdict_};
  Tally tally_;
  Rules rules_;
};

// Judges the file. Prints each violation on a line, then the counts between the faults as lines of
// JSON. Returns the exit status of the program.
[[nodiscard]] int judge_file(const std::string& path);

}  // namespace godwit::checker
