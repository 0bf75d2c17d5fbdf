// A stand-in is a dummy hash for a user that does not exist, so that neither the timing nor the
// content of a reply reveals which users exist.
//
// A name keeps its stand-in as long as the users are unchanged. Stand-ins take their costs from the
// file and the stored users, in the proportion in which they occur there. The key that selects them
// is derived from those hashes. So they cannot be predicted without reading the hashes, and every
// node with the same users gives the same replies. A change of a password changes the salts of
// stand-ins, but not the salts of users.
//
// Drawn secrets do not count. Among a million of them, a slow refusal would reveal the few users
// who have a password.
//
// The class is pure. After construction, any thread may use it.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "broker/access/passwords/password_file.h"
#include "broker/access/passwords/scram_verifier.h"
#include "broker/access/passwords/stored_users.h"
#include "broker/access/sha256.h"

namespace godwit::access {

class StandIns {
 public:
  // `sha256` outlives this object.
  StandIns(const PasswordFile& file, const Sha256& sha256);

  // Returns a hash to verify against. Ignore the outcome: the hash may be another user's.
  [[nodiscard]] std::string hash(std::string_view user_name, const StoredUsers& stored = {}) const;
  // Returns a verifier with keys that no password matches.
  [[nodiscard]] ScramVerifier verifier(std::string_view user_name,
                                       const StoredUsers& stored = {}) const;
  [[nodiscard]] bool file_has_verifiers() const { return !scram_costs_.empty(); }

 private:
  [[nodiscard]] Digest256 draw(std::string_view purpose, std::string_view user_name,
                               const StoredUsers& stored) const;

  const Sha256* sha256_;
  Digest256 key_;
  std::vector<std::string> hashes_;
  struct ScramCost {
    std::uint32_t iterations;
    std::size_t salt_size;
  };
  std::vector<ScramCost> scram_costs_;
};

}  // namespace godwit::access
