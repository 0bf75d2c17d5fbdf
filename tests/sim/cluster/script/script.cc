#include "tests/sim/cluster/script/script.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <sstream>
#include <stdexcept>

namespace godwit::cluster_sim {

const std::string& Line::word(std::size_t index) const {
  if (index >= words.size()) {
    throw std::invalid_argument("a word is missing: " + text_of(*this));
  }
  return words[index];
}

Line& Line::with(const char* name, std::size_t value) {
  if (value != 0) {
    numbers[name] = value;
  }
  return *this;
}

Line first_line(const Script& script, std::string_view verb) {
  const auto found = std::ranges::find(script, verb, &Line::verb);
  return found == script.end() ? Line() : *found;
}

std::string text_of(const Line& line) {
  std::string text = (line.at == 0 ? "" : std::to_string(line.at) + " ") + line.verb;
  for (const std::string& word : line.words) {
    text.append(" ").append(word);
  }
  for (const auto& [name, value] : line.numbers) {
    text.append(" ").append(name).append("=").append(std::to_string(value));
  }
  return text;
}

std::string text_of(const Script& script) {
  std::string text;
  for (const Line& line : script) {
    text += text_of(line) + "\n";
  }
  return text;
}

std::size_t parse_number(std::string_view text) {
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  if (error != std::errc() || end != text.end()) {
    throw std::invalid_argument("this is no number: " + std::string(text));
  }
  return number;
}

namespace {

// A misspelt name would leave its fault out silently.
std::string known_name(const std::string& name) {
  static constexpr std::string_view kNumberNames =
      " batch_delay batches beat cache chunks clean count delay drop edges empty every exactly "
      "expiry "
      "for former kept "
      "frame_delay frames groups guest keep_alive lazy letters level made memory mixed most narrow "
      "no_local nodes noticed once oneway outdated partners parts patience pieces planned qos qos0 "
      "queue recopy refuses retain retained rolls_back "
      "room row seed shards short_logs size skew skip socket some "
      "spread stays steered stream sync threads tick tight to_one unfounded v3 will will_delay "
      "will_qos "
      "will_retain window workers write zones ";
  if (kNumberNames.find(" " + name + " ") == std::string_view::npos) {
    throw std::invalid_argument("no line has a number of this name: " + name);
  }
  return name;
}

}  // namespace

Script parse_script(const std::string& text) {
  Script script;
  std::istringstream rows(text);
  for (std::string row; std::getline(rows, row);) {
    std::istringstream words(row);
    Line line;
    if (!(words >> line.verb) || line.verb.starts_with('#')) {
      continue;
    }
    if (std::isdigit(static_cast<unsigned char>(line.verb.front())) != 0) {
      line.at = parse_number(line.verb);
      words >> line.verb;
    }
    for (std::string word; words >> word;) {
      if (const std::size_t sign = word.find('='); sign == std::string::npos) {
        line.words.push_back(word);
      } else {
        line.numbers[known_name(word.substr(0, sign))] = parse_number(word.substr(sign + 1));
      }
    }
    script.push_back(std::move(line));
  }
  return script;
}

}  // namespace godwit::cluster_sim
