#include "broker/access/passwords/password_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/access/passwords/imported_hash.h"
#include "broker/access/passwords/password_edit.h"
#include "broker/mqtt/text/user_name.h"
#include "tests/unit/access/mosquitto_hashes.h"

namespace godwit::access {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

const std::string kHash =
    "$argon2id$v=19$m=19456,t=2,p=1$c29tZXNhbHRzb21lc2FsdA$"
    "RdescudvJCsgt3ub+b/dWRWJTmaaJObGRdescudvJCs";

std::vector<std::string> mistakes(std::string_view text) {
  const auto file = PasswordFile::parse(text, "users");
  std::vector<std::string> texts;
  if (!file) {
    for (const Error& error : file.error()) {
      texts.push_back(error.text);
    }
  }
  return texts;
}

TEST(PasswordFile, finds_the_hash_of_a_user) {
  const auto file = PasswordFile::parse("ada:" + kHash + "\r\n\nbob smith:" + kHash, "users");
  ASSERT_TRUE(file.has_value());
  EXPECT_EQ(file->size(), 2U);
  ASSERT_NE(file->find("ada"), nullptr);
  EXPECT_EQ(*file->find("ada"), kHash);
  EXPECT_NE(file->find("bob smith"), nullptr);
  EXPECT_EQ(file->find("Ada"), nullptr);
  EXPECT_EQ(file->find(""), nullptr);
}

TEST(PasswordFile, an_empty_file_has_no_users) {
  const auto file = PasswordFile::parse("", "users");
  ASSERT_TRUE(file.has_value());
  EXPECT_EQ(file->size(), 0U);
}

TEST(PasswordFile, is_written_sorted_and_read_back) {
  PasswordFile file;
  file.set("zoe", kHash);
  file.set("ada", "old");
  file.set("ada", kHash);
  file.set("gone", kHash);
  EXPECT_TRUE(file.erase("gone"));
  EXPECT_FALSE(file.erase("gone"));
  EXPECT_EQ(file.text(), "ada:" + kHash + "\nzoe:" + kHash + "\n");
  const auto again = PasswordFile::parse(file.text(), "users");
  ASSERT_TRUE(again.has_value());
  EXPECT_EQ(again->text(), file.text());
}

TEST(PasswordFile, all_mistakes_are_listed_with_file_and_line) {
  const std::string text = "no colon\nada:" + kHash + "\n:" + kHash + "\nbob:plain\nada:" + kHash +
                           "\neve:" + kHash + " more\n";
  EXPECT_THAT(
      mistakes(text),
      ElementsAre("users:1: a line is name:hash, and nothing else",
                  "users:3: the user name is empty, over 256 bytes long, or has a control "
                  "character",
                  HasSubstr("users:4: the password hash of \"bob\" is neither a valid $argon2id$"),
                  "users:5: \"ada\" stands in line 2 already",
                  "users:6: a line is name:hash, and nothing else"));
}

// Text that was meant as a password must not end up in a log.
TEST(PasswordFile, mistakes_do_not_repeat_the_hash) {
  for (const std::string& text : mistakes("ada:hunter2\nbob\x01:hunter2\n")) {
    EXPECT_EQ(text.find("hunter2"), std::string::npos) << text;
  }
}

TEST(PasswordFile, a_hash_has_the_form_and_a_bounded_cost) {
  const std::string tail = "$c29tZXNhbHRzb21lc2FsdA$RdescudvJCsgt3ub+b/dWRWJTmaaJObGRdescudvJCs";
  EXPECT_TRUE(mistakes("a:$argon2id$v=19$m=8,t=1,p=1" + tail).empty());
  EXPECT_TRUE(mistakes("a:$argon2id$v=19$m=1048576,t=64,p=16" + tail).empty());
  for (std::string head : {
           "",
           "$argon2i$v=19$m=19456,t=2,p=1",
           "$argon2id$v=16$m=19456,t=2,p=1",
           "$argon2id$m=19456,t=2,p=1",
           "$argon2id$v=19$m=7,t=2,p=1",
           "$argon2id$v=19$m=1048577,t=2,p=1",
           "$argon2id$v=19$m=99999999999999,t=2,p=1",
           "$argon2id$v=19$m=-8,t=2,p=1",
           "$argon2id$v=19$m=19456,t=0,p=1",
           "$argon2id$v=19$m=19456,t=65,p=1",
           "$argon2id$v=19$m=19456,t=2,p=0",
           "$argon2id$v=19$m=19456,t=2,p=17",
           "$argon2id$v=19$t=2,m=19456,p=1",
       }) {
    EXPECT_EQ(mistakes("a:" + head.append(tail)).size(), 1U) << head;
  }
  const std::string too_long(87, 'A');
  for (const std::string& wrong_tail :
       {std::string(), std::string("$c29tZXNhbHRzb21lc2FsdA"), "$short" + tail.substr(23),
        tail.substr(0, 24) + "short", tail + "=", tail + " x", tail.substr(0, 24) + too_long}) {
    std::string line = "a:$argon2id$v=19$m=19456,t=2,p=1";
    EXPECT_EQ(mistakes(line.append(wrong_tail)).size(), 1U) << line;
  }
}

TEST(PasswordFile, the_dummy_hash_could_stand_in_a_file) {
  EXPECT_TRUE(mistakes("a:" + std::string(PasswordFile::dummy_hash())).empty());
}

TEST(PasswordFile, user_names_that_can_stand_in_the_file) {
  EXPECT_TRUE(PasswordFile::valid_user_name("ada"));
  EXPECT_TRUE(PasswordFile::valid_user_name("Ada Lovelace / \xC3\xA9"));
  EXPECT_TRUE(PasswordFile::valid_user_name(std::string(256, 'a')));
  EXPECT_FALSE(PasswordFile::valid_user_name(""));
  EXPECT_FALSE(PasswordFile::valid_user_name(std::string(257, 'a')));
  EXPECT_FALSE(PasswordFile::valid_user_name("a:b"));
  EXPECT_FALSE(PasswordFile::valid_user_name("a\nb"));
  EXPECT_FALSE(PasswordFile::valid_user_name("a\x7F"));
  EXPECT_FALSE(PasswordFile::valid_user_name(std::string_view("a\0", 2)));
}

TEST(PasswordFile, comments_and_blanks_are_skipped) {
  const auto file = PasswordFile::parse(
      "# users: all\n \t\n\tada : " + kHash + " # her\n# bob:" + kHash + "\n  #eve:" + kHash +
          "\n#joe:" + kMosquittoPbkdf2 + "\n bob :" + kHash + " \n",
      "users");
  ASSERT_TRUE(file.has_value());
  EXPECT_EQ(file->size(), 2U);
  EXPECT_NE(file->find("ada"), nullptr);
  EXPECT_NE(file->find("bob"), nullptr);
  EXPECT_THAT(file->warnings(), ElementsAre());
}

// `godwit passwd` has always taken these names.
TEST(PasswordFile, names_with_spaces_around_them_or_a_hash_sign_stay_users) {
  const std::string other(PasswordFile::dummy_hash());
  const auto file =
      PasswordFile::parse(" ada:" + other + "\nada:" + kHash + "\n#7:" + kHash, "users");
  ASSERT_TRUE(file.has_value());
  EXPECT_EQ(*file->find(" ada"), other);
  EXPECT_EQ(*file->find("ada"), kHash);
  EXPECT_NE(file->find("#7"), nullptr);
  EXPECT_THAT(file->warnings(), ElementsAre(HasSubstr("users:3: \"#7\" is a user")));
}

TEST(PasswordFile, a_name_that_no_client_can_send_is_a_warning) {
  EXPECT_THAT(PasswordFile::parse("jos\xE9:" + kHash, "users")->warnings(),
              ElementsAre(HasSubstr("not UTF-8")));
}

TEST(PasswordFile, hashes_of_mosquitto_are_whole_and_have_a_bounded_cost) {
  const std::string sha512 = kMosquittoSha512;
  const std::string tail = std::string(kMosquittoPbkdf2).substr(6);
  EXPECT_THAT(mistakes("a:" + sha512 + "\nb:$7$1" + tail + "\nc:$7$1000000" + tail), ElementsAre());
  for (const std::string& hash :
       {"$7$0" + tail, "$7$1000001" + tail, "$7$4294967397" + tail, "$7$-1" + tail, "$7" + tail,
        sha512.substr(0, sha512.size() - 4), "$6$" + sha512.substr(19), std::string("$6$")}) {
    EXPECT_THAT(mistakes("a:" + hash), ElementsAre(HasSubstr("of mosquitto_passwd"))) << hash;
  }
}

TEST(PasswordEdit, keeps_comments_and_the_order) {
  EXPECT_EQ(with_user("a:1\nc:3", "b", "2"), "a:1\nb:2\nc:3\n");
  EXPECT_EQ(with_user("# c\nc:3\n", "b", "2"), "# c\nc:3\nb:2\n");
  EXPECT_EQ(with_user("# a:0\n a: 1 # her\n", "a", "22"), "# a:0\n a: 22 # her\n");
  EXPECT_EQ(with_user(" a:1\na:2\n", "a", "3"), " a:1\na:3\n");
}

// Otherwise the line with the space would let the user in again.
TEST(PasswordEdit, removes_every_line_of_a_user) {
  EXPECT_EQ(without_user(" a:1\n# a:0\na:2\nb:3\n", "a"), "# a:0\nb:3\n");
}

TEST(UserName, ends_at_the_first_colon_unless_it_is_a_mac_address) {
  for (const std::string user : {"ada", "ab", "00:1a:2B:3c:4D:5e", "00:11:22:33:44:55:66:77"}) {
    EXPECT_TRUE(PasswordFile::valid_user_name(user)) << user;
    for (const char* rest : {"", ":", ":abc", ":pass:word"}) {
      EXPECT_EQ(mqtt::end_of_user_name(user + rest), user.size()) << user << rest;
    }
  }
  for (const char* text : {"00:11:22:33:44", "00:11:22:33:44:5g", "00:11:22:33:44:555"}) {
    EXPECT_EQ(mqtt::end_of_user_name(text), 2U) << text;
  }
}

TEST(ExtendedHash, is_of_django_or_has_more_than_a_million_iterations) {
  const std::string rest = "$c2FsdA==$" + std::string(43, 'A') + '=';
  EXPECT_FALSE(is_extended_hash("$pbkdf2-sha256$1000000" + rest));
  EXPECT_TRUE(is_extended_hash("$pbkdf2-sha256$1000001" + rest));
  EXPECT_TRUE(is_extended_hash("pbkdf2_sha256$1000" + rest));
  EXPECT_TRUE(ImportedHash::parse("pbkdf2_sha256$5000000" + rest));
  EXPECT_FALSE(ImportedHash::parse("pbkdf2_sha256$5000001" + rest));
}

}  // namespace
}  // namespace godwit::access
