// Namesakes tells a new user from an earlier one with the same name (P-17). A name that was gone
// and comes back with another hash is somebody else's. One that comes back with its former hash is
// not, so a password file that is wrong for a while costs no session.
//
// It knows only what this process has seen. Owned by the shard server, used on its thread. Pure.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/access/passwords/mosquitto_hash.h"
#include "broker/access/passwords/password_file.h"
#include "broker/records/ids.h"

namespace godwit::shard_server {

class Namesakes {
 public:
  // Further names that leave are not remembered.
  static constexpr std::size_t kNamesMax = 100'000;

  using Hashes = access::PasswordFile::Hashes;

  // `epochs` has the newest epoch of each shard.
  void left(const Hashes& users, std::vector<records::Epoch> epochs) {
    const auto shared = std::make_shared<const std::vector<records::Epoch>>(std::move(epochs));
    for (const auto& [name, hash] : users) {
      // A login renews a hash of Mosquitto in the file, so another hash would prove nothing.
      if ((names_.size() < kNamesMax || names_.contains(name)) &&
          !access::MosquittoHash::is_form(hash)) {
        names_[name].gone = {hash, shared};
      }
    }
  }

  // Takes the users who are new, or have another hash now.
  void came(const Hashes& users) {
    for (const auto& [name, hash] : users) {
      const auto found = names_.find(name);
      if (found == names_.end()) {
        continue;
      }
      auto& [gone, replaced] = found->second;
      if (const auto last = std::exchange(gone, std::nullopt); last && last->hash != hash) {
        replaced = last;
      }
      if (!replaced || replaced->hash == hash) {
        names_.erase(found);
      }
    }
  }

  // Returns the epoch of the shard up to which the name was another user's, or 0.
  [[nodiscard]] records::Epoch until(std::string_view name, ShardId shard) const {
    const auto found = names_.find(name);
    return found != names_.end() && found->second.replaced
               ? found->second.replaced->epochs->at(shard.value())
               : records::Epoch();
  }

 private:
  struct Departure {
    std::string hash;
    std::shared_ptr<const std::vector<records::Epoch>> epochs;
  };
  struct Name {
    std::optional<Departure> gone;      // Nobody has the name at present.
    std::optional<Departure> replaced;  // Somebody else has had the name since.
  };
  std::map<std::string, Name, std::less<>> names_;
};

}  // namespace godwit::shard_server
