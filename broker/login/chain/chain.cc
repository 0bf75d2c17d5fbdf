#include "broker/login/chain/chain.h"

#include <algorithm>
#include <utility>

#include "base/encoding/address.h"
#include "broker/access/crypto/sha256.h"

namespace godwit::chain {
namespace {

using access::AuthenticationResult;
using access::AuthenticationVerdict;
using login::Outcome;
using membership::Feature;

constexpr std::string_view kTokenMethod = "JWT";

std::string_view user_name_of(const access::Credentials& credentials) {
  return credentials.user_name ? std::string_view(*credentials.user_name) : std::string_view();
}

ByteView password_of(const access::Credentials& credentials) {
  return credentials.password ? credentials.password->view() : ByteView();
}

// Some servers take empty credentials for an anonymous login, so no authenticator sees them.
std::string_view lack_of(const login::Definition& definition, const Login& login) {
  if (password_of(login.credentials).empty()) {
    return "the password is absent or empty";
  }
  return definition.kind != login::Kind::kJwt && user_name_of(login.credentials).empty()
             ? "the user name is absent or empty"
             : "";
}

void log_refusal(const Log& log, const Login& login, std::string_view cause) {
  log.client_event(LogLevel::kInfo, "login_refused",
                   {{"client", login.credentials.client_id},
                    {"peer", login.credentials.origin.address},
                    {"cause", cause}});
}

AuthenticationResult refuse(Record& record, const Login& login, Outcome outcome,
                            std::string_view cause) {
  record.count(outcome);
  log_refusal(record.log(), login, cause);
  return {.verdict = outcome == Outcome::kRefused ? AuthenticationVerdict::kBadCredentials
                                                  : AuthenticationVerdict::kUnavailable,
          .cause = std::string(cause)};
}

void pass(Record& record, std::string_view name, std::string_view cause, Login& login) {
  record.count(Outcome::kNotMine);
  login.passes.append(login.passes.empty() ? "" : "; ").append(name).append(": ");
  login.passes.append(cause.empty() ? "not its client" : cause);
  ++login.position;
}

}  // namespace

Chain::Chain(Needs needs) : needs_(std::move(needs)) { crypto::fill_random(cache_secret_); }

Chain::~Chain() { stop(); }

Chain::Link Chain::link_for(const Authenticators::value_type& authenticator) {
  const login::Definition& wanted = authenticator->definition();
  Record& record =
      records_.try_emplace(wanted.name, wanted.name, needs_.directory, needs_.log).first->second;
  const auto same = std::ranges::find_if(links_, [&](const Link& link) {
    return !link.desk->has_ended() && link.desk->authenticator().is_same_as(*authenticator);
  });
  const QueueDesk::Needs needs{needs_.clock, record, std::bind_front(&Chain::answered, this),
                               needs_.keys_changed};
  Link link{same != links_.end() ? same->desk : std::make_shared<QueueDesk>(authenticator, needs),
            &record, nullptr};
  if (wanted.kind != login::Kind::kJwt && wanted.cache_seconds > 0) {
    link.cache = std::make_unique<login::AnswerCache>(std::chrono::seconds(wanted.cache_seconds),
                                                      wanted.cache_entries_max);
  }
  return link;
}

bool Chain::configure(const Authenticators& authenticators) {
  std::erase_if(replaced_, [](const auto& desk) { return desk->has_ended(); });
  std::vector<Link> links;  // It ends with the old caches, which are freed outside the lock.
  const std::lock_guard lock(mutex_);
  for (const auto& authenticator : authenticators) {
    links.push_back(link_for(authenticator));
  }
  links_.swap(links);
  is_empty_ = std::ranges::none_of(links_, std::bind_front(&Chain::serves_clients, this));
  for (const Link& old : links) {
    if (std::ranges::count(links_, old.desk, &Link::desk) == 0) {
      replaced_.emplace_back(old.desk)->stop();
    }
  }
  const bool has_changed = !std::ranges::equal(links, links_, {}, &Link::desk, &Link::desk);
  generation_ += has_changed ? 1 : 0;
  return has_changed;
}

void Chain::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
  }
  configure({});
  replaced_.clear();
}

