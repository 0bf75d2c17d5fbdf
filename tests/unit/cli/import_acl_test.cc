// These tests cover rules that are translated from an ACL file. tests/clients/cli/test_import.py
// compares them with the real Mosquitto; these are the cases that it cannot show.
#include "broker/cli/import/acl.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/access/rules/policy.h"

namespace godwit::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;

class TranslatedAcl {
 public:
  explicit TranslatedAcl(std::string_view acl, const AclContext& context = {})
      : policy_(access::Policy::parse(import_acl(import_lines(acl, "acl", notes), context, notes),
                                      "rules")
                    .value()) {}

  [[nodiscard]] bool may_publish(const std::string& user, std::string_view client_id,
                                 std::string_view topic) const {
    const access::Principal principal{TenantId{}, user};
    return policy_->authorize({principal, client_id}, access::Action::kPublish,
                              mqtt::TopicName::from_checked(topic));
  }

  ImportNotes notes;

 private:
  std::shared_ptr<const access::Policy> policy_;
};

TEST(ImportAcl, does_not_turn_letters_into_placeholders) {
  const TranslatedAcl acl("user a\ntopic mine/%c\ntopic all/#\ntopic deny all/%u/x\n");
  EXPECT_FALSE(acl.may_publish("a", "id", "mine/id"));
  EXPECT_FALSE(acl.may_publish("a", "id", "all/%u/x"));
  EXPECT_TRUE(acl.may_publish("a", "id", "all/%u/y"));
  EXPECT_THAT(acl.notes.of(NoteKind::kLeftOut), ElementsAre(StartsWith("acl:2: mine/%c")));
  EXPECT_THAT(acl.notes.text(), HasSubstr("acl:4: all/+/x is denied in place of all/%u/x"));
}

TEST(ImportAcl, allows_less_where_a_client_id_is_part_of_a_level) {
  const TranslatedAcl acl("pattern a/dev-%c\npattern b/#\npattern deny b/no-%c/x\n");
  EXPECT_FALSE(acl.may_publish("", "id", "a/dev-other"));
  EXPECT_FALSE(acl.may_publish("", "id", "b/no-id/x"));
  EXPECT_TRUE(acl.may_publish("", "id", "b/no-id/y"));
  EXPECT_THAT(acl.notes.of(NoteKind::kLeftOut), ElementsAre(StartsWith("acl:1: a/dev-%c")));
}

TEST(ImportAcl, keeps_a_name_from_becoming_a_pattern) {
  const TranslatedAcl acl("pattern %u/in-%u\n", {.user_names = {"%c", "+", "#", "a"}});
  EXPECT_TRUE(acl.may_publish("a", "id", "a/in-a"));
  EXPECT_FALSE(acl.may_publish("%c", "a", "a/in-a"));
  EXPECT_FALSE(acl.may_publish("+", "id", "a/in-a"));
  EXPECT_TRUE(acl.notes.mistakes().empty());
}

TEST(ImportAcl, reads_the_client_id_as_the_user_name_where_mosquitto_did) {
  const TranslatedAcl acl("pattern of/%c\n", {.user_names = {}, .client_id_is_user_name = true});
  EXPECT_TRUE(acl.may_publish("a", "b", "of/a"));
  EXPECT_FALSE(acl.may_publish("a", "b", "of/b"));
}

TEST(ImportAcl, refuses_each_line_at_which_mosquitto_stops) {
  for (const char* line : {"topic", "user", "topic Deny a", "topic deny a/#/b", "topik deny a",
                           "topic deny a # why", "pattern deny \xFF"}) {
    SCOPED_TRACE(line);
    const TranslatedAcl acl(std::string("topic #\n") + line);
    ASSERT_EQ(acl.notes.mistakes().size(), 1U);
    EXPECT_THAT(acl.notes.mistakes()[0].text, StartsWith("acl:2: "));
  }
}

}  // namespace
}  // namespace godwit::cli
