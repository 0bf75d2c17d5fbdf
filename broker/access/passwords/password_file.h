// PasswordFile holds user names and password hashes. The file has one user per line:
// `name:$argon2id$v=19$m=…,t=…,p=…$salt$hash`, or `name:SCRAM-SHA-256$…` for a user who may prove
// the password without sending it (scram_verifier.h). Mosquitto's hashes are read too
// (mosquitto_hash.h). Comments and blank lines are skipped. A name with spaces around it is valid
// as written, and also without the spaces unless another user has that name. `godwit passwd` writes
// the file. The class is pure; it hashes through the port below.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace godwit::access {

// Hashes passwords; broker/access/crypto implements it. It is slow on purpose (tens of milliseconds
// and 19 MiB), so calls come from a bounded pool of threads, never from an I/O thread. Thread: any.
class PasswordHasher {
 public:
  virtual ~PasswordHasher() = default;
  [[nodiscard]] virtual Result<std::string> hash(std::string_view password) const = 0;
  // Takes constant time in the password. Also returns false for a hash that cannot be parsed.
  [[nodiscard]] virtual bool verify(std::string_view encoded_hash,
                                    std::string_view password) const = 0;
};

class PasswordFile {
 public:
  // Reports all errors at once, each with file and line.
  [[nodiscard]] static Result<PasswordFile, std::vector<Error>> parse(std::string_view text,
                                                                      std::string_view file_name);

  // Returns the user's hash, or null for an unknown user (see stand_ins.h for that case).
  [[nodiscard]] const std::string* find(std::string_view user_name) const;
  // Returns a hash that belongs to no user and has the current default cost.
  [[nodiscard]] static std::string_view dummy_hash();
  using Hashes = std::map<std::string, std::string, std::less<>>;
  [[nodiscard]] const Hashes& hashes() const { return hashes_; }  // By user name.

  void set(std::string_view user_name, std::string_view encoded_hash);
  bool erase(std::string_view user_name);
  // Returns all entries in the format of the file, sorted by name and without comments.
  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::size_t size() const { return hashes_.size() - second_names_.size(); }
  // Says whether `hashes` has this name only because a line has it with spaces around it.
  [[nodiscard]] bool is_second_name(const std::string& user_name) const {
    return second_names_.contains(user_name);
  }
  // Returns warnings, with file and line, about accepted lines that may be mistakes.
  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

  // Says whether the file can hold this name: it is not empty, has no `:` and no control character,
  // and has at most 256 bytes.
  [[nodiscard]] static bool valid_user_name(std::string_view user_name);
  // Says whether the name is valid and its line would not be read as a comment.
  [[nodiscard]] static bool can_be_added(std::string_view user_name);

 private:
  Hashes hashes_;
  std::set<std::string> second_names_;  // Names that `hashes_` also has with spaces around them.
  std::vector<std::string> warnings_;
};

}  // namespace godwit::access
