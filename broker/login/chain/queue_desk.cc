#include "broker/login/chain/queue_desk.h"

#include <sys/eventfd.h>

#include "base/os/clocks.h"

namespace godwit::chain {
namespace {

constexpr std::string_view kNotRunning = "the authenticator does not run; a reload starts it again";

std::size_t bytes_of(const Login& login) {
  const access::Credentials& its = login.credentials;
  return its.client_id.size() + (its.user_name ? its.user_name->size() : 0) +
         (its.password ? its.password->view().size() : 0);
}

}  // namespace

// The destructor gives the answer, so that no path of an authenticator can leave a client waiting.
class QueueDesk::Taken final : public login::Question {
 public:
  Taken(const Needs& needs, Login login) : needs_(needs), login_(std::move(login)) {
    credentials = login_.credentials;
    listener = login_.listener;
  }
  Taken(const Taken&) = delete;
  Taken& operator=(const Taken&) = delete;
  ~Taken() override { needs_.answered(std::move(login_), std::move(answer_)); }

  void set(login::Answer answer) { answer_ = std::move(answer); }

 private:
  const Needs& needs_;
  Login login_;
  login::Answer answer_{.cause = "no answer"};
};

QueueDesk::QueueDesk(std::shared_ptr<const login::Authenticator> authenticator, Needs needs)
    : authenticator_(std::move(authenticator)),
      needs_(std::move(needs)),
      questions_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)),
      stop_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  needs_.record.forget_fault();
  if (!questions_ || !stop_) {
    needs_.record.report(os::system_error("eventfd", "cannot start").text);
    return;
  }
  running_ = authenticator_->threads();
  while (threads_.size() < authenticator_->threads()) {
    threads_.emplace_back().start("authenticator", [this] {
      authenticator_->serve(*this);
      if (--running_ == 0) {
        report(kNotRunning);
        fail_waiting(kNotRunning);
      }
    });
  }
}

QueueDesk::~QueueDesk() {
  stop();
  threads_.clear();
}

void QueueDesk::stop() {
  is_stopping_ = true;
  eventfd_write(stop_.get(), 1);
}

Result<void> QueueDesk::offer(Login& login) {
  const std::lock_guard lock(mutex_);
  if (has_ended()) {
    return fail(Error{std::string(kNotRunning)});
  }
  if (queue_.size() >= authenticator_->definition().waiting_logins_max ||
      bytes_ >= kWaitingBytesMax) {
    return fail(Error{"too many logins wait for the authenticator"});
  }
  if (queue_.empty()) {
    eventfd_write(questions_.get(), 1);
  }
  bytes_ += bytes_of(login);
  const Asker asker{login.reply, login.connection};
  places_[asker] = queue_.insert(queue_.end(), std::move(login));
  return {};
}

Login QueueDesk::remove(std::list<Login>::iterator place) {
  Login login = std::move(*place);
  queue_.erase(place);
  places_.erase({login.reply, login.connection});
  bytes_ -= bytes_of(login);
  if (eventfd_t count = 0; queue_.empty()) {
    eventfd_read(questions_.get(), &count);
  }
  return login;
}

void QueueDesk::withdraw(front::ConnectionId connection, const net::AuthenticationReply& reply) {
  const std::lock_guard lock(mutex_);
  if (const auto place = places_.find({&reply, connection}); place != places_.end()) {
    remove(place->second);
  }
}

std::size_t QueueDesk::waiting() const {
  const std::lock_guard lock(mutex_);
  return queue_.size();
}

std::unique_ptr<login::Question> QueueDesk::take() {
  const std::lock_guard lock(mutex_);
  return queue_.empty() ? nullptr : std::make_unique<Taken>(needs_, remove(queue_.begin()));
}

void QueueDesk::answer(std::unique_ptr<login::Question> question, login::Answer answer) {
  dynamic_cast<Taken&>(*question).set(std::move(answer));
  question.reset();
}

void QueueDesk::fail_waiting(std::string_view cause) {
  for (std::size_t left = waiting(); left > 0; --left) {
    if (auto question = take()) {
      answer(std::move(question), {.cause = std::string(cause)});
    }
  }
}

// A replaced authenticator shares its record with the new one, and must not write to it.
void QueueDesk::report(std::string_view fault) {
  if (!is_stopping_) {
    needs_.record.report(fault);
  }
}

void QueueDesk::keep(std::string_view text) {
  if (!is_stopping_) {
    needs_.keys_changed();
    needs_.record.keep(text);
  }
}

std::uint64_t QueueDesk::milliseconds_since_1970() const {
  return os::SystemWallClock().milliseconds_since_1970();
}

}  // namespace godwit::chain
