// Reads the files of `godwit ctl users import`, as editors and spreadsheets save them. A line that
// could mean two things is refused, because it would become a user who can log in. The code is
// pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace godwit::cli {

// The texts are views into the file.
struct ListedUser {
  std::string_view name;
  std::string_view value;  // This is the hash or the secret. It is empty if one is to be drawn.
  std::size_t line = 0;
};

enum class ListOf : std::uint8_t { kHashes, kHashesOrNames, kSecrets };

// Collects the mistakes of a file. It shows the first ones and counts the rest.
class LineFaults {
 public:
  explicit LineFaults(std::string_view file) : file_(file) {}
  void add(std::size_t line, std::string_view sentence);
  [[nodiscard]] Result<void> result() const;

 private:
  static constexpr std::size_t kShownMax = 20;

  std::string_view file_;
  std::string shown_;
  std::size_t count_ = 0;
};

// Returns the users in the order of their names. An error never repeats the text of a line, which
// may be a password.
[[nodiscard]] Result<std::vector<ListedUser>> read_user_list(std::string_view text,
                                                             std::string_view file, ListOf kind);

}  // namespace godwit::cli
