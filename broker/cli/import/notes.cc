#include "broker/cli/import/notes.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/encoding/plain_text.h"

namespace godwit::cli {
namespace {

constexpr std::string_view kImportBlanks = " \t\r\v\f";

constexpr std::array<std::string_view, static_cast<std::size_t>(NoteKind::kCount)> kNoteHeadings = {
    "Godwit allows more than Mosquitto did", "Not carried over", "Works differently",
    "Not needed in Godwit"};

std::string at_place(std::string_view place, std::string_view text) {
  return fmt::format("{}{}{}", place, place.empty() ? "" : ": ", text);
}

}  // namespace

void ImportNotes::add(NoteKind kind, std::string_view place, std::string_view text) {
  lines_.at(static_cast<std::size_t>(kind)).push_back(printable(at_place(place, text)));
}

void ImportNotes::add(const ImportNotes& others) {
  for (std::size_t kind = 0; kind < lines_.size(); ++kind) {
    lines_[kind].insert(lines_[kind].end(), others.lines_[kind].begin(), others.lines_[kind].end());
  }
  config::add_problems(others.mistakes_, mistakes_);
}

void ImportNotes::add_mistake(std::string_view place, std::string_view text) {
  mistakes_.push_back(Error{printable(at_place(place, text))});
}

std::string ImportNotes::text() const {
  std::string text;
  for (std::size_t kind = 0; kind < lines_.size(); ++kind) {
    if (!lines_[kind].empty()) {
      text += fmt::format("\n{}:\n  {}\n", kNoteHeadings[kind], fmt::join(lines_[kind], "\n  "));
    }
  }
  return text;
}

std::string_view without_blanks_around(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kImportBlanks), text.size()));
  return text.substr(0, text.find_last_not_of(kImportBlanks) + 1);  // npos + 1 is 0.
}

std::string_view take_first_word(std::string_view& text) {
  const std::string_view word = text.substr(0, text.find_first_of(kImportBlanks));
  text = without_blanks_around(text.substr(word.size()));
  return word;
}

std::vector<ImportLine> import_lines(std::string_view text, std::string_view file,
                                     ImportNotes& notes) {
  std::vector<ImportLine> lines;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = without_blanks_around(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty() || line.starts_with('#')) {
      continue;
    }
    if (lines.size() == kImportLinesMax) {
      notes.add_mistake(file, fmt::format("has more than {} lines", kImportLinesMax));
      return {};
    }
    lines.push_back({fmt::format("{}:{}", file, number), line});
  }
  return lines;
}

}  // namespace godwit::cli