void Chain::add_metrics(MetricSheet& sheet) const {
  const std::lock_guard lock(mutex_);
  for (const Link& link : links_) {
    link.record->add_metrics(link.desk->waiting(), sheet);
  }
}

Chain::Desks Chain::desks() const {
  const std::lock_guard lock(mutex_);
  Desks all;
  for (const Link& link : links_) {
    (serves_clients(link) ? all.for_clients.emplace_back() : all.of_sign_on) = link.desk;
  }
  return all;
}

std::optional<AuthenticationResult> Chain::request(front::Authenticate&& question,
                                                   net::AuthenticationReply& later) {
  auto* step = std::get_if<access::ExchangeStep>(&question.question);
  auto* credentials = std::get_if<access::Credentials>(&question.question);
  const auto is_for_chain = [&] {
    if (step != nullptr) {
      return step->method == kTokenMethod;
    }
    const std::string_view name = user_name_of(*credentials);
    return credentials->certificate_name.empty() &&
           (name.empty() ? credentials->password.has_value() : !needs_.is_local_user(name));
  };
  if (is_empty_ || !is_for_chain()) {
    return needs_.behind.request(std::move(question), later);
  }
  Login login{.credentials = step == nullptr
                                 ? std::move(*credentials)
                                 : access::Credentials{.client_id = std::move(step->client_id),
                                                       .password = std::move(step->data),
                                                       .origin = std::move(step->origin)},
              .connection = question.connection,
              .reply = &later,
              .is_method = step != nullptr};
  // A gateway draws a new id for most logins, which would defeat the caches. Only its prefix stays.
  if (std::string& id = login.credentials.client_id; login.credentials.origin.is_local) {
    id.resize(id.find('/') + 1);
  }
  login.listener = needs_.listener_names.at(login.credentials.origin.listener);
  const std::lock_guard lock(mutex_);
  return begin(std::move(login));
}

void Chain::withdraw(front::ConnectionId connection, const net::AuthenticationReply& later) {
  const std::lock_guard lock(mutex_);
  for (const Link& link : links_) {
    link.desk->withdraw(connection, later);
  }
  needs_.behind.withdraw(connection, later);
}

bool Chain::concerns(const Link& link, const Login& login) const {
  const login::Definition& definition = link.definition();
  return serves_clients(link) && (definition.kind == login::Kind::kJwt || !login.is_method) &&
         (definition.listeners.empty() ||
          std::ranges::count(definition.listeners, login.listener) > 0);
}

void Chain::answered(Login login, login::Answer answer) {
  if (login.reply == nullptr) {
    return;
  }
  net::AuthenticationReply& reply = *login.reply;
  const front::ConnectionId connection = login.connection;
  std::unique_lock lock(mutex_);
  if (is_stopped_) {
    return;
  }
  Verdict verdict = login.generation == generation_ ? take(std::move(login), std::move(answer))
                                                    : begin(std::move(login));
  lock.unlock();
  if (verdict) {
    reply.authenticated(connection, *std::move(verdict));
  }
}

Chain::Verdict Chain::begin(Login login) {
  login.generation = generation_;
  login.position = 0;
  login.passes.clear();
  return advance(std::move(login));
}

Chain::Verdict Chain::advance(Login login) {
  while (login.position < links_.size()) {
    Link& link = links_[login.position];
    if (!concerns(link, login)) {
      ++login.position;
    } else if (const std::string_view lack = lack_of(link.definition(), login); !lack.empty()) {
      pass(*link.record, link.definition().name, lack, login);
    } else {
      return ask(link, std::move(login));
    }
  }
  return refuse_unclaimed(std::move(login));
}

