// No token gets in without the key, no key file crashes the broker, and each grant that claims
// yield is read back as the same grant by other nodes.
//
// Input: a letter, and then a text. After `c` the text is claims, which the target signs. After `g`
// it is an encoded grant. After `h` it is a header. Otherwise it is a line with a token, and keys.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "broker/login/kinds/jwt/judge.h"
#include "tests/unit/jwt/issuer.h"

namespace godwit::jwt {
namespace {

using access::Grant;
using login::Outcome;

const KeySet& trusted_keys() {
  static const KeySet kSet = *read_jwks(published("a"));
  return kSet;
}

Outcome check_token(std::string_view token, const KeySet& set) {
  const login::Answer answer = judge(token, fleet(), set, kNowMilliseconds).answer;
  if (answer.outcome != Outcome::kAccepted) {
    CHECK(!answer.cause.empty());
    return answer.outcome;
  }
  CHECK(!answer.user_name.empty() && answer.ends_milliseconds_since_1970 > kNowMilliseconds);
  if (const auto grant = Grant::make(answer.terms)) {
    const Grant again = Grant::decode(grant->encoded());
    CHECK(!again.is_unreadable() && !again->is_superuser && again->roles == (*grant)->roles);
    CHECK(again->rules.size() == answer.terms.rules.size());
    CHECK(again->attributes.size() == answer.terms.attributes.size());
  }
  return answer.outcome;
}

void check_grant(std::string_view bytes) {
  const Grant grant = Grant::decode(bytes);
  CHECK(grant.encoded() == bytes);
  if (grant.is_unreadable()) {
    CHECK(grant->decides() && grant->rules.empty() && grant->roles.empty() && !grant->is_superuser);
  }
}

Result<KeySet> read_one_secret(std::string_view text) { return read_secrets({std::string(text)}); }

void check_token_and_keys(std::string_view text) {
  const std::string_view token = text.substr(0, text.find('\n'));
  const std::string_view keys = text.substr(std::min(text.size(), token.size() + 1));
  CHECK(check_token(token, trusted_keys()) != Outcome::kAccepted);
  for (const auto read : {read_jwks, read_key_file, read_one_secret}) {
    const KeySet set = read(keys).value_or(KeySet());
    CHECK(set.keys.size() <= kKeysMax);
    for (const Key& key : set.keys) {
      CHECK(key.serves("HS256") == (read == read_one_secret));
    }
    check_token(token, set);
  }
}

void check_input(char letter, std::string_view text) {
  if (letter == 'c') {
    check_token(Issuer('a').token(text), trusted_keys());
  } else if (letter == 'g') {
    check_grant(text);
  } else if (letter == 'h') {
    CHECK(check_token(Issuer('b').sign(text, kGoodClaims), trusted_keys()) != Outcome::kAccepted);
  } else {
    check_token_and_keys(text);
  }
}

}  // namespace
}  // namespace godwit::jwt

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (const std::string_view input(reinterpret_cast<const char*>(data), size); !input.empty()) {
    godwit::jwt::check_input(input.front(), input.substr(1));
  }
  return 0;
}
