#include "broker/net/authentication_pool.h"

#include <string>
#include <utility>

#include "base/check.h"

namespace godwit::net {
namespace {

access::AuthenticationResult accepted_user(const access::Credentials& credentials) {
  return {.verdict = access::AuthenticationVerdict::kAccepted,
          .principal = {TenantId{}, *credentials.user_name}};
}

}  // namespace

AuthenticationPool::AuthenticationPool(const AuthenticationPoolSettings& settings,
                                       const Needs& needs)
    : settings_(settings), authenticators_(needs.authenticators), probe_(needs.metrics) {
  CHECK(settings.threads > 0);
}

AuthenticationPool::~AuthenticationPool() { stop(); }

void AuthenticationPool::start() {
  for (std::uint16_t i = 0; i < settings_.threads; ++i) {
    threads_.push_back(std::make_unique<ThreadRunner>());
    threads_.back()->start("auth-" + std::to_string(i), [this] { work(); });
  }
}

void AuthenticationPool::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    queue_.clear();
    places_.clear();
    probe_.queued(0);
  }
  bell_.notify_all();
  threads_.clear();
}

void AuthenticationPool::replace(std::shared_ptr<const access::Authenticators> authenticators) {
  const std::lock_guard lock(mutex_);
  authenticators_.swap(authenticators);
}

void AuthenticationPool::forget(std::string_view user_name) {
  const std::lock_guard lock(mutex_);
  cache_.forget(user_name);
}

std::shared_ptr<const access::Authenticators> AuthenticationPool::current() {
  const std::lock_guard lock(mutex_);
  return authenticators_;
}

std::optional<access::AuthenticationResult> AuthenticationPool::request(
    front::Authenticate&& question, AuthenticationReply& later) {
  if (auto* step = std::get_if<access::ExchangeStep>(&question.question)) {
    return current()->methods.step(std::move(*step));
  }
  auto& credentials = std::get<access::Credentials>(question.question);
  const auto authenticators = current();
  const access::PasswordAuthenticator& passwords = authenticators->passwords;
  if (!passwords.is_slow(credentials)) {
    return passwords.authenticate(credentials);
  }
  const access::Digest256 fingerprint = passwords.fingerprint(credentials, settings_.cache_key);
  {
    const std::lock_guard lock(mutex_);
    if (!stopping_ && cache_.admits_at_once(*credentials.user_name, fingerprint)) {
      probe_.found_in_cache();
      return accepted_user(credentials);
    }
    if (stopping_ || queue_.size() >= settings_.queue_max) {
      probe_.refused_busy();
      return access::AuthenticationResult{.verdict = access::AuthenticationVerdict::kBusy};
    }
    places_[{&later, question.connection}] =
        queue_.insert(queue_.end(), {question.connection, std::move(credentials), &later});
    probe_.queued(queue_.size());
  }
  bell_.notify_one();
  return std::nullopt;
}

void AuthenticationPool::withdraw(front::ConnectionId connection,
                                  const AuthenticationReply& later) {
  const std::lock_guard lock(mutex_);
  if (const auto place = places_.extract({&later, connection})) {
    queue_.erase(place.mapped());
    probe_.queued(queue_.size());
    probe_.abandoned();
  }
}

void AuthenticationPool::follow(std::optional<std::size_t> departures) {
  const std::lock_guard lock(mutex_);
  pace_.follow(departures);
  if (!queue_.empty()) {
    bell_.notify_all();
  }
}

void AuthenticationPool::work() {
  std::unique_lock lock(mutex_);
  while (true) {
    bell_.wait(lock, [this] { return stopping_ || (!queue_.empty() && pace_.allows_one()); });
    if (stopping_) {
      return;
    }
    pace_.begin_one();
    const Question question = std::move(queue_.front());
    queue_.pop_front();
    places_.erase({question.later, question.connection});
    probe_.queued(queue_.size());
    const auto authenticators = authenticators_;
    lock.unlock();
    question.later->authenticated(question.connection,
                                  check(authenticators->passwords, question.credentials));
    lock.lock();
  }
}

// Looks in the cache again, so that many clients that share one login cost only one hash.
access::AuthenticationResult AuthenticationPool::check(
    const access::PasswordAuthenticator& passwords, const access::Credentials& credentials) {
  const access::Digest256 fingerprint = passwords.fingerprint(credentials, settings_.cache_key);
  std::unique_lock lock(mutex_);
  const bool is_known = cache_.knows(*credentials.user_name, fingerprint);
  lock.unlock();
  auto result = is_known ? accepted_user(credentials) : passwords.authenticate(credentials);
  lock.lock();
  if (is_known) {
    probe_.found_in_cache();
  } else {
    probe_.hashed();
  }
  if (result.verdict == access::AuthenticationVerdict::kAccepted &&
      authenticators_->passwords.knows(*credentials.user_name)) {
    cache_.remember(*credentials.user_name, fingerprint);
  }
  return result;
}

}  // namespace godwit::net
