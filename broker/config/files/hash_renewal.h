// Replaces Mosquitto's weak password hashes with Argon2id in the password file. That needs the
// password, so it happens when a user logs in.
//
// Only a line that still has the old hash is changed, and the file is replaced in one step. A file
// that is read-only or is itself a mount point is not changed, and its users go on logging in with
// the old hashes.
//
// Owner: the authenticators that were made from one load of the file. Thread: any; `verify` may
// block on the disk.
#pragma once

#include <cstddef>
#include <mutex>
#include <set>
#include <string>
#include <string_view>

#include "base/telemetry/log.h"
#include "broker/access/passwords/password_edit.h"
#include "broker/access/passwords/password_file.h"

namespace godwit::config {

[[nodiscard]] std::size_t count_mosquitto_hashes(const access::PasswordFile& users);

class RenewingHasher final : public access::PasswordHasher {
 public:
  // A large file is written in batches, so that renewing all hashes takes at most this many writes.
  static constexpr std::size_t kRewritesMax = 64;

  // `hasher` and the sink of `log` outlive this object. `users` is the content of `file`.
  RenewingHasher(const access::PasswordHasher& hasher, std::string file,
                 const access::PasswordFile& users, Log log);
  RenewingHasher(const RenewingHasher&) = delete;
  RenewingHasher& operator=(const RenewingHasher&) = delete;
  // Writes the last batch.
  ~RenewingHasher() override;

  [[nodiscard]] Result<std::string> hash(std::string_view password) const override;
  [[nodiscard]] bool verify(std::string_view encoded_hash,
                            std::string_view password) const override;

 private:
  void renew(std::string_view old_hash, std::string_view password) const;
  void write_batch() const;
  void give_up(std::string_view why) const;

  const access::PasswordHasher& hasher_;
  const std::string file_;
  const std::size_t batch_size_;
  const Log log_;

  // The threads of the authentication pool share these members. Both collections hold each hash of
  // the file at most once.
  mutable std::mutex mutex_;
  mutable std::set<std::string, std::less<>> due_;  // A stored user's hash is not among these.
  mutable access::NewHashes batch_;
  mutable bool has_given_up_ = false;
};

}  // namespace godwit::config
