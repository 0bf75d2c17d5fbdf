// Users holds everybody who can log in by password or SCRAM: the stored users, and behind them
// those of the password file.
//
// It is immutable and is copied in constant time. Thread: any.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "broker/access/passwords/stand_ins.h"

namespace godwit::access {

// Returns the hash that is in force, or an empty text for a user who is unknown or removed.
[[nodiscard]] inline std::string hash_in_force(std::string_view name, const StoredUsers& stored,
                                               const PasswordFile& file) {
  const std::string* in_file = file.find(name);
  return stored.find(name).value_or(in_file != nullptr ? *in_file : std::string());
}

class Users {
 public:
  // `sha256` outlives this object and its copies.
  Users(PasswordFile file, const Sha256& sha256)
      : file_(std::make_shared<const PasswordFile>(std::move(file))),
        stand_ins_(std::make_shared<const StandIns>(*file_, sha256)) {}

  // Returns the users of the same file with other stored users.
  [[nodiscard]] Users with(StoredUsers stored) const {
    Users users = *this;
    users.stored_ = std::move(stored);
    return users;
  }

  [[nodiscard]] std::string hash(std::string_view name) const {
    return hash_in_force(name, stored_, *file_);
  }
  [[nodiscard]] std::string stand_in_hash(std::string_view name) const {
    return stand_ins_->hash(name, stored_);
  }
  [[nodiscard]] ScramVerifier stand_in_verifier(std::string_view name) const {
    return stand_ins_->verifier(name, stored_);
  }
  [[nodiscard]] bool has_verifiers() const {
    return stand_ins_->file_has_verifiers() || !stored_.verifiers().empty();
  }

 private:
  std::shared_ptr<const PasswordFile> file_;
  std::shared_ptr<const StandIns> stand_ins_;
  StoredUsers stored_;
};

}  // namespace godwit::access
