#include "broker/login/claims.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace godwit::login {
namespace {

using nlohmann::json;

// Returns the rules in short, or the error.
std::string rules_in(std::string_view text) {
  access::GrantTerms terms;
  if (const auto read = read_rules(json::parse(text), "acl", terms); !read) {
    return read.error().text;
  }
  std::string shown;
  for (const access::Permission& rule : terms.rules) {
    shown.append(rule.allow ? "allow " : "deny ").append(rule.publish ? "P" : "");
    shown.append(rule.subscribe ? "S " : " ").append(access::text_of(rule.pattern)).append(";");
  }
  return shown;
}

TEST(Claims, JsonThatTwoReadersCouldReadDifferentlyIsRefused) {
  EXPECT_TRUE(parse_json(R"({"a":{"a":1},"b":[{"a":1},{"a":2}]})"));
  for (const char* text : {"", "{", "{}{}", R"({"a":1,"a":2})", R"({"a":{},"\u0061":2})",
                           R"([{"a":1,"a":1}])", "\"\xFF\"", "1e999", "{/**/}"}) {
    EXPECT_FALSE(parse_json(text)) << text;
  }
  EXPECT_FALSE(parse_json(std::string_view("{}\0x", 4)));
}

TEST(Claims, NestingEndsAt32Levels) {
  EXPECT_TRUE(parse_json(std::string(32, '[') + std::string(32, ']')));
  EXPECT_FALSE(parse_json(std::string(33, '[') + std::string(33, ']')));
}

TEST(Claims, RolesAreAListOrATextWithBlanks) {
  for (const char* text : {R"(["a","b"])", R"("a b")", R"(" a   b ")"}) {
    access::GrantTerms terms;
    ASSERT_TRUE(read_roles(json::parse(text), "scope", terms));
    EXPECT_EQ(terms.roles, (std::vector<std::string>{"a", "b"})) << text;
    EXPECT_EQ(terms.roles_source, "scope");
  }
  access::GrantTerms terms;
  EXPECT_TRUE(read_roles(nullptr, "scope", terms));
  for (const char* text : {"1", "true", R"({"a":"b"})", R"(["a",1])", R"([["a"]])"}) {
    EXPECT_FALSE(read_roles(json::parse(text), "scope", terms)) << text;
  }
  EXPECT_TRUE(terms.roles.empty());
}

TEST(Claims, AnAttributeIsATextAnIntegerOrABoolean) {
  const auto value_of = [](const char* text) -> std::string {
    access::GrantTerms terms;
    if (!read_attribute("site", json::parse(text), "place", terms)) {
      return "refused";
    }
    return terms.attributes.empty() ? "missing" : terms.attribute("site")->value;
  };
  EXPECT_EQ(value_of(R"("007")"), "007");
  EXPECT_EQ(value_of("18446744073709551615"), "18446744073709551615");
  EXPECT_EQ(value_of("false"), "false");
  EXPECT_EQ(value_of("null"), "missing");
  for (const char* text : {"1.5", "18446744073709551616", "[]", "{}"}) {
    EXPECT_EQ(value_of(text), "refused") << text;
  }
}

TEST(Claims, ListedRulesKeepTheirOrderAndPlaceholders) {
  EXPECT_EQ(rules_in(R"([{"permission":"deny","action":"all","topic":"a/${clientid}"},
      {"permission":"allow","action":"publish","topic":"${username}/#"},
      {"permission":"allow","action":"subscribe","topic":"+/${client_attrs.site}"}])"),
            "deny PS a/%c;allow P %u/#;allow S +/%{site};");
}

TEST(Claims, ListsOfTopicsDenyTheRest) {
  EXPECT_EQ(rules_in(R"({"all":["a"],"pub":["p"],"sub":["s"]})"),
            "allow PS a;allow P p;allow S s;deny PS #;");
}

TEST(Claims, AnEmptyListDecidesAndAMissingOneDoesNot) {
  access::GrantTerms terms;
  ASSERT_TRUE(read_rules(nullptr, "acl", terms));
  EXPECT_FALSE(terms.decides());
  ASSERT_TRUE(read_rules(json::array(), "acl", terms));
  EXPECT_TRUE(terms.decides());
}

TEST(Claims, ARuleThatIsNotUnderstoodIsAnErrorThatQuotesNothing) {
  for (const char* text :
       {R"("SECRET")", R"(["SECRET"])", R"([["permission","action","topic"]])",
        R"([{"permission":"allow","action":"all"}])",
        R"([{"permission":"allow","action":"all","topic":"a","qos":[3]}])",
        R"([{"permission":"allow","action":"all","topic":"a","retain":"SECRET"}])",
        R"([{"permission":"SECRET","action":"all","topic":"a"}])",
        R"([{"permission":"deny","action":"SECRET","topic":"a"}])", R"({"SECRET":["a"]})",
        R"({"pub":"SECRET"})", R"({"pub":[1]})", R"({"sub":["eq #/SECRET"]})",
        R"({"sub":["#/SECRET"]})", R"({"sub":["$share/SECRET/a"]})", R"({"sub":["${SECRET}"]})",
        R"({"sub":["SECRET-${clientid}"]})", R"({"sub":["${client_attrs.}"]})"}) {
    EXPECT_TRUE(rules_in(text).starts_with("acl ")) << text;
    EXPECT_EQ(rules_in(text).find("SECRET"), std::string::npos) << text;
  }
}

TEST(Claims, AnEntryMayHaveSeveralTopicsAndConditions) {
  const char* text = R"([{"permission":"allow","action":"all","topics":["${$}x","eq a/#"],
      "qos":[0,2],"retain":false}])";
  EXPECT_EQ(rules_in(text), "allow PS $x;allow S a/#;");
  access::GrantTerms terms;
  ASSERT_TRUE(read_rules(json::parse(text), "acl", terms));
  EXPECT_EQ(terms.rules.at(0).conditions, (access::Conditions{0b101, 0b01, false}));
  EXPECT_TRUE(terms.rules.at(1).conditions.is_exact);
}

}  // namespace
}  // namespace godwit::login
