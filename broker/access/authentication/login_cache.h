// LoginCache recognises the password with which each user last logged in, so that a returning
// client costs a keyed hash of a microsecond instead of a password hash.
//
// It holds fingerprints (PasswordAuthenticator::fingerprint) and no passwords. Only users of the
// password file get an entry, which bounds its size.
//
// The class is pure, and one thread at a time may use it.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "broker/access/sha256.h"

namespace godwit::access {

class LoginCache {
 public:
  // Checks a login that has just arrived. Fast replies would let an attacker try passwords without
  // the cost of a hash, so after one miss the user's logins have to queue again.
  [[nodiscard]] bool admits_at_once(std::string_view user_name, const Digest256& fingerprint) {
    const auto found = by_user_.find(user_name);
    if (found == by_user_.end()) {
      return false;
    }
    Entry& entry = found->second;
    entry.skips_queue = equal_in_constant_time(entry.fingerprint, fingerprint) && entry.skips_queue;
    return entry.skips_queue;
  }
  // Checks a login at the head of the queue. After a miss, the caller computes the password hash.
  [[nodiscard]] bool knows(std::string_view user_name, const Digest256& fingerprint) const {
    const auto found = by_user_.find(user_name);
    return found != by_user_.end() &&
           equal_in_constant_time(found->second.fingerprint, fingerprint);
  }
  void remember(const std::string& user_name, const Digest256& fingerprint) {
    by_user_[user_name] = {fingerprint, true};
  }
  void keep_only(const std::function<bool(std::string_view user_name)>& exists) {
    std::erase_if(by_user_, [&](const auto& entry) { return !exists(entry.first); });
  }

 private:
  struct Entry {
    Digest256 fingerprint{};
    bool skips_queue = false;
  };
  std::map<std::string, Entry, std::less<>> by_user_;
};

}  // namespace godwit::access
