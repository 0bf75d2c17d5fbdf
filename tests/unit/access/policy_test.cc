#include "broker/access/rules/policy.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "broker/access/rules/filter_search.h"
#include "broker/access/rules/rule_parser.h"

namespace godwit::access {
namespace {

using ::testing::ElementsAre;

const Principal kAda{TenantId{}, "ada"};
const Principal kNobody;

std::shared_ptr<const Policy> parsed(std::string_view text) {
  auto policy = Policy::parse(text, "rules");
  EXPECT_TRUE(policy.has_value()) << (policy ? "" : policy.error()[0].text);
  return policy ? *policy : nullptr;
}

bool may(const Policy& policy, const Subject& subject, Action action, std::string_view topic) {
  return policy.authorize(subject, action, mqtt::TopicName::from_checked(topic));
}

bool may_publish(std::string_view rules, const Subject& subject, std::string_view topic) {
  return may(*parsed(rules), subject, Action::kPublish, topic);
}

FilterAccess access(std::string_view rules, const Subject& subject, std::string_view filter) {
  return parsed(rules)->authorize_filter(subject, mqtt::TopicFilter::from_checked(filter));
}

std::vector<std::string> rule_mistakes(std::string_view text) {
  const auto policy = Policy::parse(text, "rules");
  std::vector<std::string> texts;
  if (!policy) {
    for (const Error& error : policy.error()) {
      texts.push_back(error.text);
    }
  }
  return texts;
}

TEST(Policy, an_empty_one_denies_everything) {
  for (const char* text : {"", "\n\n", "# nothing\n   \n"}) {
    const auto policy = parsed(text);
    EXPECT_FALSE(may(*policy, {kAda, "c"}, Action::kPublish, "a"));
    EXPECT_FALSE(may(*policy, {kAda, "c"}, Action::kSubscribe, "a"));
    EXPECT_EQ(access(text, {kAda, "c"}, "#"), FilterAccess::kNone);
  }
}

TEST(Policy, allow_all_allows_the_servers_own_topics_too) {
  const auto policy = Policy::allow_all();
  EXPECT_TRUE(may(*policy, {kNobody, "c"}, Action::kPublish, "a/b"));
  EXPECT_TRUE(may(*policy, {kNobody, "c"}, Action::kSubscribe, "$SYS/x"));
  EXPECT_EQ(policy->authorize_filter({kNobody, "c"}, mqtt::TopicFilter::from_checked("$SYS/#")),
            FilterAccess::kAll);
}

TEST(Policy, the_first_rule_that_applies_decides) {
  const char* rules =
      "deny everyone publish a/secret\n"
      "allow everyone publish a/#\n"
      "deny everyone publish a/late\n";
  EXPECT_FALSE(may_publish(rules, {kAda, "c"}, "a/secret"));
  EXPECT_TRUE(may_publish(rules, {kAda, "c"}, "a/late"));
  EXPECT_TRUE(may_publish(rules, {kAda, "c"}, "a"));
  EXPECT_FALSE(may_publish(rules, {kAda, "c"}, "b"));
}

// Rules for a user, for a client and for everyone are stored apart, but keep the file's order.
TEST(Policy, the_order_of_the_file_holds_across_kinds_of_subjects) {
  const Subject subject{kAda, "probe"};
  EXPECT_FALSE(may_publish("deny client probe any x\nallow user ada any x\nallow everyone any x\n",
                           subject, "x"));
  EXPECT_TRUE(may_publish("allow user ada any x\ndeny client probe any x\ndeny everyone any x\n",
                          subject, "x"));
  EXPECT_FALSE(may_publish("deny everyone any x\nallow client probe any x\nallow user ada any x\n",
                           subject, "x"));
}

TEST(Policy, who_is_meant) {
  const Subject ada{kAda, "probe"};
  const Subject anonymous{kNobody, "probe"};
  EXPECT_TRUE(may_publish("allow user ada any x", ada, "x"));
  EXPECT_FALSE(may_publish("allow user ada any x", anonymous, "x"));
  EXPECT_FALSE(may_publish("allow user Ada any x", ada, "x"));
  EXPECT_FALSE(may_publish("allow user probe any x", ada, "x"));
  EXPECT_TRUE(may_publish("allow client probe any x", anonymous, "x"));
  EXPECT_FALSE(may_publish("allow client ada any x", ada, "x"));
  EXPECT_TRUE(may_publish("allow anonymous any x", anonymous, "x"));
  EXPECT_FALSE(may_publish("allow anonymous any x", ada, "x"));
  EXPECT_TRUE(may_publish("allow authenticated any x", ada, "x"));
  EXPECT_FALSE(may_publish("allow authenticated any x", anonymous, "x"));
  EXPECT_TRUE(may_publish("allow everyone any x", anonymous, "x"));
}

TEST(Policy, what_is_meant) {
  const auto publish = parsed("allow everyone publish x");
  EXPECT_TRUE(may(*publish, {kAda, "c"}, Action::kPublish, "x"));
  EXPECT_FALSE(may(*publish, {kAda, "c"}, Action::kSubscribe, "x"));
  EXPECT_EQ(access("allow everyone publish #", {kAda, "c"}, "x"), FilterAccess::kNone);
  const auto subscribe = parsed("allow everyone subscribe x");
  EXPECT_FALSE(may(*subscribe, {kAda, "c"}, Action::kPublish, "x"));
  EXPECT_TRUE(may(*subscribe, {kAda, "c"}, Action::kSubscribe, "x"));
}

TEST(Policy, client_id_and_user_name_stand_for_whole_levels) {
  const char* rules = "allow everyone any devices/%c/#\nallow everyone any users/%u\n";
  EXPECT_TRUE(may_publish(rules, {kAda, "probe"}, "devices/probe/state"));
  EXPECT_TRUE(may_publish(rules, {kAda, "probe"}, "devices/probe"));
  EXPECT_FALSE(may_publish(rules, {kAda, "probe"}, "devices/other/state"));
  EXPECT_TRUE(may_publish(rules, {kAda, "probe"}, "users/ada"));
  EXPECT_FALSE(may_publish(rules, {kAda, "probe"}, "users/probe"));
}

// Otherwise a client would gain topics by the choice of its name.
TEST(Policy, a_name_that_is_no_level_never_matches_one) {
  const char* rules = "allow everyone any devices/%c/#\nallow everyone any users/%u/#\n";
  for (const char* id : {"a/b", "+", "#", "a+", "a#", "/", ""}) {
    const Subject subject{kNobody, id};
    EXPECT_FALSE(may_publish(rules, subject, "devices/a/b/c")) << id;
    EXPECT_FALSE(may_publish(rules, subject, "devices/a")) << id;
    EXPECT_FALSE(may_publish(rules, subject, "devices//")) << id;
    EXPECT_EQ(access(rules, subject, "devices/#"), FilterAccess::kNone) << id;
    EXPECT_EQ(access(rules, subject, "devices/+/x"), FilterAccess::kNone) << id;
  }
  // An anonymous user has no name, not an empty one.
  EXPECT_FALSE(may_publish(rules, {kNobody, "c"}, "users//x"));
}

TEST(Policy, a_name_does_not_reach_the_servers_own_topics) {
  EXPECT_FALSE(may_publish("allow everyone any %c/#", {kAda, "$SYS"}, "$SYS/x"));
  EXPECT_TRUE(may_publish("allow everyone any a/%c/#", {kAda, "$SYS"}, "a/$SYS/x"));
}

// MQTT-4.7.2-1
TEST(Policy, leading_wildcards_do_not_take_topics_that_begin_with_dollar) {
  EXPECT_FALSE(may_publish("allow everyone any #", {kAda, "c"}, "$SYS/x"));
  EXPECT_FALSE(may_publish("allow everyone any +/x", {kAda, "c"}, "$SYS/x"));
  EXPECT_TRUE(may_publish("allow everyone any $SYS/#", {kAda, "c"}, "$SYS/x"));
  EXPECT_EQ(access("allow everyone any #", {kAda, "c"}, "$SYS/#"), FilterAccess::kNone);
  EXPECT_EQ(access("allow everyone any #\nallow everyone any $SYS/info", {kAda, "c"}, "$SYS/+"),
            FilterAccess::kSome);
  // Such topics need not be allowed for a filter that does not match them either.
  EXPECT_EQ(access("deny everyone any $SYS/#\nallow everyone any #", {kAda, "c"}, "#"),
            FilterAccess::kAll);
}

TEST(Policy, what_it_says_of_a_filter) {
  struct Row {
    const char* rules;
    const char* filter;
    FilterAccess access;
  };
  const Row rows[] = {
      {"allow everyone any a/#", "a/#", FilterAccess::kAll},
      {"allow everyone any a/#", "a/+/c", FilterAccess::kAll},
      {"allow everyone any a/#", "a", FilterAccess::kAll},
      {"allow everyone any a/#", "#", FilterAccess::kSome},
      {"allow everyone any a/#", "+", FilterAccess::kSome},
      {"allow everyone any a/#", "+/b", FilterAccess::kSome},
      {"allow everyone any a/#", "b/#", FilterAccess::kNone},
      {"allow everyone any a", "a/#", FilterAccess::kSome},
      {"allow everyone any a", "+", FilterAccess::kSome},
      {"allow everyone any a/+", "a/#", FilterAccess::kSome},
      {"allow everyone any a/+", "a/b", FilterAccess::kAll},
      {"allow everyone any a/+", "a/b/c", FilterAccess::kNone},
      // In these rows, the deny rule comes first.
      {"deny everyone any a/x\nallow everyone any a/#", "a/#", FilterAccess::kSome},
      {"deny everyone any a/x\nallow everyone any a/#", "a/y", FilterAccess::kAll},
      {"deny everyone any a/x\nallow everyone any a/#", "a/x", FilterAccess::kNone},
      {"deny everyone any a/x\nallow everyone any a/#", "a/+/x", FilterAccess::kAll},
      {"allow everyone any a/#\ndeny everyone any a/x", "a/#", FilterAccess::kAll},
      {"deny everyone any #\nallow everyone any a", "#", FilterAccess::kNone},
      // A later rule that cannot be reached makes no difference.
      {"deny everyone any a/x\nallow everyone any a/x\n", "a/+", FilterAccess::kNone},
      {"allow everyone any +/x\ndeny everyone any a/x\nallow everyone any +/+", "+/+",
       FilterAccess::kAll},
      // These rules cover the filter only together.
      {"allow everyone any a\nallow everyone any a/+/#", "a/#", FilterAccess::kAll},
      {"allow everyone any a\nallow everyone any a/+\nallow everyone any a/+/+/#", "a/#",
       FilterAccess::kAll},
      {"allow everyone any a\nallow everyone any a/+/+/#", "a/#", FilterAccess::kSome},
      // `/#` matches no topic of one level, because that topic would be empty.
      {"allow everyone any /+/#", "/#", FilterAccess::kAll},
      // These rules contain the client's name.
      {"allow everyone any d/%c/#", "d/probe/#", FilterAccess::kAll},
      {"allow everyone any d/%c/#", "d/+/x", FilterAccess::kSome},
      {"allow everyone any d/%c/#", "d/other/#", FilterAccess::kNone},
      // A shared filter counts as its topics.
      {"allow everyone any a/#", "$share/g/a/+", FilterAccess::kAll},
      {"allow everyone any a/#", "$share/a/b/+", FilterAccess::kNone},
  };
  for (const Row& row : rows) {
    EXPECT_EQ(access(row.rules, {kAda, "probe"}, row.filter), row.access)
        << row.rules << "\nfilter " << row.filter;
  }
}

TEST(Policy, blanks_quotes_and_line_ends_are_read) {
  const char* rules =
      "  # indented comment\r\n"
      "\tallow \t user  \"Ada \\\"L\\\\\"   publish\t\"a b/+\" \r\n";
  const Principal principal{TenantId{}, "Ada \"L\\"};
  EXPECT_TRUE(may_publish(rules, {principal, "c"}, "a b/c"));
}

TEST(Policy, all_mistakes_are_listed_with_file_and_line) {
  EXPECT_THAT(
      rule_mistakes("alow everyone any #\n"
                    "# fine\n"
                    "allow all any #\n"
                    "allow user\n"
                    "allow everyone read #\n"
                    "allow everyone any\n"
                    "allow everyone any a#\n"
                    "allow everyone any dev-%c/#\n"
                    "allow everyone any $share/g/a\n"
                    "allow everyone any a b\n"
                    "allow everyone any \"a\n"
                    "allow everyone any ok\n"),
      ElementsAre("rules:1: a rule begins with allow or deny, not with \"alow\"",
                  "rules:3: expected user NAME, client ID, role NAME, tenant NAME, anonymous, "
                  "authenticated or everyone, not \"all\"",
                  "rules:4: \"user\" needs a name behind it (with spaces: in double quotes)",
                  "rules:5: expected publish, subscribe or any, not \"read\"",
                  "rules:6: the topics are missing, or a quote is not closed",
                  "rules:7: \"a#\" is not a topic filter: + and # stand for whole levels, and # "
                  "comes last",
                  "rules:8: \"dev-%c\": %c and %u stand for whole levels",
                  "rules:9: \"$share/g/a\" names a share: write the topics alone, they count for "
                  "every share",
                  "rules:10: there is more behind the topics (topics with spaces stand in double "
                  "quotes)",
                  "rules:11: the topics are missing, or a quote is not closed"));
}

TEST(Policy, keywords_take_any_letter_case_and_a_comment_may_follow) {
  const char* rules = "Allow USER ada Publish A/#   # all of it\n";
  EXPECT_TRUE(may_publish(rules, {kAda, "c"}, "A/b"));
  EXPECT_FALSE(may_publish(rules, {kAda, "c"}, "a/b"));
  EXPECT_FALSE(may_publish("allow user ADA any # # all\n", {kAda, "c"}, "a"));
}

TEST(Policy, usual_slips_are_named) {
  using ::testing::HasSubstr;
  EXPECT_THAT(rule_mistakes("allow user Ann Lee any a\n"
                            "allow user \u201CAnn Lee\u201D any a\n"
                            "allow\u00A0everyone any a\n"
                            "deny everyone any secret/ #\n"
                            "allow everyone any # the topics are missing\n"
                            "// comment\n"),
              ElementsAre(HasSubstr("a name with spaces stands in double quotes"),
                          HasSubstr("curly quotes"), HasSubstr("non-breaking"),
                          HasSubstr("a space in front of the #"), HasSubstr("more behind"),
                          HasSubstr("a comment begins with #")));
}

TEST(PolicyWithStored, asks_the_first_rules_first_and_keeps_its_own_answer_for_the_rest) {
  const Subject ada{kAda, "a"};
  const std::vector<StoredRule> first{{"1", "deny user ada publish a/b"},
                                      {"2", "allow user ada publish c"}};
  const auto of_file = parsed("allow everyone publish a/#\n")->with_stored(first);
  const auto of_none = Policy::allow_all()->with_stored(first);
  for (const auto& policy : {of_file, of_none}) {
    EXPECT_FALSE(may(*policy, ada, Action::kPublish, "a/b"));
    EXPECT_TRUE(may(*policy, ada, Action::kPublish, "a/c"));
    EXPECT_TRUE(may(*policy, ada, Action::kPublish, "c"));
    EXPECT_EQ(policy->deciding_rule(ada, Action::kPublish, mqtt::TopicName::from_checked("a/b")),
              "deny user ada publish a/b");
  }
  EXPECT_FALSE(may(*of_file, ada, Action::kPublish, "d"));
  EXPECT_TRUE(may(*of_none, ada, Action::kPublish, "d"));
  EXPECT_FALSE(of_none->allows_all());
  EXPECT_TRUE(of_none->with_stored({StoredRule{"1", ""}, StoredRule{"2", ""}})->allows_all());
}

TEST(DeadLetterRules, a_reader_needs_both_topics_and_only_a_connector_writes) {
  constexpr std::string_view kRules = "allow everyone any $dead/#\nallow everyone any open/#\n";
  const Subject ada{kAda, "a"};
  EXPECT_TRUE(may(*parsed(kRules), ada, Action::kSubscribe, "$dead/expired/open/1"));
  EXPECT_FALSE(may(*parsed(kRules), ada, Action::kSubscribe, "$dead/expired/secret"));
  EXPECT_EQ(access(kRules, ada, "$dead/#"), FilterAccess::kSome);
  EXPECT_EQ(access(kRules, ada, "$share/g/$dead/+/open/#"), FilterAccess::kAll);
  EXPECT_EQ(access(kRules, ada, "$dead/+/secret"), FilterAccess::kNone);
  EXPECT_EQ(access("allow everyone any #", ada, "$dead/#"), FilterAccess::kNone);
  EXPECT_FALSE(may(*Policy::allow_all(), ada, Action::kPublish, "$dead/expired/open/1"));
  const Principal connector{TenantId{}, "$connector"};
  EXPECT_TRUE(may_publish("deny everyone any $dead/#", {connector, "c", true}, "$dead/rejected/t"));
  EXPECT_EQ(access("deny everyone any #", {connector, "c", true}, "#"), FilterAccess::kAll);
  EXPECT_EQ(access("deny everyone any #", {connector, "$connector/c"}, "#"), FilterAccess::kNone);
}

TEST(DeadLetterRules, the_topics_are_like_any_others_where_letters_are_not_in_use) {
  const auto policy = parsed("allow everyone any $dead/a/#")->with_dead_letters(false);
  EXPECT_TRUE(may(*policy, {kAda, "a"}, Action::kPublish, "$dead/a/b"));
  EXPECT_TRUE(may(*policy, {kAda, "a"}, Action::kSubscribe, "$dead/a/b"));
  EXPECT_FALSE(may(*policy, {kAda, "a"}, Action::kPublish, "$dead/b"));
}

TEST(Policy, a_name_with_a_slash_makes_a_deny_longer_than_any_pattern) {
  const char* rules =
      "deny everyone any %c\ndeny everyone any %c/+\ndeny everyone any %c/+/+\n"
      "allow everyone any #\n";
  EXPECT_FALSE(may_publish(rules, {kAda, "a/b"}, "a/b/1/2"));
  EXPECT_TRUE(may_publish(rules, {kAda, "a/b"}, "a/b/1/2/3"));
  EXPECT_EQ(access(rules, {kAda, "a/b"}, "a/b/#"), FilterAccess::kSome);
}

TEST(Policy, a_denied_filter_has_no_other_spelling_and_yields_to_an_earlier_allow) {
  const auto policy =
      parsed("allow user ada any +/#\ndeny everyone filter #\nallow everyone any #");
  for (const char* text : {"#", "+/#", "$share/g/#"}) {
    const auto filter = mqtt::TopicFilter::from_checked(text);
    FilterBudget budget;
    EXPECT_FALSE(policy->admits({kNobody, "c"}, filter, mqtt::Qos::kAtMostOnce, budget)) << text;
    EXPECT_TRUE(policy->admits({kAda, "c"}, filter, mqtt::Qos::kAtMostOnce, budget)) << text;
  }
  EXPECT_EQ(rule_mistakes("allow everyone filter #").size(), 1U);
}

TEST(Policy, a_foreign_placeholder_is_doubted_and_counts_only_in_a_deny) {
  EXPECT_FALSE(
      may_publish("deny everyone any ${username}\nallow everyone any #", {kAda, "c"}, "ada"));
  EXPECT_FALSE(may_publish("allow everyone any ${username}", {kAda, "c"}, "ada"));
  for (const char* topics : {"${username}", "x-${clientid}", "%U", "a/*", "x%{a}", "\"eq a\""}) {
    EXPECT_NE(doubt_about_rule(std::string("deny everyone any ") + topics), "") << topics;
  }
  EXPECT_EQ(doubt_about_rule("deny everyone any $SYS/%u/%{a}/#"), "");
}

std::string numbered_rules(std::string_view start, std::size_t count) {
  std::string text;
  for (std::size_t number = 0; number < count; ++number) {
    text.append(start).append(std::to_string(number)).append("/#\n");
  }
  return text;
}

TEST(RuleCosts, a_topic_meets_few_of_ten_thousand_rules) {
  const RuleSet rules(parse_rules(numbered_rules("allow user ada any d/+/m", 10'000), "").value());
  for (const std::string_view topic : {"d/1/m0", "d/1/m9999/x", "d/1/other"}) {
    const auto verdict =
        rules.judge({kAda, "c"}, Action::kSubscribe, mqtt::TopicName::from_checked(topic));
    EXPECT_EQ(verdict.is_allowed, topic != "d/1/other");
    EXPECT_LE(verdict.comparisons, 20U) << topic;
  }
}

// No index tells these denies apart, and each hides one allow.
TEST(RuleCosts, a_filter_that_costs_too_much_is_judged_at_each_delivery) {
  const auto with_pairs = [](std::size_t count) {
    return access(numbered_rules("deny everyone any %u/", count) +
                      numbered_rules("allow everyone any ada/", count),
                  {kAda, "c"}, "#");
  };
  EXPECT_EQ(with_pairs(20), FilterAccess::kNone);
  static_assert(1'000 * 1'000 / 2 > FilterBudget::kMax);
  EXPECT_EQ(with_pairs(1'000), FilterAccess::kSome);
}

TEST(FilterBudget, ends_the_search_of_many_costly_filters_and_not_that_of_cheap_ones) {
  std::string text;
  for (int number = 0; number < 1'000; ++number) {
    text += "allow everyone subscribe d/+/m" + std::to_string(number) + "/x\n";
  }
  const auto policy = parsed(text);
  const auto last_of_many = [&](std::string_view filter) {
    FilterBudget budget;
    FilterAccess last{};
    for (int count = 0; count < 10'000; ++count) {
      last = policy->authorize_filter({kAda, "c"}, mqtt::TopicFilter::from_checked(filter), budget);
    }
    return last;
  };
  EXPECT_EQ(access(text, {kAda, "c"}, "d/1/+/y"), FilterAccess::kNone);
  EXPECT_EQ(last_of_many("d/1/+/y"), FilterAccess::kSome);
  EXPECT_EQ(last_of_many("d/1/m7/y"), FilterAccess::kNone);
}

}  // namespace
}  // namespace godwit::access
