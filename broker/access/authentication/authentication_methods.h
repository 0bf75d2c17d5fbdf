// AuthenticationMethods holds the methods of enhanced authentication (section 4.12) that a node
// offers, by name. One of them is SCRAM-SHA-256 (scram_sha256.h). A new method implements
// AuthenticationMethod and AuthenticationExchange, and is added to the list where the node is
// built.
//
// The object is immutable, and all threads share it.
#pragma once

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/access/authentication/authentication.h"

namespace godwit::access {

class AuthenticationMethod {
 public:
  virtual ~AuthenticationMethod() = default;
  // Returns the value of the Authentication Method property. It is compared byte for byte.
  [[nodiscard]] virtual std::string_view name() const = 0;
  [[nodiscard]] virtual std::unique_ptr<AuthenticationExchange> begin() const = 0;
};

class AuthenticationMethods {
 public:
  using List = std::vector<std::unique_ptr<const AuthenticationMethod>>;
  AuthenticationMethods() = default;
  explicit AuthenticationMethods(List methods) : methods_(std::move(methods)) {}

  // Runs one step. The result carries the exchange if the exchange continues.
  [[nodiscard]] AuthenticationResult step(ExchangeStep step) const;

 private:
  List methods_;
};

}  // namespace godwit::access