Chain::Verdict Chain::ask(Link& link, Login login) {
  if (link.cache != nullptr) {
    const login::Accepted* known = link.cache->find(cache_key(login), needs_.clock.now());
    if (known != nullptr && !known->has_ended(link.desk->milliseconds_since_1970())) {
      link.record->count_cached();
      return accept(link, login, *known);
    }
  }
  if (const auto offered = link.desk->offer(login); !offered) {
    return refuse(*link.record, login, Outcome::kUnavailable, offered.error().text);
  }
  return std::nullopt;
}

Chain::Verdict Chain::take(Login login, login::Answer answer) {
  Link& link = links_.at(login.position);
  if (answer.outcome == Outcome::kNotMine) {
    pass(*link.record, link.definition().name, answer.cause, login);
    return advance(std::move(login));
  }
  for (std::size_t later = login.position + 1; answer.has_other_audience && later < links_.size();
       ++later) {
    if (const Link& other = links_[later];
        other.definition().issuer == link.definition().issuer && concerns(other, login)) {
      pass(*link.record, link.definition().name, answer.cause, login);
      login.position = later;
      return advance(std::move(login));
    }
  }
  if (answer.outcome != Outcome::kAccepted) {
    return refuse(*link.record, login, answer.outcome, answer.cause);
  }
  // At a lower level, the user name stands in for the client id only in a deny.
  answer.terms.binds_client_id =
      login.credentials.origin.is_local &&
      (link.definition().client_id == "user" || !answer.binding.client_id.empty()) &&
      needs_.has_feature(Feature::kExtendedGrants);
  auto accepted = login::check_answer(link.definition(), std::move(answer));
  if (!accepted) {
    return refuse(*link.record, login, Outcome::kRefused, accepted.error().text);
  }
  accepted->grant = grants_.share(accepted->grant);
  if (link.definition().kind != login::Kind::kJwt) {
    accepted->asked_again_at =
        needs_.clock.now() + std::chrono::seconds(link.definition().cache_seconds);
  }
  if (link.cache != nullptr) {
    link.cache->remember(cache_key(login), *accepted, needs_.clock.now());
  }
  return accept(link, login, *accepted);
}

Chain::Verdict Chain::accept(Link& link, const Login& login, const login::Accepted& accepted) {
  auto result = login::admit(link.definition(), accepted, login.credentials,
                             {needs_.clock.now(), link.desk->milliseconds_since_1970(),
                              random_.next_u64(), needs_.is_local_user(accepted.user_name)});
  if (!result) {
    return refuse(*link.record, login, Outcome::kRefused, result.error().text);
  }
  if (!needs_.has_feature(Feature::kGrants)) {
    return refuse(*link.record, login, Outcome::kUnavailable, describe_lack(Feature::kGrants));
  }
  if (accepted.grant.is_extended() && !needs_.has_feature(Feature::kExtendedGrants)) {
    return refuse(*link.record, login, Outcome::kRefused, describe_lack(Feature::kExtendedGrants));
  }
  link.record->count(Outcome::kAccepted);
  return *std::move(result);
}

// The service behind refuses a password after as long a time as for a user whom it knows.
Chain::Verdict Chain::refuse_unclaimed(Login login) {
  log_refusal(needs_.log, login,
              login.passes.empty() ? "no authenticator serves this login on this listener"
                                   : "no authenticator knows the client (" + login.passes + ")");
  if (login.is_method) {
    return AuthenticationResult{.verdict = login.passes.empty()
                                               ? AuthenticationVerdict::kUnknownMethod
                                               : AuthenticationVerdict::kBadCredentials};
  }
  return needs_.behind.request({login.connection, std::move(login.credentials)}, *login.reply);
}

// The key covers everything that a server is told. No part but the password has a zero byte.
access::Digest256 Chain::cache_key(const Login& login) const {
  const access::Credentials& its = login.credentials;
  std::string text;
  for (const std::string_view part : {std::string_view(its.client_id), user_name_of(its),
                                      host_in(its.origin.address), login.listener}) {
    text.append(part).push_back('\0');
  }
  const crypto::OpensslSha256 sha256;
  return sha256.hmac(sha256.hmac(cache_secret_, as_bytes(text)), password_of(its));
}

}  // namespace godwit::chain
