#include "base/os/open_files.h"

#include <gtest/gtest.h>

namespace godwit::os {
namespace {

TEST(ConnectionsThatFit, are_what_is_wanted_while_the_limit_allows) {
  EXPECT_EQ(connections_that_fit(1000, 1'048'576, 0), 1000U);
  EXPECT_EQ(connections_that_fit(1'000'000, UINT64_MAX, 0), 1'000'000U);
}

// If the store cannot open a table that it needs, it fails and the node ends.
TEST(ConnectionsThatFit, leave_files_for_the_process_itself_and_its_store) {
  EXPECT_EQ(connections_that_fit(1'000'000, 20'000, 0), 19'744U);
  EXPECT_EQ(connections_that_fit(1'000'000, 20'000, 612), 19'132U);
  EXPECT_EQ(connections_that_fit(1'000'000, 256, 612), 128U);
  EXPECT_EQ(connections_that_fit(1'000'000, 1, 0), 1U);
}

TEST(RaiseOpenFilesLimit, never_lowers_it) {
  const std::uint64_t first = raise_open_files_limit();
  EXPECT_EQ(raise_open_files_limit(), first);
}

}  // namespace
}  // namespace godwit::os
