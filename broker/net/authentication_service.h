// The port through which an I/O thread asks whether credentials hold.
#pragma once

#include <cstddef>
#include <optional>

#include "broker/access/authentication.h"
#include "broker/front/effects.h"

namespace godwit::net {

// Where a late answer goes. Thread: any.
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
  // An answer that takes no work is returned at once. Else none is, and exactly one goes to
  // `later`, from another thread, unless the service is stopped or the question is withdrawn
  // first. `later` outlives the service's work.
  [[nodiscard]] virtual std::optional<access::AuthenticationResult> request(
      front::Authenticate&& question, AuthenticationReply& later) = 0;
  // The client has hung up. Its question is dropped unless the work on it has begun.
  virtual void withdraw(front::ConnectionId connection, const AuthenticationReply& later) = 0;
  // Password hashes follow the pace of admission (pace.h).
  virtual void follow(std::optional<std::size_t> departures) = 0;
};

}  // namespace godwit::net
