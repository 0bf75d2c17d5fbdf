// Implements SCRAM-SHA-256 (RFC 5802, RFC 7677) as a method of enhanced authentication. The client
// proves that it knows the password without sending it. The server proves that it knows the
// verifier.
//
// An exchange has two steps: client first → server first (AUTH 0x18), client final → server final
// (in CONNACK, or in AUTH 0x00). There is no channel binding. User names are compared byte for
// byte; `godwit passwd` takes only printable ASCII for SCRAM, which SASLprep leaves as it is.
//
// Any thread may use the class. It is pure apart from its ports.
#pragma once

#include <functional>
#include <memory>
#include <span>

#include "broker/access/authentication/authentication_methods.h"
#include "broker/access/authentication/users.h"

namespace godwit::access {

class ScramSha256 final : public AuthenticationMethod {
 public:
  struct Ports {
    const Sha256& sha256;
    // Fills the span with unpredictable bytes. Thread: any.
    std::function<void(std::span<std::byte>)> fill_random;
  };
  // The objects in `ports` outlive the method and its exchanges. Exchanges may outlive the method.
  ScramSha256(Users users, Ports ports);

  [[nodiscard]] std::string_view name() const override { return "SCRAM-SHA-256"; }
  [[nodiscard]] std::unique_ptr<AuthenticationExchange> begin() const override;

 private:
  class Exchange;
  struct Knowledge;

  const std::shared_ptr<const Knowledge> knowledge_;
};

}  // namespace godwit::access
