#include "broker/login/kinds/jwt/key_set.h"

#include <gtest/gtest.h>

#include "tests/unit/jwt/issuer.h"

namespace godwit::jwt {
namespace {

constexpr std::string_view kPublicKey =
    "MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE=";

std::string pem(const std::string& label = "PUBLIC KEY", std::string_view body = kPublicKey) {
  return "-----BEGIN " + label + "-----\n" + std::string(body) + "\n-----END " + label + "-----\n";
}

std::string rsa_jwk(std::size_t bits, const std::string& exponent, const std::string& more = {}) {
  return "{" + more + R"("kty":"RSA","e":")" + exponent + R"(","n":")" +
         to_base64url(Bytes(bits / 8, std::byte{0xFF})) + "\"}";
}

void expect_error(const Result<KeySet>& set, const char* text) {
  ASSERT_FALSE(set) << text;
  EXPECT_PRED_FORMAT2(testing::IsSubstring, text, set.error().text);
}

TEST(KeySet, ABadKeyFailsAFileAndIsLeftOutOfAProvidersSet) {
  const std::vector<std::pair<std::string, const char*>> cases{
      {rsa_jwk(2'040, "AQAB"), "key 1 has 2040 bits"},
      {rsa_jwk(8'200, "AQAB"), "8200 bits"},
      {rsa_jwk(2'048, "AQ"), "exponent"},
      {rsa_jwk(2'048, "Ag"), "exponent"},
      {rsa_jwk(2'048, "AQABAQABAQAB"), "exponent"},
      {rsa_jwk(2'048, ""), "no valid public key"},
      {rsa_jwk(2'048, "AQAB", R"("alg":"HS256",)"), "alg"},
      {Issuer('b').jwk(R"("alg":1,)"), "no text"},
      {Issuer('b').jwk(R"("d":"AQ",)"), "private"},
      {R"({"kty":"oct","k":"AQAB"})", "secret_file"},
      {R"({"kty":"EC","crv":"P-256","x":"AQ","y":"AQ"})", "no valid public key"},
      {R"({"kty":"OKP","crv":"Ed25519","x":"AQ"})", "no valid public key"},
      {"7", "no valid public key"}};
  for (const auto& [jwk, flaw] : cases) {
    const std::string text = R"({"keys":[)" + jwk + "," + Issuer('a').jwk() + "]}";
    expect_error(read_key_file(text), flaw);
    EXPECT_EQ(read_jwks(text).value().keys.size(), 1U) << flaw;
  }
}

TEST(KeySet, AKeyForAnotherPurposeDoesNotVerify) {
  EXPECT_TRUE(read_key_file(Issuer('a').jwk(R"("use":"sig","key_ops":["verify"],)")));
  for (const char* purpose : {R"("use":"enc",)", R"("key_ops":["encrypt"],)", R"("key_ops":[],)"}) {
    expect_error(read_key_file(Issuer('a').jwk(purpose)), "no key for signatures");
  }
}

TEST(KeySet, TheTypeOfAKeyDecidesAndItsAlgNarrows) {
  const Key any = read_key_file(rsa_jwk(2'048, "AQAB")).value().keys.at(0);
  EXPECT_TRUE(any.serves("RS256") && any.serves("PS512"));
  EXPECT_FALSE(any.serves("HS256") || any.serves("ES256") || any.serves("none") || any.serves(""));
  const Key one = read_key_file(rsa_jwk(2'048, "AQAB", R"("alg":"PS512",)")).value().keys.at(0);
  EXPECT_TRUE(one.serves("PS512"));
  EXPECT_FALSE(one.serves("RS256"));
}

TEST(KeySet, EachBlockOfAPemFileMustBeAPublicKey) {
  std::string text = "A comment may stand between the blocks.\n";
  for (std::size_t count = 0; count < kKeysTriedMax; ++count) {
    text += pem();
  }
  EXPECT_EQ(read_key_file(text).value().keys.size(), kKeysTriedMax);
  expect_error(read_key_file(text + pem()), "more than 8 keys without a kid");
  expect_error(read_key_file(pem() + pem("EC PRIVATE KEY")), "key 2 is a private key");
  expect_error(read_key_file(pem("PUBLIC KEY", kPublicKey.substr(0, 40)) + pem()), "key 1 is no");
  expect_error(read_key_file(pem() + "-----BEGIN PUB"), "key 2 is no");
  expect_error(read_key_file(""), "neither PEM nor");
}

TEST(KeySet, AProvidersSetIsBounded) {
  std::string text = published(std::string(kKeysMax, 'a'));
  text.resize(kKeySetBytesMax, ' ');
  EXPECT_TRUE(read_jwks(text));
  expect_error(read_jwks(text + " "), "bytes");
  expect_error(read_jwks(published(std::string(kKeysMax + 1, 'a'))), "more than 128 keys");
}

TEST(KeySet, ASecretIsAsLongAsItsHashAndNoPublicKey) {
  expect_error(read_secrets({std::string(31, 's')}), "fewer than 32 bytes");
  const Key key = read_secrets({std::string(48, 's')}).value().keys.at(0);
  EXPECT_TRUE(key.serves("HS256") && key.serves("HS384"));
  EXPECT_FALSE(key.serves("HS512") || key.serves("RS256"));
  for (const std::string& text : {pem(), published("a"), std::string(kPublicKey),
                                  std::string(as_text(*from_base64(kPublicKey)))}) {
    expect_error(read_secrets({text}), "belongs in key_file");
  }
}

}  // namespace
}  // namespace godwit::jwt
