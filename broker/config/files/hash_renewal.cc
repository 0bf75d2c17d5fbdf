#include "broker/config/files/hash_renewal.h"

#include <algorithm>
#include <utility>

#include "base/os/text_decode.h"
#include "base/os/user_file.h"
#include "broker/access/passwords/mosquitto_hash.h"
#include "broker/access/passwords/password_limits.h"

namespace godwit::config {
namespace {

// Returns whether the file had one of the old hashes.
Result<bool> write_new_hashes(const std::string& file, const access::NewHashes& hashes) {
  const Result<std::string> bytes = os::read_file(file, access::kPasswordFileBytesMax);
  if (!bytes) {
    return fail(bytes.error());
  }
  const Result<std::string> text = os::decode_text(*bytes);
  if (!text || !access::PasswordFile::parse(*text, file)) {
    return fail(Error{file + ": has been changed and has mistakes now"});
  }
  const std::string renewed = access::with_new_hashes(*text, hashes);
  if (renewed == access::with_new_hashes(*text, {})) {
    return false;  // Another node or `godwit passwd FILE USER` has replaced the hashes already.
  }
  auto written = os::replace_file(file, renewed, {.keep_mode = true, .only_if_it_holds = *bytes});
  if (!written) {
    return fail(std::move(written.error()));
  }
  return true;
}

}  // namespace

std::size_t count_mosquitto_hashes(const access::PasswordFile& users) {
  return static_cast<std::size_t>(std::ranges::count_if(users.hashes(), [&](const auto& user) {
    return !users.is_second_name(user.first) && access::MosquittoHash::is_form(user.second);
  }));
}

RenewingHasher::RenewingHasher(const access::PasswordHasher& hasher, std::string file,
                               const access::PasswordFile& users, Log log)
    : hasher_(hasher),
      file_(std::move(file)),
      batch_size_((count_mosquitto_hashes(users) + kRewritesMax - 1) / kRewritesMax),
      log_(std::move(log)) {
  for (const auto& [name, its_hash] : users.hashes()) {
    if (access::MosquittoHash::is_form(its_hash)) {
      due_.insert(its_hash);
    }
  }
}

RenewingHasher::~RenewingHasher() { write_batch(); }

Result<std::string> RenewingHasher::hash(std::string_view password) const {
  return hasher_.hash(password);
}

bool RenewingHasher::verify(std::string_view encoded_hash, std::string_view password) const {
  const bool fits = hasher_.verify(encoded_hash, password);
  if (fits && access::MosquittoHash::is_form(encoded_hash)) {
    renew(encoded_hash, password);
  }
  return fits;
}

void RenewingHasher::renew(std::string_view old_hash, std::string_view password) const {
  std::unique_lock lock(mutex_);
  if (has_given_up_ || due_.erase(std::string(old_hash)) == 0) {
    return;
  }
  if (!os::is_writable_file(file_)) {
    give_up(file_ + ": is read-only, or no regular file");
    return;
  }
  lock.unlock();
  Result<std::string> new_hash = hasher_.hash(password);
  lock.lock();
  if (!new_hash) {
    give_up(new_hash.error().text);
    return;
  }
  batch_.emplace(old_hash, std::move(*new_hash));
  if (batch_.size() >= batch_size_) {
    write_batch();
  }
}

void RenewingHasher::write_batch() const {
  if (batch_.empty() || has_given_up_) {
    return;
  }
  // A login never waits for another process. If the lock is taken, a later call writes the batch.
  const os::FolderLock lock(file_, os::FolderLock::Wait::kNo);
  if (lock.is_taken_by_another()) {
    return;
  }
  const Result<bool> written = write_new_hashes(file_, batch_);
  if (!written) {
    give_up(written.error().text);
  } else if (*written) {
    log_.info("password_hashes_renewed",
              {{"file", file_}, {"hashes", std::to_string(batch_.size())}});
  }
  batch_.clear();
}

void RenewingHasher::give_up(std::string_view why) const {
  has_given_up_ = true;
  log_.warn("password_hashes_kept",
            {{"problem", why},
             {"detail",
              "users go on logging in with Mosquitto's hashes, which are quick to crack; "
              "`godwit passwd FILE USER` replaces one"}});
}

}  // namespace godwit::config
