#include "broker/login/chain/sign_on.h"

#include <utility>

#include "broker/login/kinds/jwt/judge.h"
#include "broker/login/kinds/jwt/load.h"
#include "broker/login/vetting.h"

namespace godwit::chain {
namespace {

// This bounds the tokens that wait at the desk. It spaces its fetches itself.
constexpr Duration kAskingPause = std::chrono::seconds(1);

}  // namespace

login::Answer SignOn::verify(std::string_view token) {
  using enum login::Outcome;
  const auto [desk, for_clients] = chain_.desks();
  if (desk == nullptr) {
    return {kUnavailable, "the node starts or stops"};
  }
  const login::Definition& definition = desk->authenticator().definition();
  auto [answer, may_need_newer_keys] =
      jwt::judge(token, definition, keys_of(desk), desk->milliseconds_since_1970());
  if (may_need_newer_keys && !definition.jwks_url.empty()) {
    ask_for_keys(*desk, token);
    return {kUnavailable, "no known key has signed the token, and the node asks for new keys"};
  }
  if (answer.outcome == kNotMine) {
    return {kRefused, "the token is no JWT of the issuer " + definition.issuer};
  }
  if (answer.outcome != kAccepted) {
    return std::move(answer);
  }
  if (const auto usable = login::check_user_name(answer.user_name); !usable) {
    return {kRefused, usable.error().text};
  }
  if (!answer.binding.thumbprint.empty()) {
    return {kRefused, "the token's cnf names a certificate, which no browser shows to the node"};
  }
  for (const std::shared_ptr<QueueDesk>& other : for_clients) {
    if (const login::Definition& its = other->authenticator().definition();
        its.kind == login::Kind::kJwt && jwt::is_meant_for(token, its)) {
      return {kRefused, "the token is also meant for the authenticator " + its.name +
                            ", so a device may have it"};
    }
  }
  // For clients a text is a list of words, as `scope` is. But "former admins" is one group.
  if (auto whole = jwt::text_claim(token, definition.roles_claim)) {
    answer.terms.roles = {*std::move(whole)};
  }
  return std::move(answer);
}

const jwt::KeySet& SignOn::keys_of(const std::shared_ptr<QueueDesk>& desk) {
  if (std::string kept = desk->kept(); source_.lock() != desk || kept != kept_) {
    source_ = desk;
    kept_ = std::move(kept);
    keys_ = std::make_shared<const jwt::KeySet>(jwt::keys_of(desk->authenticator(), kept_));
  }
  return *keys_;
}

void SignOn::ask_for_keys(QueueDesk& desk, std::string_view token) {
  if (const Instant now = desk.now(); now >= may_ask_at_) {
    may_ask_at_ = now + kAskingPause;
    Login login{.credentials = {.password = access::SecretBytes(as_bytes(token))},
                .connection = {}};
    static_cast<void>(desk.offer(login));  // A desk that is full has a reason to fetch already.
  }
}

}  // namespace godwit::chain
