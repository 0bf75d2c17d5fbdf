// A Grant holds what an authenticator has said about a client: roles, attributes and rules. It is
// stored with the session, because other nodes judge the client's queue and will. It never holds a
// token. The end of a login is kept beside it, so that clients with equal rights share one grant.
//
// A Grant is a handle of eight bytes to immutable terms. Any thread may hold a copy. It is pure.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "broker/access/permission.h"

namespace godwit::access {

inline constexpr std::size_t kGrantRolesMax = 256;
inline constexpr std::size_t kGrantAttributesMax = 32;
inline constexpr std::size_t kGrantRulesMax = 128;
inline constexpr std::size_t kGrantBytesMax = 16'384;

// Each `source` names the claim, field or column that something came from, for `explain`.
struct GrantTerms {
  struct Attribute {
    std::string name;
    std::string value;
    std::string source = {};
  };

  std::string authenticator = {};
  std::vector<std::string> roles = {};
  std::string roles_source = {};
  std::vector<Attribute> attributes = {};
  std::vector<Permission> rules = {};  // The first that applies decides.
  // It is set if the login came with a list of rules, even an empty one. What no rule allows is
  // then denied, also on a node without a rules file.
  std::string rules_source = {};
  bool is_superuser = false;  // Only a `deny` of the operator restricts the client.
  // The client of a gateway would have its user name as client id over MQTT.
  bool binds_client_id = false;

  // The roles must be sorted, as those of a Grant are.
  [[nodiscard]] bool has_role(std::string_view role) const;
  [[nodiscard]] const Attribute* attribute(std::string_view name) const;
  // Returns true if the grant itself allows or denies anything.
  [[nodiscard]] bool decides() const { return is_superuser || !rules_source.empty(); }
};

class Grant {
 public:
  // A login by password, certificate or pre-shared key has the empty grant.
  Grant() = default;
  // Fails for terms beyond the bounds, and for texts that are no MQTT strings.
  [[nodiscard]] static Result<Grant> make(GrantTerms terms);
  // Reads the result of `encoded`. Unreadable bytes give a grant under which nothing is allowed.
  [[nodiscard]] static Grant decode(std::string_view bytes);

  Grant(const Grant& other) : body_(other.body_) {
    if (body_ != nullptr) {
      body_->holders.fetch_add(1, std::memory_order_relaxed);
    }
  }
  Grant(Grant&& other) noexcept : body_(std::exchange(other.body_, nullptr)) {}
  Grant& operator=(Grant other) noexcept {
    std::swap(body_, other.body_);
    return *this;
  }
  ~Grant() {
    if (body_ != nullptr) [[unlikely]] {
      release();
    }
  }

  [[nodiscard]] bool empty() const { return body_ == nullptr; }
  // The grant must not be empty.
  [[nodiscard]] const GrantTerms* operator->() const { return &body_->terms; }
  [[nodiscard]] bool is_unreadable() const { return !empty() && body_->is_unreadable; }
  // Says whether the grant, which is not empty, would be unreadable for version 0.3.0.
  [[nodiscard]] bool is_extended() const;
  // The bytes are part of the store's format. The empty grant has none.
  [[nodiscard]] std::string_view encoded() const {
    return empty() ? std::string_view() : body_->encoded;
  }
  friend bool operator==(const Grant& a, const Grant& b) { return a.encoded() == b.encoded(); }

 private:
  friend class SharedGrants;
  struct Body {
    GrantTerms terms;
    std::string encoded;
    bool is_unreadable = false;
    mutable std::atomic<std::size_t> holders = 1;
  };
  explicit Grant(const Body* body) : body_(body) {}
  void release();

  const Body* body_ = nullptr;
};

// Gives equal grants the same memory. Whenever it has doubled, it forgets those that are not in
// use. One thread at a time may use it.
class SharedGrants {
 public:
  [[nodiscard]] Grant share(Grant grant);
  [[nodiscard]] Grant decode(std::string_view bytes);
  [[nodiscard]] std::size_t size() const { return grants_.size(); }

 private:
  static constexpr std::size_t kSweepMin = 64;

  std::map<std::string_view, Grant, std::less<>> grants_;  // Each key points into its grant.
  std::size_t sweep_at_ = kSweepMin;
};

}  // namespace godwit::access
