// A stand-in is a dummy hash for a user that does not exist, so that neither the timing nor the
// content of a reply reveals which users exist.
//
// A name keeps its stand-in as long as the file is unchanged. Stand-ins take their costs from the
// entries of the file, in the proportion in which they occur there. The key that selects them is
// derived from the file's contents. So they cannot be predicted without reading the file, and every
// node with that file gives the same replies. A change of the file changes the salts of stand-ins,
// but not the salts of users.
//
// The class is pure. After construction, any thread may use it.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "broker/access/passwords/password_file.h"
#include "broker/access/passwords/scram_verifier.h"
#include "broker/access/sha256.h"

namespace godwit::access {

class StandIns {
 public:
  // `sha256` outlives this object.
  StandIns(const PasswordFile& file, const Sha256& sha256);

  // Returns a hash to verify against. Ignore the outcome: the hash may be another user's.
  [[nodiscard]] std::string_view hash(std::string_view user_name) const;
  // Returns a verifier with keys that no password matches.
  [[nodiscard]] ScramVerifier verifier(std::string_view user_name) const;

 private:
  [[nodiscard]] Digest256 draw(std::string_view purpose, std::string_view user_name) const;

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
