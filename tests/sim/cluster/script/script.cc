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

Line& Line::with(NumberName name, std::size_t value) {
  if (value != 0) {
    numbers[std::string(name.text)] = value;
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
        const std::string name = word.substr(0, sign);
        check_number_name(name);
        line.numbers[name] = parse_number(word.substr(sign + 1));
      }
    }
    script.push_back(std::move(line));
  }
  return script;
}

}  // namespace godwit::cluster_sim
