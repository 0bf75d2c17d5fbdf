// The Outcome of a run has what went wrong, and counts of what happened.
#pragma once

#include <map>
#include <string>

#include "tests/sim/cluster/judge/excuses.h"

namespace godwit::cluster_sim {

inline constexpr std::string_view kExcusePrefix = "excuse ";
[[nodiscard]] inline std::string name_of(const Quotation& one) {
  return std::string(kExcusePrefix).append(one.page).append(": ").append(one.words);
}

struct Outcome {
  // An empty text is no finding. A kind is one word.
  void find(const std::string& kind, const std::string& text) {
    if (!text.empty()) {
      findings.emplace(kind, text);
    }
  }
  // Counts the excuse if it applies, and returns whether it does.
  bool excuses(Excuse excuse, bool applies = true) {
    if (applies) {
      ++counts[name_of(kExcuses.at(static_cast<std::size_t>(excuse)))];
    }
    return applies;
  }

  std::map<std::string, std::string> findings;  // The first of each kind.
  std::map<std::string, std::size_t> counts;
};

}  // namespace godwit::cluster_sim
