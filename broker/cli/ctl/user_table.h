// Reads the users of a table whose columns have names: CSV with a heading, or JSON. EMQX has both
// forms. The code is pure.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <algorithm>

namespace godwit::cli {

struct UserRow {
  std::size_t line = 0;
  std::string name = {};
  std::string hash = {};
  std::string salt = {};
  bool is_superuser = false;
  std::string_view fault = {};  // It quotes nothing of the row.

  // A value in an unknown column is a fault, because it may say that the user is locked.
  void take(std::string_view column, std::string_view value);
};

inline constexpr std::string_view kCellSeparators = ",;\t";
[[nodiscard]] std::string_view unquoted_cell(std::string_view cell);

class Heading {
 public:
  // Returns nothing unless a cell of the line is a usual word for the column of names.
  [[nodiscard]] static std::optional<Heading> parse(std::string_view line,
                                                    std::string_view separators);
  [[nodiscard]] bool has_one_column() const {
    return std::ranges::count(columns_, "") + 1 == std::ssize(columns_);
  }
  [[nodiscard]] UserRow read(std::string_view line, std::size_t number) const;

 private:
  char separator_ = ',';
  std::vector<std::string_view> columns_;
};

// A name in braces, as Windows writes a GUID, is not taken for JSON.
[[nodiscard]] bool looks_like_json(std::string_view text);
// Reads a list of names or of objects, or one object after the other. The last row may be a fault.
void read_json_rows(std::string_view text, const std::function<void(UserRow)>& take);

}  // namespace godwit::cli
