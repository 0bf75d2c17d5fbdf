#include "broker/access/passwords/stored_users.h"

#include <iterator>
#include <utility>

#include "base/encoding/siphash.h"
#include "broker/access/passwords/drawn_secret.h"
#include "broker/access/passwords/scram_verifier.h"

namespace godwit::access {

bool StoredUsers::set(std::string_view name, std::optional<std::string_view> hash) {
  const std::optional<std::string> former = find(name);
  if (former == hash) {
    return false;
  }
  if (former) {
    map_for(*former).erase(name);
    toggle_in_digest(name, *former);
  }
  if (hash) {
    map_for(*hash).set(name, *hash);
    toggle_in_digest(name, *hash);
  }
  return true;
}

// All maps are searched, so that an unknown name does not take longer.
std::optional<std::string> StoredUsers::find(std::string_view name) const {
  std::optional<std::string> found;
  for (const PackedMap* map : {&verifiers_, &passwords_, &rest_}) {
    if (auto hash = map->find(name)) {
      found = std::move(hash);
    }
  }
  return found;
}

std::map<std::string, std::string> StoredUsers::after(std::string_view name,
                                                      std::size_t count) const {
  std::map<std::string, std::string> users;
  for (const PackedMap* map : {&verifiers_, &passwords_, &rest_}) {
    std::size_t taken = 0;
    map->scan(std::string(name) + '\0', [&](std::string_view next, std::string_view hash) {
      users.emplace(next, hash);
      return ++taken < count;
    });
  }
  while (users.size() > count) {
    users.erase(std::prev(users.end()));
  }
  return users;
}

PackedMap& StoredUsers::map_for(std::string_view hash) {
  if (hash.empty() || hash.starts_with(kDrawnPrefix)) {
    return rest_;
  }
  return ScramVerifier::is_form(hash) ? verifiers_ : passwords_;
}

void StoredUsers::toggle_in_digest(std::string_view name, std::string_view hash) {
  if (&map_for(hash) == &rest_) {
    return;
  }
  for (std::size_t half = 0; half < digest_.size(); ++half) {
    digest_[half] ^= siphash({siphash({}, as_bytes(name)), half}, as_bytes(hash));
  }
}

}  // namespace godwit::access
