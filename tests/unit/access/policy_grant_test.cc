// These tests ask a policy about clients with grants. tests/model/rights has the model.

#include <gtest/gtest.h>

#include "tests/model/rights/real.h"
#include "tests/model/rights/scene.h"

namespace godwit::rights {
namespace {

using access::Action;

// An Asked puts questions about one standing to the broker's policy.
struct Asked {
  explicit Asked(const Standing& standing)
      : policy(policy_of(standing.rules)),
        principal(principal_of(standing)),
        client_id(standing.client_id) {}

  [[nodiscard]] bool may_read(std::string_view topic) const {
    return policy->authorize({principal, client_id}, Action::kSubscribe,
                             mqtt::TopicName::from_checked(topic));
  }
  [[nodiscard]] Reach reach(std::string_view filter) const {
    return static_cast<Reach>(
        policy->authorize_filter({principal, client_id}, mqtt::TopicFilter::from_checked(filter)));
  }
  [[nodiscard]] std::string why(std::string_view topic) const {
    const auto made = policy->decision({principal, client_id}, Action::kSubscribe,
                                       mqtt::TopicName::from_checked(topic));
    if (!made) {
      return "";
    }
    std::string text = made->rule + (made->is_of_grant ? "; grant" : "; operator");
    for (const std::string& source : made->sources) {
      text += ' ' + source;
    }
    return text;
  }

  std::shared_ptr<const access::Policy> policy;
  access::Principal principal;
  std::string client_id;
};

Asked ask(std::optional<Lines> file, Claims claims) {
  return Asked({"ann", "id", {.file = std::move(file)}, true, std::move(claims)});
}

TEST(PolicyWithGrants, a_dead_letter_needs_the_right_to_its_topic) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    const Scene scene = draw_scene(seed, /*may_have_tenant=*/false);
    for (Topic letter : scene.read) {
      letter.insert(letter.begin(), {"$dead", "expired"});
      ASSERT_EQ(Asked(scene.standings[0]).may_read(text_of(letter)),
                scene.standings[0].may_read(letter))
          << seed;
    }
  }
}

TEST(PolicyWithGrants, a_missing_attribute_or_a_pattern_in_it_widens_no_rights) {
  const Lines allowing = {{true, "everyone", "any", {"s", "%{site}", "#"}}};
  const Lines denying = {{false, "everyone", "any", {"s", "%{site}", "#"}},
                         {true, "everyone", "any", {"#"}}};
  EXPECT_EQ(ask(allowing, {.attributes = {{"site", "a"}}}).reach("s/a/#"), Reach::kAll);
  EXPECT_EQ(ask(denying, {.attributes = {{"site", "a"}}}).reach("s/b/#"), Reach::kAll);
  for (const Lines& lines : {allowing, denying}) {
    EXPECT_EQ(ask(lines, {}).reach("s/+/#"), Reach::kNone);
    for (const char* value : {"", "+", "#", "a/b"}) {
      EXPECT_EQ(ask(lines, {.attributes = {{"site", value}}}).reach("s/+/#"), Reach::kNone);
    }
  }
}

TEST(PolicyWithGrants, a_decision_names_its_rule_and_the_claims_behind_it) {
  const Lines file = {{false, "user ann", "any", {"stop"}},
                      {true, "role r", "subscribe", {"%{site}", "#"}}};
  const Asked asked = ask(file, {.roles = {"r"},
                                 .attributes = {{"site", "oslo"}},
                                 .rules = Lines{{false, "everyone", "any", {"%{site}", "key"}},
                                                {true, "everyone", "any", {"+"}}}});
  EXPECT_EQ(asked.why("stop"), "deny user ann any stop; operator");
  EXPECT_EQ(asked.why("oslo/a"), "allow role r subscribe %{site}/#; operator roles site");
  EXPECT_EQ(asked.why("oslo/key"), "deny any %{site}/key; grant acl site");
  EXPECT_EQ(asked.why("a"), "allow any +; grant acl");
  EXPECT_EQ(asked.why("a/b"), "deny what is not listed; grant acl");
  EXPECT_EQ(ask(file, {}).why("a/b"), "");
  EXPECT_EQ(ask(file, {.is_superuser = true}).why("a"), "allow everything; grant is_superuser");
  EXPECT_EQ(ask(file, {.is_superuser = true}).why("stop"), "deny user ann any stop; operator");
  EXPECT_EQ(ask({}, {.is_unreadable = true}).why("a"), "deny what is not listed; grant unreadable");
}

}  // namespace
}  // namespace godwit::rights
