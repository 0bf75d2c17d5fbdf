// Namesakes tells a new user from an earlier one with the same name (P-17). A name that was gone
// and comes back with another hash is somebody else's. One that comes back with its former hash is
// not, so a password file that is wrong for a while costs no session.
//
// It knows only what this process has seen. Owned by the shard server, used on its thread. Pure.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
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
        names_[name].hash = hash;
        names_[name].left_at = shared;
      }
    }
  }

  void came(const Hashes& users) {
    for (const auto& [name, hash] : users) {
      const auto found = names_.find(name);
      if (found == names_.end() || found->second.left_at == nullptr) {
        continue;
      }
      Name& its = found->second;
      its = {.anothers_until = hash == its.hash ? its.anothers_until : its.left_at};
      if (its.anothers_until == nullptr) {
        names_.erase(found);
      }
    }
  }

  // Returns the epoch of the shard up to which the name was another user's, or 0.
  [[nodiscard]] records::Epoch until(std::string_view name, ShardId shard) const {
    const auto found = names_.find(name);
    return found == names_.end() || found->second.anothers_until == nullptr
               ? records::Epoch()
               : found->second.anothers_until->at(shard.value());
  }

 private:
  using Epochs = std::shared_ptr<const std::vector<records::Epoch>>;
  struct Name {
    Epochs anothers_until;
    Epochs left_at = {};  // This and the hash are set while the name is gone.
    std::string hash = {};
  };
  std::map<std::string, Name, std::less<>> names_;
};

}  // namespace godwit::shard_server
