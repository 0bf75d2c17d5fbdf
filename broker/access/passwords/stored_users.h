// StoredUsers holds the users whom operators have stored in the cluster, each with a hash. The
// empty hash marks a user who is removed, although a password file may have the name.
//
// It is a pure value that is copied in constant time. Each thread uses a copy of its own.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/containers/packed_map.h"

namespace godwit::access {

class StoredUsers {
 public:
  // Without `hash`, the name is forgotten. Returns whether anything has changed.
  bool set(std::string_view name, std::optional<std::string_view> hash);

  [[nodiscard]] std::optional<std::string> find(std::string_view name) const;
  // Returns the hashes of the first `count` names that follow `name`.
  [[nodiscard]] std::map<std::string, std::string> after(std::string_view name,
                                                         std::size_t count) const;
  [[nodiscard]] std::size_t size() const {
    return verifiers_.size() + passwords_.size() + rest_.size();
  }

  // Stand-ins are chosen among the verifiers of SCRAM and the other hashes of chosen passwords.
  [[nodiscard]] const PackedMap& verifiers() const { return verifiers_; }
  [[nodiscard]] const PackedMap& passwords() const { return passwords_; }
  // The digest covers those two. It is as secret as they are, and does not depend on the order of
  // changes, so all nodes have the same.
  using Digest = std::array<std::uint64_t, 2>;
  [[nodiscard]] const Digest& digest() const { return digest_; }

 private:
  [[nodiscard]] PackedMap& map_for(std::string_view hash);
  void toggle_in_digest(std::string_view name, std::string_view hash);

  PackedMap verifiers_;
  PackedMap passwords_;
  PackedMap rest_;  // These users have drawn secrets, or are removed.
  Digest digest_{};
};

}  // namespace godwit::access
