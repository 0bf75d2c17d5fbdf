// The Chain asks the configured authenticators in order, for clients of every protocol.
// Certificates, pre-shared keys and the users of file and store come first; the service behind it
// answers those. Only "not mine" goes on, so no fault lets a client in.
//
// The node owns it. One thread at a time calls `configure` and `stop`; any thread calls the rest.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "broker/access/crypto/kernel_random.h"
#include "broker/login/answer_cache.h"
#include "broker/login/chain/kinds.h"
#include "broker/login/chain/queue_desk.h"
#include "cluster/membership/features.h"

namespace godwit::chain {

class Chain final : public net::AuthenticationService {
 public:
  // Any thread calls the functions. The objects outlive the chain.
  struct Needs {
    net::AuthenticationService& behind;
    const Clock& clock;
    const Log& log;
    std::function<bool(std::string_view)> is_local_user;
    std::function<bool(membership::Feature)> has_feature;
    std::function<void()> keys_changed;
    std::vector<std::string> listener_names;
    std::string directory;     // It is empty on a node without a disk.
    std::string sign_on = {};  // The authenticator of this name runs, but is asked for no client.
  };
  explicit Chain(Needs needs);
  ~Chain() override;

  // Empties the caches, and returns true if an authenticator has changed. In that case the logins
  // that are under way begin again.
  bool configure(const Authenticators& authenticators);
  // Joins all threads. The logins that are under way get no answer.
  void stop();
  void add_metrics(MetricSheet& sheet) const;

  struct Desks {
    std::shared_ptr<QueueDesk> of_sign_on;  // It is null before `configure` and after `stop`.
    std::vector<std::shared_ptr<QueueDesk>> for_clients;
  };
  // The caller keeps them only for a moment.
  [[nodiscard]] Desks desks() const;

  [[nodiscard]] std::optional<access::AuthenticationResult> request(
      front::Authenticate&& question, net::AuthenticationReply& later) override;
  void withdraw(front::ConnectionId connection, const net::AuthenticationReply& later) override;
  void follow(std::optional<std::size_t> departures) override { needs_.behind.follow(departures); }

 private:
  struct Link {
    std::shared_ptr<QueueDesk> desk;
    Record* record;
    std::unique_ptr<login::AnswerCache> cache;  // It is null if nothing is cached.

    [[nodiscard]] const login::Definition& definition() const {
      return desk->authenticator().definition();
    }
  };
  using Verdict = std::optional<access::AuthenticationResult>;  // It is empty while a login waits.

  [[nodiscard]] bool serves_clients(const Link& link) const {
    return link.definition().name != needs_.sign_on;
  }
  [[nodiscard]] bool concerns(const Link& link, const Login& login) const;
  void answered(Login login, login::Answer answer);
  [[nodiscard]] access::Digest256 cache_key(const Login& login) const;

  // The caller of these functions holds the mutex.
  [[nodiscard]] Link link_for(const Authenticators::value_type& authenticator);
  [[nodiscard]] Verdict begin(Login login);
  [[nodiscard]] Verdict advance(Login login);
  [[nodiscard]] Verdict ask(Link& link, Login login);
  [[nodiscard]] Verdict take(Login login, login::Answer answer);
  [[nodiscard]] Verdict accept(Link& link, const Login& login, const login::Accepted& accepted);
  [[nodiscard]] Verdict refuse_unclaimed(Login login);

  const Needs needs_;
  access::Digest256 cache_secret_{};
  std::atomic<bool> is_empty_ = true;

  // It guards the following fields. No hash of a password, signature or request runs under it.
  mutable std::mutex mutex_;
  std::map<std::string, Record> records_;  // An entry stays, because metrics borrow its name.
  std::vector<Link> links_;
  std::uint64_t generation_ = 0;
  bool is_stopped_ = false;
  access::SharedGrants grants_;
  crypto::KernelRandom random_;

  std::vector<std::shared_ptr<QueueDesk>> replaced_;  // Their threads may still run.
};

}  // namespace godwit::chain
