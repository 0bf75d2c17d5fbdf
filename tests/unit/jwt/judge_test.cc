#include "broker/login/kinds/jwt/judge.h"

#include <gtest/gtest.h>

#include "broker/login/kinds/jwt/token.h"
#include "tests/unit/jwt/issuer.h"

namespace godwit::jwt {
namespace {

using login::Outcome;

Judgement judged(std::string_view token, std::string_view ids = "ab") {
  return judge(token, fleet(), *read_jwks(published(ids)), kNowMilliseconds);
}

Judgement with_claims(std::string_view changes, char signer = 'a') {
  auto claims = nlohmann::json::parse(kGoodClaims);
  claims.merge_patch(nlohmann::json::parse(changes));
  return judged(Issuer(signer).token(claims.dump()));
}

Judgement with_header(std::string_view header, char signer = 'a') {
  return judged(Issuer(signer).sign(header, kGoodClaims));
}

void expect_refusal(const Judgement& judgement, const char* cause, bool may_need_keys = false) {
  EXPECT_EQ(judgement.answer.outcome, Outcome::kRefused) << cause;
  EXPECT_PRED_FORMAT2(testing::IsSubstring, cause, judgement.answer.cause);
  EXPECT_EQ(judgement.may_need_newer_keys, may_need_keys) << cause;
}

TEST(Judge, AGoodTokenYieldsUserTermsAndEnd) {
  const login::Answer answer = with_claims(R"({"aud":["x","g"],"realm":{"roles":["r"]},"site":"s",
      "https://a.example/l":7,"acl":[],"is_superuser":true})")
                                   .answer;
  ASSERT_EQ(answer.outcome, Outcome::kAccepted) << answer.cause;
  EXPECT_EQ(answer.user_name, "u");
  EXPECT_EQ(answer.ends_milliseconds_since_1970, 2'000'000U);
  EXPECT_TRUE(answer.terms.has_role("r"));
  ASSERT_EQ(answer.terms.attributes.size(), 2U);
  EXPECT_EQ(answer.terms.attribute("site")->value, "s");
  EXPECT_EQ(answer.terms.attribute("line")->value, "7");
  EXPECT_EQ(answer.terms.attribute("line")->source, "https://a.example/l");
  EXPECT_EQ(answer.terms.rules_source, "acl");
  EXPECT_FALSE(answer.terms.is_superuser);
}

TEST(Judge, PasswordsAndTokensOfOtherIssuersAreNotMine) {
  for (const char* text :
       {"", "secret", "..", "eye.of.newt", "W10.e30.AA", "e30.e30", "e30.a.b.c.d", "\xFF.\xFE."}) {
    EXPECT_EQ(judged(text).answer.outcome, Outcome::kNotMine) << text;
  }
  EXPECT_EQ(with_claims(R"({"iss":"i/"})").answer.outcome, Outcome::kNotMine);
}

TEST(Judge, IssuerAudienceAndUserAreRequired) {
  for (const std::string name : {"iss", "aud", "sub"}) {
    for (const char* value : {"null", "\"\"", "1", "[]", R"([["g"]])", R"({"g":"g"})"}) {
      expect_refusal(with_claims("{\"" + name + "\":" + value + "}"), name.c_str());
    }
  }
  expect_refusal(with_claims(R"({"aud":"g\u0000"})"), "another audience");
}

TEST(Judge, TheEndIsExactAndTheStartAllowsForSkew) {
  EXPECT_EQ(with_claims(R"({"exp":1000.5,"nbf":1030})").answer.ends_milliseconds_since_1970,
            1'000'500U);
  expect_refusal(with_claims(R"({"exp":1000})"), "expired");
  expect_refusal(with_claims(R"({"exp":-1})"), "expired");
  expect_refusal(with_claims(R"({"nbf":1031})"), "nbf");
  expect_refusal(with_claims(R"({"nbf":"0"})"), "nbf");
  for (const std::string end : {"null", "\"2000\"", "true", "1700000000000", "1e308"}) {
    expect_refusal(with_claims("{\"exp\":" + end + "}"), "no end");
  }
}

TEST(Judge, UnreadableRightsRefuseTheLogin) {
  expect_refusal(with_claims(R"({"realm":{"roles":1}})"), "the claim realm.roles");
  expect_refusal(with_claims(R"({"realm":[{"roles":"r"}]})"), "the claim realm.roles");
  expect_refusal(with_claims(R"({"site":["a"]})"), "the claim site");
  expect_refusal(with_claims(R"({"acl":"#"})"), "the claim acl");
  expect_refusal(judged(Issuer('a').token(R"({"iss":"i","sub":"u","sub":"v"})")), "repeat");
}

TEST(Judge, TheHeaderCannotWeakenTheCheck) {
  for (const char* header : {"{}", R"({"alg":"none"})", R"({"alg":"eddsa"})", R"({"alg":1})"}) {
    expect_refusal(with_header(header), "alg is none");
  }
  expect_refusal(with_header(R"({"alg":"EdDSA","crit":[]})"), "crit");
  expect_refusal(with_header(R"({"alg":"HS256"})"), "does not allow HS256");
  expect_refusal(with_header(R"({"alg":"ES256","kid":"a"})"), "does not allow ES256");
  expect_refusal(with_header(R"({"alg":"EdDSA","kid":"b"})"), "signature is wrong");
}

TEST(Judge, OnlyAnOtherwiseGoodTokenAsksForNewerKeys) {
  expect_refusal(with_claims("{}", 'c'), "kid", true);
  expect_refusal(with_header(R"({"alg":"EdDSA"})", 'c'), "signature is wrong", true);
  expect_refusal(with_claims(R"({"exp":1})", 'c'), "expired");
}

TEST(Judge, ATokenWithoutAKidIsTriedWithAtMostEightKeys) {
  const std::string token = Issuer('h').sign(R"({"alg":"EdDSA"})", kGoodClaims);
  EXPECT_EQ(judged(token, "abcdefgh").answer.outcome, Outcome::kAccepted);
  expect_refusal(judged(token, "abcdefghi"), "more than 8 keys");
}

TEST(Judge, NoChangedOrShortenedTokenIsAccepted) {
  const std::string token = Issuer('a').token();
  for (std::size_t at = 0; at < token.size(); ++at) {
    std::string changed = token;
    ++changed[at];
    EXPECT_NE(judged(changed).answer.outcome, Outcome::kAccepted) << at;
    EXPECT_NE(judged(token.substr(0, at)).answer.outcome, Outcome::kAccepted) << at;
  }
}

TEST(Judge, TheSizeOfATokenIsBounded) {
  std::string claims(kGoodClaims);
  claims.resize(12'196, ' ');
  ASSERT_EQ(Issuer('a').token(claims).size(), kTokenBytesMax);
  EXPECT_EQ(judged(Issuer('a').token(claims)).answer.outcome, Outcome::kAccepted);
  expect_refusal(judged(Issuer('a').token(claims + " ")), "more than 16384 bytes");
}

TEST(Judge, EachAttributeNeedsAClaimAndADistinctName) {
  EXPECT_TRUE(check_attribute_claims(fleet()));
  for (const char* entry : {"", "a=", "=a", "site=other", "https://a.example/l"}) {
    login::Definition definition = fleet();
    definition.attribute_claims.emplace_back(entry);
    EXPECT_FALSE(check_attribute_claims(definition)) << entry;
  }
}

TEST(Base64url, EachByteSequenceHasOneText) {
  EXPECT_EQ(as_text(from_base64url("-_8").value()), "\xFB\xFF");
  for (const char* text : {"+_8", "-/8", "-_8=", "-_9", "-_8\n", "A", "AAAAA"}) {
    EXPECT_FALSE(from_base64url(text)) << text;
  }
}

}  // namespace
}  // namespace godwit::jwt
