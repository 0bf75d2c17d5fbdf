#include "broker/login/vetting.h"

#include <algorithm>
#include <utility>

#include "broker/mqtt/text/utf8.h"

namespace godwit::login {
namespace {

constexpr std::size_t kUserNameBytesMax = 256;
// A later end would overflow an Instant.
constexpr std::uint64_t kCenturyMilliseconds = 100ULL * 365 * 24 * 3'600 * 1'000;

access::LoginEnd end_of(const Definition& definition, std::uint64_t ends, const Moment& moment) {
  const std::uint64_t left = ends - moment.milliseconds_since_1970;
  if (!definition.disconnect_at_expiry || left > kCenturyMilliseconds) {
    return {ends, kNever};
  }
  // Tokens that were issued together end together. Their clients should not all return at once.
  const std::uint64_t spread = moment.random % (definition.expiry_spread_seconds * 1'000ULL + 1);
  return {ends, moment.now + std::chrono::milliseconds(left + spread)};
}

}  // namespace

Result<void> check_user_name(std::string_view name) {
  const auto is_control = [](unsigned char c) { return c < 0x20 || c == 0x7F; };
  if (name.empty() || name.size() > kUserNameBytesMax || mqtt::find_invalid_utf8(name) ||
      std::ranges::any_of(name, is_control)) {
    return fail(Error{"the user name is empty, longer than 256 bytes, or not plain text"});
  }
  return {};
}

Result<Accepted> check_answer(const Definition& definition, Answer answer) {
  if (const auto usable = check_user_name(answer.user_name); !usable) {
    return fail(usable.error());
  }
  if (answer.user_name.starts_with('$')) {
    return fail(Error{"the user name begins with $, which is reserved"});
  }
  answer.terms.authenticator = definition.name;
  auto grant = access::Grant::make(std::move(answer.terms));
  if (!grant) {
    return fail(std::move(grant.error()));
  }
  if (!definition.allow_topic_characters) {
    constexpr const char* kFlaw = " contains /, + or # (see allow_topic_characters)";
    if (access::has_topic_characters(answer.user_name)) {
      return fail(Error{std::string("the user name") + kFlaw});
    }
    for (const access::GrantTerms::Attribute& attribute : (*grant)->attributes) {
      if (access::has_topic_characters(attribute.value)) {
        return fail(Error{"the attribute " + attribute.name + kFlaw});
      }
    }
  }
  return Accepted{std::move(answer.user_name), *std::move(grant),
                  answer.ends_milliseconds_since_1970, std::move(answer.binding)};
}

Result<access::AuthenticationResult> admit(const Definition& definition, const Accepted& accepted,
                                           const access::Credentials& credentials,
                                           const Moment& moment) {
  if (moment.is_local_user) {
    return fail(Error{"the user name belongs to a user of the password file or the store"});
  }
  if (definition.client_id == "user" && !credentials.origin.is_local &&
      credentials.client_id != accepted.user_name) {
    return fail(Error{"the client id differs from the user name"});
  }
  const Binding& binding = accepted.binding;
  if (!binding.client_id.empty() &&
      binding.client_id !=
          (credentials.origin.is_local ? accepted.user_name : credentials.client_id)) {
    return fail(Error{"the client id differs from clientid_override"});
  }
  if (!binding.thumbprint.empty() && binding.thumbprint != credentials.origin.thumbprint) {
    return fail(Error{"the token's cnf names a certificate that the client has not shown"});
  }
  if (accepted.has_ended(moment.milliseconds_since_1970)) {
    return fail(Error{"the login has expired"});
  }
  const std::optional<std::uint64_t>& ends = accepted.ends_milliseconds_since_1970;
  access::LoginEnd end = ends ? end_of(definition, *ends, moment) : access::LoginEnd();
  end.reuse_until = credentials.origin.is_local ? accepted.asked_again_at : kNever;
  return access::AuthenticationResult{.verdict = access::AuthenticationVerdict::kAccepted,
                                      .principal = {TenantId(), accepted.user_name, accepted.grant},
                                      .end = end};
}

}  // namespace godwit::login
