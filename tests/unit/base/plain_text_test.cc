#include "base/encoding/plain_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace godwit {
namespace {

TEST(PlainText, blanks_and_letter_case) {
  EXPECT_EQ(without_blanks(" \ta b\t "), "a b");
  EXPECT_EQ(without_blanks(" \t"), "");
  EXPECT_EQ(in_lower_case("AZ@[az \u00C4"), "az@[az \u00C4");
}

TEST(PlainText, nothing_that_steers_a_terminal_is_printable) {
  EXPECT_EQ(printable("\x1B[2J\a\r\n\x7F"), R"(\u001B[2J\u0007\u000D\u000A\u007F)");
  EXPECT_EQ(printable("\xC2\x9B|\xEF\xBB\xBF|\xE2\x80\x8F"), R"(\u009B|\uFEFF|\u200F)");
  EXPECT_EQ(printable("\x9B|\xC0\x9B|\xE0\x80\x9B|\xED\xA0\x80|\xE2\x82"),
            R"(\x9B|\xC0\x9B|\xE0\x80\x9B|\xED\xA0\x80|\xE2\x82)");
  EXPECT_EQ(printable("caf\u00E9 \u20AC \U0001F426 \\"), "caf\u00E9 \u20AC \U0001F426 \\");
}

TEST(PlainText, names_characters_that_are_hard_to_see) {
  const auto cause = [](std::string_view line) { return std::string(odd_character_in(line)); };
  EXPECT_THAT(cause("a \u201Cb\u201D"), testing::HasSubstr("curly quotes"));
  EXPECT_THAT(cause("a\u00A0b"), testing::HasSubstr("non-breaking"));
  EXPECT_THAT(cause("a\u200Bb"), testing::HasSubstr("invisible"));
  EXPECT_THAT(cause("caf\xE9"), testing::HasSubstr("not UTF-8"));
  EXPECT_THAT(cause({"a\0b\0", 4}), testing::HasSubstr("UTF-16"));
  EXPECT_EQ(cause("caf\u00E9 \"x\"\t#"), "");
}

}  // namespace
}  // namespace godwit
