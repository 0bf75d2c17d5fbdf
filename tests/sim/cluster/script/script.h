// A script is all that decides a run. It is a list of lines, each of which can be left out:
//
//   1500 hold at:a leader:kept/a for=5200 oneway=1
//
// A line has a time in milliseconds, a verb, words, and named numbers. README.md lists the verbs.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "tests/sim/cluster/script/number_names.h"

namespace godwit::cluster_sim {

struct Line {
  [[nodiscard]] std::size_t number(std::string_view name, std::size_t otherwise = 0) const {
    const auto found = numbers.find(name);
    return found == numbers.end() ? otherwise : found->second;
  }
  [[nodiscard]] bool has(std::string_view name) const { return number(name) != 0; }
  [[nodiscard]] Duration time(std::string_view name, std::size_t otherwise = 0) const {
    return std::chrono::milliseconds(number(name, otherwise));
  }
  // Throws std::invalid_argument if the line has fewer words.
  [[nodiscard]] const std::string& word(std::size_t index) const;
  // A value of 0 is left out.
  Line& with(NumberName name, std::size_t value = 1);

  std::size_t at = 0;
  std::string verb;
  std::vector<std::string> words = {};
  std::map<std::string, std::size_t, std::less<>> numbers = {};
};

using Script = std::vector<Line>;

// Returns an empty line if the script has none with this verb.
[[nodiscard]] Line first_line(const Script& script, std::string_view verb);

[[nodiscard]] std::string text_of(const Line& line);
[[nodiscard]] std::string text_of(const Script& script);
// A line that begins with # is a comment. Throws std::invalid_argument.
[[nodiscard]] Script parse_script(const std::string& text);
[[nodiscard]] std::size_t parse_number(std::string_view text);

}  // namespace godwit::cluster_sim
