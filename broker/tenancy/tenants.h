// Tenants holds the tenants that are in force on a node, and chooses one for a login. A doubtful
// login is refused, because a client without a tenant sees the topics of all.
//
// The class is pure. A copy takes constant time, and a change or a choice takes time in proportion
// to the logarithm of all tenants. Threads share immutable copies.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/containers/packed_map.h"
#include "base/containers/shared_map.h"
#include "broker/access/principal.h"
#include "broker/mqtt/types/reason_code.h"
#include "broker/tenancy/account.h"

namespace godwit::tenancy {

// A removed tenant has no mount any more. It only keeps the clients of its selectors out.
enum class State : std::uint8_t { kActive, kSuspended, kRemoving, kRemoved };
[[nodiscard]] std::string_view name_of(State state);

struct Tenant {
  Definition definition;
  State state = State::kActive;
  bool is_stored = false;
  std::string root = {};                  // Tenants::set fills in these two.
  std::shared_ptr<Account> account = {};  // It lasts for as long as the name is in force.

  [[nodiscard]] bool is_like(const Tenant& other) const {
    return definition == other.definition && state == other.state && is_stored == other.is_stored;
  }
};
using SharedTenant = std::shared_ptr<const Tenant>;

struct Refusal {
  mqtt::ReasonCode reason;
  std::string_view explanation;  // This is for the client, so it names no tenant.
  std::string cause = {};        // This is for the operator.
};

class Tenants {
 public:
  // Only the result of this call may be changed, until it is copied.
  [[nodiscard]] Tenants next_edition() const;
  void set_options(Options options) { options_ = std::move(options); }
  // The definition has no flaw.
  void set(Tenant tenant);
  void erase(std::string_view name);
  // Notes that a tenant with this root was removed at this time of the shards.
  void set_former(std::string_view root, std::uint64_t milliseconds);

  // Returns false if no login has anything to do with tenants.
  [[nodiscard]] bool is_in_use() const {
    return !by_name_.empty() || options_.required || !options_.attribute.empty();
  }
  [[nodiscard]] const Options& options() const { return options_; }
  // Returns null for an unknown name.
  [[nodiscard]] const Tenant* find(std::string_view name) const;
  // Visits the tenants behind this name in the order of their names, until `visit` returns false.
  void scan(std::string_view after, const std::function<bool(const Tenant&)>& visit) const;
  // Visits the tenants whose quotas need the counts of other nodes, in no order.
  void for_each_counted(const std::function<void(const Tenant&)>& visit) const;
  [[nodiscard]] bool has_counted() const { return !counted_.empty(); }

  // The value is null for a client without a tenant.
  [[nodiscard]] Result<SharedTenant, Refusal> choose(const access::Principal& who,
                                                     std::string_view listener) const;

  // Returns the other tenants whose root lies within that of the definition, or contains it.
  [[nodiscard]] std::vector<std::string> nested_with(const Definition& definition) const;
  // Returns another tenant that is sure to take some of the same clients, or an empty text.
  [[nodiscard]] std::string rival_of(const Definition& definition) const;
  // No tenant may read a message of this topic from this time or before. 0 hides nothing.
  [[nodiscard]] std::uint64_t hidden_until(std::string_view topic) const;

 private:
  using Visit = std::function<void(const SharedTenant&)>;
  // Visits the tenants whose first selector is of this kind and takes the value.
  void for_each_taking(char kind, std::string_view value, const Visit& visit) const;
  [[nodiscard]] Result<SharedTenant, Refusal> without_tenant(const access::Principal& who) const;
  [[nodiscard]] Result<SharedTenant, Refusal> checked(const SharedTenant& tenant) const;
  void index(const SharedTenant& tenant, bool adds);
  void count_nesting(const std::string& name, bool adds);

  Edition edition_{};
  Options options_;
  SharedMap<SharedTenant> by_name_;
  SharedMap<SharedTenant> counted_;
  PackedMap names_;
  // A tenant is listed under its first selector. The key is the kind of that, and its text.
  SharedMap<std::vector<SharedTenant>> by_selector_;
  // This counts the keys that end in `*`, by their kind and the size of their prefix.
  std::map<std::pair<char, std::size_t>, std::size_t> prefixes_;
  // A key of these two is a selector's key or a root, a zero byte, and a name. They have no removed
  // tenants.
  PackedMap selectors_;
  PackedMap roots_;
  SharedMap<std::size_t> nestings_;  // A tenant that is nested with so many others takes no client.
  SharedMap<std::uint64_t> formers_;
};

}  // namespace godwit::tenancy
