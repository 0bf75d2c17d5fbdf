// Reads the files of `godwit ctl users import`, as editors and spreadsheets save them. A line that
// could mean two things is refused, because it would become a user who can log in. The code is
// pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/access/passwords/imported_hash.h"

namespace godwit::cli {

// The texts are views into the file, or into UserList::texts.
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

struct UserList {
  std::vector<ListedUser> users;  // They are in the order of their names.
  std::deque<std::string> texts;
  std::vector<std::string> notes;  // These say what was left out.
};

// These are the values of --hash, in the order of access::ImportedHash::Form.
inline constexpr std::array<std::string_view, 4> kDigestForms{"sha256-prefix", "sha256-suffix",
                                                              "pbkdf2-sha256", "pbkdf2-sha512"};

// A table with bare digests does not say how they were made.
struct DigestForm {
  access::ImportedHash::Form form;
  std::uint32_t iterations;
};

// An error never repeats the text of a line, which may be a password.
[[nodiscard]] Result<UserList> read_user_list(std::string_view text, std::string_view file,
                                              ListOf kind, std::optional<DigestForm> digests = {});

}  // namespace godwit::cli
