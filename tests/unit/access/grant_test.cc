#include "broker/access/grant.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace godwit::access {
namespace {

using ::testing::HasSubstr;

GrantTerms every_term() {
  return {.authenticator = "fleet",
          .roles = {"sensor", "", "admin"},
          .roles_source = "roles",
          .attributes = {{"site", "oslo", "loc.site"}, {"zone", ""}},
          .rules = {{true, true, false, *parse_pattern("s/%{site}/%u/#")},
                    {false, false, true, *parse_pattern("/+/%c")}},
          .rules_source = "acl",
          .is_superuser = true};
}

// Stores hold these bytes, so they must stay readable. A bar stands for a zero byte.
std::string golden_grant() {
  std::string bytes =
      "Afleet|Rroles|radmin|rsensor|nsite|voslo|Vloc.site|nzone|Pacl|6s/%{site}/%u/#|1/+/%c|S1|";
  std::ranges::replace(bytes, '|', '\0');
  return bytes;
}

std::string refusal_of(const std::function<void(GrantTerms&)>& change) {
  GrantTerms terms = every_term();
  change(terms);
  const auto made = Grant::make(std::move(terms));
  return made ? "" : made.error().text;
}

TEST(Grant, is_written_and_read_as_its_golden_bytes) {
  EXPECT_EQ(Grant::make(every_term())->encoded(), golden_grant());
  const Grant read = Grant::decode(golden_grant());
  ASSERT_FALSE(read.is_unreadable());
  EXPECT_EQ(read->authenticator, "fleet");
  EXPECT_TRUE(read->has_role("sensor") && read->is_superuser);
  EXPECT_EQ(read->attribute("site")->value, "oslo");
  EXPECT_TRUE(read->rules.at(0).allow && read->rules.at(0).publish && !read->rules.at(0).subscribe);
  EXPECT_TRUE(Grant::decode("").empty());
}

TEST(Grant, with_conditions_and_a_binding_has_golden_bytes_too) {
  std::string golden = "Afleet|Pacl|6a|c320|1#|c731|C1|";
  std::ranges::replace(golden, '|', '\0');
  const GrantTerms terms{
      .authenticator = "fleet",
      .rules = {{true, true, false, *parse_pattern("a"), {.qos = 0b011, .retain = 0b10}},
                {false, false, true, *parse_pattern("#"), {.is_exact = true}}},
      .rules_source = "acl",
      .binds_client_id = true};
  EXPECT_EQ(Grant::make(terms)->encoded(), golden);
  const Grant read = Grant::decode(golden);
  ASSERT_FALSE(read.is_unreadable());
  EXPECT_TRUE(read->binds_client_id);
  EXPECT_EQ(read->rules.at(0).conditions, terms.rules[0].conditions);
  EXPECT_EQ(read->rules.at(1).conditions, terms.rules[1].conditions);
}

TEST(Grant, is_extended_by_whatever_an_older_node_cannot_read) {
  GrantTerms plain{.authenticator = "fleet", .roles_source = "roles", .rules_source = "acl"};
  for (int number = 0; number < 32; ++number) {
    plain.roles.push_back(std::to_string(number));
    plain.rules.push_back(every_term().rules[0]);
  }
  plain.authenticator.append(8'192 - Grant::make(plain)->encoded().size(), 'x');
  EXPECT_FALSE(Grant::make(plain)->is_extended());
  plain.authenticator += 'x';
  EXPECT_TRUE(Grant::make(plain)->is_extended());
  plain.authenticator.resize(1);
  std::vector<GrantTerms> extended(4, plain);
  extended[0].roles.emplace_back("more");
  extended[1].rules.push_back(plain.rules[0]);
  extended[2].rules[0].conditions.qos = 1;
  extended[3].binds_client_id = true;
  for (const GrantTerms& terms : extended) {
    EXPECT_TRUE(Grant::make(terms)->is_extended());
  }
}

TEST(Grant, with_an_unknown_or_cut_field_is_unreadable_and_keeps_its_bytes) {
  const std::string golden = golden_grant();
  for (const std::string& bytes :
       {golden + "Znew" + '\0', golden + '\0', golden + golden, golden.substr(1),
        golden.substr(0, golden.size() - 1), std::string(2 * kGrantBytesMax, 'A')}) {
    const Grant read = Grant::decode(bytes);
    EXPECT_TRUE(read.is_unreadable() && read->decides() && !read->is_superuser);
    EXPECT_EQ(read.encoded(), bytes);
  }
}

TEST(Grant, takes_terms_up_to_its_bounds) {
  const std::size_t room = kGrantBytesMax - golden_grant().size();
  EXPECT_EQ(refusal_of([&](auto& terms) { terms.authenticator.append(room, 'x'); }), "");
  EXPECT_THAT(refusal_of([&](auto& terms) { terms.authenticator.append(room + 1, 'x'); }),
              HasSubstr("16384 bytes"));
  EXPECT_EQ(refusal_of([](auto& terms) { terms.roles.resize(256, "r"); }), "");
  EXPECT_THAT(refusal_of([](auto& terms) { terms.roles.resize(257, "r"); }),
              HasSubstr("256 roles"));
  EXPECT_THAT(refusal_of([](auto& terms) { terms.rules.resize(129); }), HasSubstr("128 rules"));
  EXPECT_THAT(refusal_of([](auto& terms) { terms.attributes.resize(33); }), HasSubstr("32"));
}

TEST(Grant, refuses_terms_that_would_read_differently) {
  EXPECT_THAT(refusal_of([](auto& terms) { terms.roles = {std::string("r\0S1", 4)}; }),
              HasSubstr("U+0000"));
  EXPECT_THAT(refusal_of([](auto& terms) { terms.attributes[0].value = "\xC3("; }),
              HasSubstr("UTF-8"));
  EXPECT_THAT(refusal_of([](auto& terms) { terms.attributes[1].name = "site"; }),
              HasSubstr("repeated"));
  EXPECT_THAT(refusal_of([](auto& terms) { terms.rules_source.clear(); }), HasSubstr("source"));
  EXPECT_THAT(refusal_of([](auto& terms) { terms.rules[1].pattern = *parse_pattern("x%{site}"); }),
              HasSubstr("no whole level"));
}

TEST(SharedGrants, keep_one_copy_of_a_grant_in_use_and_forget_the_others) {
  SharedGrants shared;
  const Grant held = shared.share(*Grant::make(every_term()));
  for (int number = 0; number < 1'000; ++number) {
    static_cast<void>(shared.share(*Grant::make({.authenticator = std::to_string(number)})));
  }
  EXPECT_LE(shared.size(), 64U);
  EXPECT_EQ(&shared.decode(golden_grant())->roles, &held->roles);
  EXPECT_EQ(&shared.share(*Grant::make(every_term()))->roles, &held->roles);
}

TEST(Permission, patterns_keep_their_text) {
  for (const char* text : {"#", "/", "a//+/#", "%c/%u/%{a.B-9_}", "100%", "%{}", "$SYS/#"}) {
    EXPECT_EQ(text_of(parse_pattern(text).value()), text);
  }
  for (const char* text : {"", "a/#/b", "a+", "x%c", "%ux", "$share/g/a"}) {
    EXPECT_FALSE(parse_pattern(text)) << text;
  }
}

TEST(Permission, only_a_whole_level_with_a_valid_name_is_an_attribute) {
  EXPECT_EQ(parse_pattern("%{site}")->front().kind, PatternLevel::Kind::kAttribute);
  for (const char* text : {"%{", "%{}", "%{a b}", "x%{a}", "%{a}x", "%{a}%{b}"}) {
    EXPECT_TRUE(has_stray_placeholder(parse_pattern(text).value())) << text;
  }
  EXPECT_TRUE(is_attribute_name(std::string(64, 'a')));
  EXPECT_FALSE(is_attribute_name(std::string(65, 'a')));
}

}  // namespace
}  // namespace godwit::access
