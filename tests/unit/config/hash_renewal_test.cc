#include "broker/config/files/hash_renewal.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <optional>

#include "base/os/user_file.h"
#include "broker/access/crypto/password_hasher.h"
#include "tests/testkit/said.h"
#include "tests/testkit/temporary_folder.h"
#include "tests/unit/access/mosquitto_hashes.h"

namespace godwit::config {
namespace {

using access::kMosquittoPassword;
using access::kMosquittoPbkdf2;
using access::kMosquittoSha512;
using ::testing::HasSubstr;
using ::testing::Not;

struct HashRenewal : ::testing::Test {
  HashRenewal() { start(original); }

  void start(const std::string& text) {
    file = folder.write("users", text);
    renewing.emplace(argon2, file, users(), Log(lines));
  }
  [[nodiscard]] access::PasswordFile users() const {
    return access::PasswordFile::parse(folder.read("users"), "users").value();
  }
  bool log_in(const char* hash) { return renewing->verify(hash, kMosquittoPassword); }

  const std::string original =
      std::string("# the house\nada:") + kMosquittoSha512 + " # porch\nbob:" + kMosquittoPbkdf2;
  testkit::TemporaryFolder folder;
  std::string file;
  testkit::Lines lines;
  crypto::Argon2PasswordHasher argon2{{.memory_kib = 8, .passes = 1, .lanes = 1}};
  std::optional<RenewingHasher> renewing;
};

TEST_F(HashRenewal, a_login_replaces_its_hash_and_nothing_else) {
  ASSERT_EQ(::chmod(file.c_str(), 0644), 0);
  ASSERT_TRUE(log_in(kMosquittoSha512));
  const std::string hash = *users().find("ada");
  EXPECT_THAT(hash, testing::StartsWith("$argon2id$"));
  EXPECT_TRUE(argon2.verify(hash, kMosquittoPassword));
  EXPECT_EQ(folder.read("users"),
            "# the house\nada:" + hash + " # porch\nbob:" + kMosquittoPbkdf2 + "\n");
  EXPECT_TRUE(os::readable_by_others(file)) << "another node may need that";
  EXPECT_THAT(lines.text(), HasSubstr("event=password_hashes_renewed"));
}

TEST_F(HashRenewal, a_hash_that_the_file_lacks_is_left_alone) {
  renewing.emplace(argon2, "", access::PasswordFile(), Log(lines));
  EXPECT_TRUE(log_in(kMosquittoSha512));
  EXPECT_EQ(lines.text(), "");
}

TEST_F(HashRenewal, a_wrong_password_changes_nothing) {
  EXPECT_FALSE(renewing->verify(kMosquittoSha512, "guess"));
  renewing.reset();
  EXPECT_EQ(folder.read("users"), original);
}

TEST_F(HashRenewal, does_not_bring_back_a_password_that_was_changed_or_removed) {
  const std::string changed = "ada:" + argon2.hash("new").value() + "\n";
  file = folder.write("users", changed);
  EXPECT_TRUE(log_in(kMosquittoSha512));
  EXPECT_TRUE(log_in(kMosquittoPbkdf2));
  EXPECT_EQ(folder.read("users"), changed);
  EXPECT_EQ(lines.text(), "");
}

TEST_F(HashRenewal, a_read_only_file_stays_and_is_named_once) {
  ASSERT_EQ(::chmod(file.c_str(), 0400), 0);
  EXPECT_TRUE(log_in(kMosquittoSha512));
  const std::string logged = lines.text();
  EXPECT_THAT(logged, HasSubstr("event=password_hashes_kept"));
  EXPECT_TRUE(log_in(kMosquittoPbkdf2));
  EXPECT_EQ(lines.text(), logged);
  EXPECT_EQ(folder.read("users"), original);
}

TEST_F(HashRenewal, a_login_does_not_wait_for_the_lock_and_is_written_later) {
  {
    const os::FolderLock held(file);
    EXPECT_TRUE(log_in(kMosquittoSha512));
    EXPECT_EQ(folder.read("users"), original);
  }
  renewing.reset();
  EXPECT_THAT(folder.read("users"), Not(HasSubstr(kMosquittoSha512)));
}

TEST_F(HashRenewal, a_large_file_is_written_in_batches) {
  std::string text = original;
  for (std::size_t user = 0; user < RenewingHasher::kRewritesMax; ++user) {
    text += "\nuser" + std::to_string(user) + ":" + kMosquittoPbkdf2;
  }
  start(text);
  EXPECT_TRUE(log_in(kMosquittoSha512));
  EXPECT_EQ(folder.read("users"), text);
  EXPECT_TRUE(log_in(kMosquittoPbkdf2));
  EXPECT_EQ(count_mosquitto_hashes(users()), 0U);
}

}  // namespace
}  // namespace godwit::config
