#include "broker/login/kinds/jwt/verifier.h"

#include <algorithm>
#include <utility>

#include "broker/login/kinds/jwt/judge.h"

namespace godwit::jwt {
namespace {

std::string_view password_of(const login::Question& question) {
  return as_text(question.credentials.password->view());
}

std::size_t size_of(const login::Question& question) {
  const access::Credentials& given = question.credentials;
  return password_of(question).size() + given.client_id.size() +
         (given.user_name ? given.user_name->size() : 0);
}

// The kept text is this line and the JWKS. Keys of one address never count for another.
std::string kept_heading(const login::Definition& definition) { return definition.jwks_url + "\n"; }

}  // namespace

KeySet kept_keys(const login::Definition& definition, std::string_view kept) {
  const std::string heading = kept_heading(definition);
  return kept.starts_with(heading) ? read_jwks(kept.substr(heading.size())).value_or(KeySet())
                                   : KeySet();
}

Verifier::Verifier(const login::Definition& definition, KeySet keys, login::Desk& desk)
    : definition_(definition), desk_(desk), set_(std::move(keys)), may_ask_at_(desk.now()) {
  if (definition.jwks_url.empty()) {
    return;
  }
  refresh_at_ = desk.now();
  set_ = kept_keys(definition, desk.kept());
}

bool Verifier::step() {
  Login next;
  if (to_judge_again_ > 0) {
    --to_judge_again_;
    next = std::move(held_.front());
    held_.pop_front();
    held_bytes_ -= size_of(*next.question);
  } else {
    next = {desk_.take(), fetches_begun_ + 1};
  }
  if (!next.question) {
    return false;
  }
  decide(std::move(next));
  return true;
}

void Verifier::decide(Login asked) {
  Judgement judged =
      judge(password_of(*asked.question), definition_, set_, desk_.milliseconds_since_1970());
  const bool is_open = judged.may_need_newer_keys && !definition_.jwks_url.empty();
  if (is_open && !fault_.empty()) {
    judged.answer = {login::Outcome::kUnavailable,
                     "the token's key is unknown, and the last fetch of keys failed: " + fault_};
  } else if (is_open && fetches_ended_ < asked.deciding_fetch) {
    const std::size_t bytes = held_bytes_ + size_of(*asked.question);
    if (bytes <= kHeldBytesMax &&
        held_.size() < std::min<std::size_t>(kHeldLoginsMax, definition_.waiting_logins_max)) {
      held_bytes_ = bytes;
      held_.push_back(std::move(asked));
      return;
    }
    judged.answer = {login::Outcome::kUnavailable, "too many tokens wait for a fetch of keys"};
  }
  desk_.answer(std::move(asked.question), std::move(judged.answer));
}

Instant Verifier::fetch_at() const {
  if (fetches_begun_ != fetches_ended_) {
    return kNever;
  }
  return held_.size() > to_judge_again_ ? std::min(refresh_at_, may_ask_at_) : refresh_at_;
}

void Verifier::fetch_began() {
  ++fetches_begun_;
  if (const Instant now = desk_.now(); now < refresh_at_) {
    may_ask_at_ = now + kFetchPause;
  }
}

void Verifier::fetch_ended(const Result<std::string>& jwks) {
  using std::chrono::seconds;
  ++fetches_ended_;
  to_judge_again_ = held_.size();
  fault_ = jwks ? adopt(*jwks) : jwks.error().text;
  Duration pause = seconds(definition_.jwks_refresh_seconds);
  if (fault_.empty()) {
    retry_pause_ = {};
  } else {
    retry_pause_ = std::clamp<Duration>(2 * retry_pause_, seconds(1), kFetchPause);
    pause = std::min(pause, retry_pause_);
  }
  refresh_at_ = desk_.now() + pause;
  desk_.report(fault_);
}

std::string Verifier::adopt(const std::string& jwks) {
  if (jwks_.empty() || jwks != jwks_) {
    Result<KeySet> set = read_jwks(jwks);
    if (!set) {
      return set.error().text;
    }
    // A well-formed set counts even if it is empty, because a provider may withdraw its only key.
    set_ = std::move(*set);
    jwks_ = jwks;
    desk_.keep(kept_heading(definition_) + jwks);
    desk_.log().info("jwks_loaded", {{"keys", std::to_string(set_.keys.size())}});
    if (!set_.first_flaw.empty()) {
      desk_.log().warn("jwks_key_left_out", {{"cause", set_.first_flaw}});
    }
  }
  return set_.keys.empty() ? "the JWKS has no usable key" : "";
}

}  // namespace godwit::jwt
