#include "broker/tenancy/tenants.h"

#include <gtest/gtest.h>

#include <random>

namespace godwit::tenancy {
namespace {

access::Principal with_claims(const std::string& user, std::vector<std::string> roles,
                              const char* tenant = nullptr) {
  access::GrantTerms terms{.authenticator = "jwt", .roles = std::move(roles)};
  if (tenant != nullptr) {
    terms.attributes.push_back({"org", tenant});
  }
  return {TenantId(), user, access::Grant::make(std::move(terms)).value()};
}

// Returns the tenant's name, "none", or the cause of the refusal.
std::string choice(const Tenants& tenants, const access::Principal& who,
                   std::string_view listener = "tcp") {
  const auto chosen = tenants.choose(who, listener);
  if (!chosen) {
    return chosen.error().cause;
  }
  return *chosen == nullptr ? "none" : (*chosen)->definition.name;
}

access::Principal by_password(const std::string& user) { return {TenantId(), user}; }

TEST(Tenants, take_clients_by_each_selector) {
  Tenants tenants;
  tenants.set_options({.attribute = "org"});
  tenants.set({{.name = "acme", .user = "acme-*"}});
  tenants.set({{.name = "acme2", .user = "acme2-*", .listener = "tls"}});
  tenants.set({{.name = "b", .role = "b*"}});
  tenants.set({{.name = "c", .listener = "c-*"}});
  EXPECT_EQ(choice(tenants, by_password("acme-1")), "acme");
  EXPECT_EQ(choice(tenants, by_password("acme2-1"), "tls"), "acme2");
  EXPECT_EQ(choice(tenants, by_password("acme2-1")), "none");
  EXPECT_EQ(choice(tenants, with_claims("x", {"a", "b*"})), "b");
  EXPECT_EQ(choice(tenants, with_claims("x", {"bb"})), "none");
  EXPECT_EQ(choice(tenants, by_password(""), "c-ws"), "c");
  EXPECT_EQ(choice(tenants, with_claims("x", {}, "acme2")), "acme2");
  EXPECT_EQ(choice(tenants, with_claims("acme-1", {}, "acme")), "acme");
}

TEST(Tenants, refuse_a_doubtful_login) {
  Tenants tenants;
  tenants.set_options({.attribute = "org", .required = true, .exempt_users = {"ops-*", ""}});
  tenants.set({{.name = "acme", .user = "acme-*"}});
  tenants.set({{.name = "c", .listener = "c"}});
  EXPECT_EQ(choice(tenants, with_claims("ops-1", {}, "x")), "the login names the unknown tenant x");
  EXPECT_FALSE(tenants.choose(with_claims("ops-1", {}, ""), "tcp"));
  EXPECT_EQ(choice(tenants, by_password("acme-1"), "c"),
            "the tenants acme and c both take this client");
  EXPECT_FALSE(tenants.choose(with_claims("acme-1", {}, "c"), "tcp"));
  EXPECT_FALSE(tenants.choose(by_password("x"), "tcp"));
  EXPECT_FALSE(tenants.choose(by_password(""), "tcp"));
  EXPECT_EQ(choice(tenants, by_password("ops-1")), "none");
}

TEST(Tenants, keep_the_clients_of_a_removed_one_out_until_another_takes_them) {
  Tenants tenants;
  tenants.set({{.name = "old", .user = "a*"}, State::kRemoved});
  EXPECT_EQ(choice(tenants, by_password("ann")), "the tenant old is removed");
  const Definition next{.name = "new", .user = "an*", .mount = "tenants/old/"};
  EXPECT_EQ(tenants.rival_of(next), "");
  tenants.set({next});
  EXPECT_EQ(choice(tenants, by_password("ann")), "new");
}

TEST(Tenants, know_rivals_by_overlapping_patterns) {
  Tenants tenants;
  tenants.set({{.name = "a", .user = "acme-*"}});
  tenants.set({{.name = "b", .user = "bob", .listener = "tls"}});
  for (const char* user : {"acme*", "acme-*", "acme-x*", "acme-x", "*"}) {
    EXPECT_EQ(tenants.rival_of({.name = "n", .user = user}), "a") << user;
  }
  EXPECT_EQ(tenants.rival_of({.name = "n", .user = "acme-x*", .role = "r"}), "a");
  EXPECT_EQ(tenants.rival_of({.name = "n", .user = "acme2-*"}), "");
  EXPECT_EQ(tenants.rival_of({.name = "a", .user = "acme*"}), "");
  EXPECT_EQ(tenants.rival_of({.name = "n", .user = "bob", .listener = "ws"}), "");
}

// Records reach the nodes in any order, so the result must follow from the set of tenants alone.
TEST(Tenants, refuse_exactly_the_nested_ones_after_any_changes_and_spare_their_copies) {
  const std::vector<std::string> mounts{"t/",      "t/a/", "t/a/b/", "t/a2/",
                                        "t/a/%c/", "u/",   "/",      "//"};
  std::minstd_rand chance(1);
  Tenants tenants;
  std::map<std::string, Definition> plain;
  for (int step = 0; step < 2'000; ++step) {
    const std::string name(1, static_cast<char>('a' + chance() % 4));
    const Tenants before = tenants;
    const std::string answer_before = choice(before, by_password(name));
    tenants = tenants.next_edition();
    if (chance() % 2 == 0) {
      tenants.erase(name);
      plain.erase(name);
    } else {
      plain[name] = {.name = name, .user = name + '*', .mount = mounts[chance() % mounts.size()]};
      tenants.set({plain[name]});
    }
    ASSERT_EQ(choice(before, by_password(name)), answer_before);
    for (const auto& one : plain) {
      const bool is_nested = std::ranges::any_of(plain, [&](const auto& other) {
        return other.first != one.first && (one.second.root().starts_with(other.second.root()) ||
                                            other.second.root().starts_with(one.second.root()));
      });
      ASSERT_EQ(choice(tenants, by_password(one.first)) != one.first, is_nested) << step;
    }
  }
}

TEST(Tenants, hide_what_any_former_mount_above_a_topic_had) {
  Tenants tenants;
  tenants.set_former("t/a/", 7);
  tenants.set_former("t/a/b/", 5);
  EXPECT_EQ(tenants.hidden_until("t/a/b/c"), 7U);
  EXPECT_EQ(tenants.hidden_until("t/a2/b"), 0U);
}

TEST(Account, counts_a_client_once_and_adds_the_other_nodes) {
  const Quotas quotas{.connections_max = 3, .sessions_max = 2};
  Account account;
  account.connections_elsewhere = 1;
  account.sessions_elsewhere = 1;
  EXPECT_TRUE(account.enter(1, quotas) && account.enter(2, quotas) && account.enter(2, quotas));
  account.leave(2);
  EXPECT_FALSE(account.enter(3, quotas));
  account.leave(2);
  EXPECT_TRUE(account.enter(3, quotas));
  EXPECT_FALSE(account.admit_session(quotas, /*followed=*/2));
  EXPECT_TRUE(account.admit_session(quotas, /*followed=*/1));
  EXPECT_FALSE(account.admit_session(quotas, /*followed=*/0));
  EXPECT_EQ(account.used_percent(quotas), 100U);
}

}  // namespace
}  // namespace godwit::tenancy
