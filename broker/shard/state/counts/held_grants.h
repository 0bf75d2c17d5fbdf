// HeldGrants gives equal grants of a shard the same memory, and counts that memory for the budget.
// Unlike access::SharedGrants it forgets a grant with its last holder, so the count falls at once.
//
// Sessions and Wills each own one, and use it on the shard's thread.
#pragma once

#include <cstddef>
#include <map>
#include <string_view>

#include "broker/access/grant.h"

namespace godwit::shard {

class HeldGrants {
 public:
  // Counts a holder of the grant, and makes it share the memory of the others.
  void hold(access::Grant& grant) {
    if (grant.empty()) {
      return;
    }
    Held& held = all_.try_emplace(grant.encoded(), Held{grant}).first->second;
    bytes_ += held.holders++ == 0 ? cost_of(grant) : 0;
    grant = held.grant;
  }

  // Empties a grant that `hold` has counted.
  void release(access::Grant& grant) {
    if (!grant.empty() && --all_.at(grant.encoded()).holders == 0) {
      bytes_ -= cost_of(grant);
      all_.erase(grant.encoded());
    }
    grant = {};
  }

  [[nodiscard]] bool empty() const { return all_.empty(); }
  // Returns the approximate memory of all grants.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  struct Held {
    access::Grant grant;
    std::size_t holders = 0;
  };

  // A grant holds its texts twice: encoded and as terms.
  [[nodiscard]] static std::size_t cost_of(const access::Grant& grant) {
    constexpr std::size_t kListedBytes = 320;
    std::size_t bytes = kListedBytes + 2 * grant.encoded().size() +
                        grant->roles.size() * sizeof(std::string) +
                        grant->attributes.size() * sizeof(access::GrantTerms::Attribute);
    for (const access::Permission& rule : grant->rules) {
      bytes += sizeof(rule) + rule.pattern.size() * sizeof(access::PatternLevel);
    }
    return bytes;
  }

  std::map<std::string_view, Held> all_;  // Each key points into its grant.
  std::size_t bytes_ = 0;
};

}  // namespace godwit::shard
