// LoginCache recognises the password with which each user last logged in, so that a returning
// client costs a keyed hash of a microsecond instead of a password hash.
//
// It holds fingerprints (PasswordAuthenticator::fingerprint) and no passwords. Only users who
// exist have an entry, which bounds its size.
//
// The class is pure, and one thread at a time may use it.
#pragma once

#include <cstring>
#include <optional>
#include <string>
#include <string_view>

#include "base/containers/packed_map.h"
#include "broker/access/sha256.h"

namespace godwit::access {

class LoginCache {
 public:
  // Checks a login that has just arrived. Fast replies would let an attacker try passwords without
  // the cost of a hash, so after one miss the user's logins have to queue again.
  [[nodiscard]] bool admits_at_once(std::string_view user_name, const Digest256& fingerprint) {
    auto entry = by_user_.find(user_name);
    if (entry && !matches(*entry, fingerprint)) {
      entry->back() = kQueues;
      by_user_.set(user_name, *entry);
    }
    return entry && entry->back() == kSkipsQueue;
  }
  // Checks a login at the head of the queue. After a miss, the caller computes the password hash.
  [[nodiscard]] bool knows(std::string_view user_name, const Digest256& fingerprint) const {
    const auto entry = by_user_.find(user_name);
    return entry && matches(*entry, fingerprint);
  }
  void remember(std::string_view user_name, const Digest256& fingerprint) {
    by_user_.set(user_name, std::string(as_text(fingerprint)) + kSkipsQueue);
  }
  void forget(std::string_view user_name) { by_user_.erase(user_name); }

 private:
  static constexpr char kSkipsQueue = 's';
  static constexpr char kQueues = 'q';

  [[nodiscard]] static bool matches(const std::string& entry, const Digest256& fingerprint) {
    Digest256 known{};
    std::memcpy(known.data(), entry.data(), known.size());
    return equal_in_constant_time(known, fingerprint);
  }

  PackedMap by_user_;  // An entry is a fingerprint and one of the two letters.
};

}  // namespace godwit::access
