#include "base/os/user_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "tests/testkit/temporary_folder.h"

namespace godwit::os {
namespace {

using ::testing::HasSubstr;

TEST(ReplaceFile, writes_a_private_file_and_leaves_nothing_beside_it) {
  const testkit::TemporaryFolder folder;
  ASSERT_TRUE(replace_file(folder.path("users"), "one\n"));
  ASSERT_TRUE(replace_file(folder.path("users"), "two\n"));
  EXPECT_EQ(folder.read("users"), "two\n");
  EXPECT_EQ(folder.file_count(), 1U);
  struct stat state{};
  ASSERT_EQ(::stat(folder.path("users").c_str(), &state), 0);
  EXPECT_EQ(state.st_mode & 0777U, 0600U);
  EXPECT_FALSE(readable_by_others(folder.path("users")));
}

// Otherwise a broker in that group could no longer read its users.
TEST(ReplaceFile, keeps_what_its_group_may_do) {
  const testkit::TemporaryFolder folder;
  const std::string file = folder.write("users", "one\n");
  ASSERT_EQ(::chmod(file.c_str(), 0640), 0);
  ASSERT_TRUE(replace_file(file, "two\n"));
  struct stat state{};
  ASSERT_EQ(::stat(file.c_str(), &state), 0);
  EXPECT_EQ(state.st_mode & 0777U, 0640U);
}

TEST(ReplaceFile, follows_a_symbolic_link) {
  const testkit::TemporaryFolder folder;
  const std::string real = folder.write("real", "old\n");
  std::filesystem::create_symlink(real, folder.path("link"));
  ASSERT_TRUE(replace_file(folder.path("link"), "new\n"));
  EXPECT_EQ(folder.read("real"), "new\n");
  EXPECT_TRUE(std::filesystem::is_symlink(folder.path("link")));
}

TEST(ReplaceFile, says_what_failed_and_changes_nothing) {
  const testkit::TemporaryFolder folder;
  const auto no_folder = replace_file(folder.path("none/users"), "text");
  ASSERT_FALSE(no_folder);
  EXPECT_THAT(no_folder.error().text, HasSubstr("none/users"));

  std::filesystem::create_directory(folder.path("taken"));
  EXPECT_FALSE(replace_file(folder.path("taken"), "text"));
  EXPECT_EQ(folder.file_count(), 1U) << "the new file was taken back";
}

TEST(ReplaceFile, leaves_a_file_alone_that_has_changed_meanwhile) {
  const testkit::TemporaryFolder folder;
  const std::string file = folder.write("users", "theirs\n");
  EXPECT_FALSE(replace_file(file, "ours\n", {.only_if_it_holds = "before\n"}));
  EXPECT_FALSE(replace_file(file, "ours\n", {.only_if_it_holds = "their"}));
  EXPECT_EQ(folder.read("users"), "theirs\n");
  EXPECT_EQ(folder.file_count(), 1U);
}

TEST(ReadWholeFile, has_a_bound) {
  const testkit::TemporaryFolder folder;
  const std::string file = folder.write("text", "12345");
  ASSERT_TRUE(read_text_file(file, 5));
  EXPECT_EQ(*read_text_file(file, 5), "12345");
  const auto refused = read_text_file(file, 4);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().text, HasSubstr("larger than 4 bytes"));
}

}  // namespace
}  // namespace godwit::os
