// The notes of an import tell the user about each difference from Mosquitto and each mistake.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace godwit::cli {

// The notes are printed in the order of these kinds.
enum class NoteKind : std::uint8_t { kAllowsMore, kLeftOut, kDiffers, kNotNeeded, kCount };

class ImportNotes {
 public:
  // `place` is "file:line", or empty for a general note. `text` is one or more sentences.
  void add(NoteKind kind, std::string_view place, std::string_view text);
  void add(const ImportNotes& others);
  // If there is a mistake, the import writes no file.
  void add_mistake(std::string_view place, std::string_view text);

  [[nodiscard]] const Problems& mistakes() const { return mistakes_; }
  [[nodiscard]] const std::vector<std::string>& of(NoteKind kind) const {
    return lines_.at(static_cast<std::size_t>(kind));
  }
  // Returns all notes under their headings, safe to print on a terminal.
  [[nodiscard]] std::string text() const;

 private:
  std::array<std::vector<std::string>, static_cast<std::size_t>(NoteKind::kCount)> lines_;
  Problems mistakes_;
};

// A line of one of Mosquitto's files that is neither empty nor a comment.
struct ImportLine {
  std::string place;
  std::string_view text;  // Without surrounding blanks.
};

// The most lines that an import takes from one file, without comments.
inline constexpr std::size_t kImportLinesMax = 500'000;

// The returned lines point into `text`. Too many lines are a mistake, and the result is empty then.
[[nodiscard]] std::vector<ImportLine> import_lines(std::string_view text, std::string_view file,
                                                   ImportNotes& notes);
[[nodiscard]] std::string_view without_blanks_around(std::string_view text);
// Removes the first word and the blanks after it from `text`, and returns the word.
std::string_view take_first_word(std::string_view& text);

}  // namespace godwit::cli
