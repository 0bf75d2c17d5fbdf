// A QueueDesk runs one authenticator on threads of its own, behind a bounded queue. So a slow
// server delays only the logins that reach its authenticator.
//
// The chain owns it. Thread: any.
#pragma once

#include <atomic>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <utility>

#include "base/os/file.h"
#include "base/threads/runner.h"
#include "broker/login/chain/record.h"
#include "broker/net/io/authentication_service.h"

namespace godwit::chain {

// A Login is on its way along the chain.
struct Login {
  access::Credentials credentials;
  front::ConnectionId connection;
  net::AuthenticationReply* reply = nullptr;  // Null: nobody waits for the answer.
  std::string_view listener = {};
  bool is_method = false;        // The password came as the data of the Authentication Method JWT.
  std::uint64_t generation = 0;  // The position is valid in this version of the chain.
  std::size_t position = 0;
  std::string passes = {};  // This says why the earlier authenticators passed it on.
};

class QueueDesk final : public login::Desk {
 public:
  struct Needs {
    const Clock& clock;
    Record& record;
    // The desk calls this once for each login that is not withdrawn, and holds no lock meanwhile.
    std::function<void(Login, login::Answer)> answered;
    std::function<void()> keys_changed;
  };
  // Starts the threads.
  QueueDesk(std::shared_ptr<const login::Authenticator> authenticator, Needs needs);
  // Stops and joins the threads.
  ~QueueDesk() override;

  [[nodiscard]] const login::Authenticator& authenticator() const { return *authenticator_; }
  // Takes the login, or returns why it cannot and leaves the login as it is.
  [[nodiscard]] Result<void> offer(Login& login);
  void withdraw(front::ConnectionId connection, const net::AuthenticationReply& reply);
  [[nodiscard]] std::size_t waiting() const;
  // Tells the threads to end, and does not wait for them.
  void stop();
  [[nodiscard]] bool has_ended() const { return running_ == 0; }

  [[nodiscard]] std::unique_ptr<login::Question> take() override;
  void answer(std::unique_ptr<login::Question> question, login::Answer answer) override;
  void fail_waiting(std::string_view cause) override;
  [[nodiscard]] int question_descriptor() const override { return questions_.get(); }
  [[nodiscard]] int stop_descriptor() const override { return stop_.get(); }
  [[nodiscard]] bool is_stopping() const override { return is_stopping_; }
  void report(std::string_view fault) override;
  [[nodiscard]] const Log& log() const override { return needs_.record.log(); }
  [[nodiscard]] Instant now() const override { return needs_.clock.now(); }
  [[nodiscard]] std::uint64_t milliseconds_since_1970() const override;
  void keep(std::string_view text) override;
  [[nodiscard]] std::string kept() const override { return needs_.record.kept(); }

 private:
  static constexpr std::size_t kWaitingBytesMax = std::size_t{128} << 20U;

  class Taken;
  using Asker = std::pair<const net::AuthenticationReply*, front::ConnectionId>;

  // The caller holds the mutex.
  Login remove(std::list<Login>::iterator place);

  const std::shared_ptr<const login::Authenticator> authenticator_;
  const Needs needs_;
  const os::Descriptor questions_;
  const os::Descriptor stop_;
  std::atomic<bool> is_stopping_ = false;
  std::atomic<std::size_t> running_ = 0;

  mutable std::mutex mutex_;  // Guards the next three fields, and the count of `questions_`.
  std::list<Login> queue_;
  std::map<Asker, std::list<Login>::iterator> places_;
  std::size_t bytes_ = 0;

  std::list<ThreadRunner> threads_;
};

}  // namespace godwit::chain
