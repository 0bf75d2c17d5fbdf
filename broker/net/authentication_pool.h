// Authenticates clients. Steps of enhanced authentication and drawn secrets are answered at once.
// Passwords are checked on the pool's own threads, because a password hash is expensive on purpose:
// it takes tens of milliseconds and 19 MiB. The number of threads bounds the memory, and the length
// of the queue bounds the waiting time. When the queue is full, the answer is kBusy at once, and
// the client may try again.
//
// The queue is served in order, and a login that has succeeded before does not wait in it
// (broker/access/authentication/login_cache.h). So a hash is not wasted on a client that gives up
// meanwhile: its next attempt is accepted at once.
//
// Owner: the application. It starts the pool before the I/O threads send requests, and stops it
// before they are destroyed, since late answers go to their mailboxes.
// Thread: any for `request`; the owner's for the rest.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "base/telemetry/metrics.h"
#include "base/threads/runner.h"
#include "broker/access/authentication/authenticators.h"
#include "broker/access/authentication/login_cache.h"
#include "broker/net/io/authentication_service.h"
#include "broker/net/io/pace.h"
#include "broker/net/probe.h"

namespace godwit::net {

struct AuthenticationPoolSettings {
  std::uint16_t threads = 1;
  std::size_t queue_max = 1'000'000;
  access::Digest256 cache_key{};  // Secret key, chosen at random at each start.
};

class AuthenticationPool final : public AuthenticationService {
 public:
  struct Needs {
    std::shared_ptr<const access::Authenticators> authenticators;
    MetricSheet& metrics;
  };
  // The metrics outlive the pool.
  AuthenticationPool(const AuthenticationPoolSettings& settings, const Needs& needs);
  // Calls stop().
  ~AuthenticationPool() override;

  void start();
  // Waits for the checks that have begun. Requests that are still queued get no answer.
  void stop();

  // Replaces the authenticators for requests made from now on.
  void replace(std::shared_ptr<const access::Authenticators> authenticators);
  // Frees the entry that a removed user has in the cache.
  void forget(std::string_view user_name);

  [[nodiscard]] std::optional<access::AuthenticationResult> request(
      front::Authenticate&& question, AuthenticationReply& later) override;
  void withdraw(front::ConnectionId connection, const AuthenticationReply& later) override;
  void follow(std::optional<std::size_t> departures) override;

 private:
  struct Question {
    front::ConnectionId connection;
    access::Credentials credentials;
    AuthenticationReply* later;
  };

  using Asker = std::pair<const AuthenticationReply*, front::ConnectionId>;

  void work();
  [[nodiscard]] access::AuthenticationResult check(const access::PasswordAuthenticator& passwords,
                                                   const access::Credentials& credentials);
  [[nodiscard]] std::shared_ptr<const access::Authenticators> current();

  const AuthenticationPoolSettings settings_;

  // The pool uses a mutex and a condition variable instead of a mailbox: several threads take from
  // one queue, so that one slow hash does not delay the requests behind it.
  std::mutex mutex_;
  std::condition_variable bell_;
  std::shared_ptr<const access::Authenticators> authenticators_;  // Guarded by mutex_.
  std::list<Question> queue_;                                     // Guarded by mutex_.
  std::map<Asker, std::list<Question>::iterator> places_;         // Guarded by mutex_.
  access::LoginCache cache_;                                      // Guarded by mutex_.
  Pace pace_;                                                     // Guarded by mutex_.
  bool stopping_ = false;                                         // Guarded by mutex_.
  AuthenticationProbe probe_;                                     // Guarded by mutex_.

  std::vector<std::unique_ptr<ThreadRunner>> threads_;
};

}  // namespace godwit::net
