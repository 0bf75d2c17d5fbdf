#include "broker/access/passwords/stored_users.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/access/authentication/authenticator.h"
#include "broker/access/crypto/drawn_hasher.h"
#include "tests/unit/access/values.h"

namespace godwit::access {
namespace {

std::string stored_verifier() {
  return ScramVerifier{.iterations = 9'999, .salt = Bytes(24)}.text();
}

TEST(StoredUsers, are_listed_by_name_whatever_their_hashes_are) {
  StoredUsers users;
  for (const char* name : {"e", "d", "c", "b", "a"}) {
    users.set(name, "slow");
  }
  EXPECT_TRUE(users.set("b", "") && users.set("c", stored_verifier()) && !users.set("d", "slow"));
  EXPECT_EQ(users.size(), 5U);
  EXPECT_THAT(users.after("a", 3),
              testing::ElementsAre(testing::Pair("b", ""), testing::Key("c"), testing::Key("d")));
}

TEST(StoredUsers, give_stand_ins_their_costs_and_a_key_that_does_not_depend_on_history) {
  const StandIns stand_ins({}, kSha256);
  StoredUsers one;
  one.set("ada", stored_verifier());
  StoredUsers other = one;
  other.set("bob", "slow");
  EXPECT_NE(stand_ins.verifier("eve", one).salt, stand_ins.verifier("eve", other).salt);
  other.set("bob", std::nullopt);
  for (int device = 0; device < 100; ++device) {
    other.set(std::to_string(device), drawn_hash_of("x", kSha256));
  }
  EXPECT_EQ(stand_ins.verifier("eve", one).salt, stand_ins.verifier("eve", other).salt);
  EXPECT_EQ(stand_ins.verifier("eve", other).iterations, 9'999U);
  EXPECT_EQ(stand_ins.hash("eve", other), stored_verifier());
}

TEST(StoredUsers, come_before_the_file_and_only_their_right_secret_is_quick) {
  const std::string secret(64, 'a');
  PasswordFile file;
  file.set("filed", drawn_hash_of(secret, kSha256));
  file.set("removed", drawn_hash_of(secret, kSha256));
  StoredUsers stored;
  stored.set("stored", drawn_hash_of(secret, kSha256));
  stored.set("removed", "");
  stored.set("weak", drawn_hash_of("chosen", kSha256));
  const crypto::DrawnHasher hasher;
  const auto passwords = PasswordAuthenticator(file, {hasher, kSha256}, Anonymous::kNobody)
                             .with(stored, Anonymous::kNobody);
  const auto gets_in = [&](const char* name, std::string_view password) {
    Credentials credentials{"probe", name};
    credentials.password = bytes(password);
    const bool is_in =
        passwords.authenticate(credentials).verdict == AuthenticationVerdict::kAccepted;
    EXPECT_NE(passwords.is_slow(credentials), is_in) << name;
    return is_in;
  };
  EXPECT_TRUE(gets_in("filed", secret) && gets_in("stored", secret));
  EXPECT_FALSE(gets_in("removed", secret) || gets_in("unknown", secret) ||
               passwords.knows("removed"));
  EXPECT_FALSE(gets_in("stored", std::string(64, 'b')) || gets_in("weak", "chosen"));
}

}  // namespace
}  // namespace godwit::access
