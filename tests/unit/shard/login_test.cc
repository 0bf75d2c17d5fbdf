// A shard stores the login of each session and will, and holds equal grants once.
#include <gtest/gtest.h>

#include "tests/unit/shard/shard_kit.h"

namespace godwit::shard {
namespace {

class StoredLogin : public testing::Test {
 protected:
  StoredLogin() { kit_.attach(); }

  static records::Login of_role(const std::string& role) {
    return {*access::Grant::make({.authenticator = "fleet", .roles = {role}}), role.size()};
  }
  const records::Login& login_of(std::string_view client) {
    return kit_.shard().sessions().find(TenantId(), client)->row.login;
  }
  std::size_t grant_bytes() { return kit_.shard().sessions().grants().bytes(); }

  ShardKit kit_;
};

TEST_F(StoredLogin, shares_its_grant_until_the_last_session_ends) {
  const records::Owned first = kit_.open("a", {.login = of_role("sensor")});
  const std::size_t once = grant_bytes();
  EXPECT_GT(once, 0U);
  const records::Owned second = kit_.open("b", {.login = of_role("sensor")});
  kit_.flush();
  kit_.restart();
  EXPECT_EQ(login_of("a"), of_role("sensor"));
  EXPECT_TRUE(login_of("a").grant.encoded().data() == login_of("b").grant.encoded().data());
  kit_.apply(records::Close{.by = first, .expiry_interval_seconds = 0});
  EXPECT_EQ(grant_bytes(), once);
  kit_.apply(records::Close{.by = second, .expiry_interval_seconds = 0});
  EXPECT_EQ(grant_bytes(), 0U);
}

TEST_F(StoredLogin, is_renewed_only_by_the_present_owner) {
  const records::Open open{.expiry_interval_seconds = 100, .login = of_role("first")};
  const records::Owned former = kit_.open("a", open);
  kit_.apply(records::Close{.by = former});
  const records::Owned owner = kit_.open("a", open);
  kit_.flush();
  kit_.apply(records::Renew{owner, of_role("renewed")});
  kit_.apply(records::Renew{former, of_role("late")});
  kit_.flush();
  kit_.restart();
  EXPECT_EQ(login_of("a"), of_role("renewed"));
}

TEST_F(StoredLogin, stays_with_a_will_whose_session_has_ended) {
  const records::Owned by =
      kit_.open("a", {.will = records::Will{record({"w", "gone"})}, .login = of_role("sensor")});
  kit_.apply(records::Close{.by = by, .keeps_will = true, .expiry_interval_seconds = 0});
  kit_.flush();
  kit_.restart();
  EXPECT_EQ(kit_.shard().wills().find(records::WillNumber(1))->grant, of_role("sensor").grant);
}

}  // namespace
}  // namespace godwit::shard
