// An I/O thread asks through this interface whether credentials are valid.
#pragma once

#include <cstddef>
#include <optional>

#include "broker/access/authentication/authentication.h"
#include "broker/front/common/effects.h"

namespace godwit::net {

// Receives an answer that is not available at once. Thread: any.
class AuthenticationReply {
 public:
  virtual ~AuthenticationReply() = default;
  virtual void authenticated(front::ConnectionId connection,
                             access::AuthenticationResult result) = 0;
};

// Thread: any.
class AuthenticationService {
 public:
  virtual ~AuthenticationService() = default;
  // Returns the answer at once if it takes no work. Otherwise returns nothing, and another thread
  // gives exactly one answer to `later`, unless the service is stopped or the question is withdrawn
  // first. `later` outlives the service's work.
  [[nodiscard]] virtual std::optional<access::AuthenticationResult> request(
      front::Authenticate&& question, AuthenticationReply& later) = 0;
  // Drops the question of a client that has hung up, unless the work on it has begun.
  virtual void withdraw(front::ConnectionId connection, const AuthenticationReply& later) = 0;
  // Limits the rate of password hashes to the rate at which clients are admitted (io/pace.h).
  virtual void follow(std::optional<std::size_t> departures) = 0;
};

}  // namespace godwit::net
