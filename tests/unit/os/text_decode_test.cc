#include "base/os/text_decode.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace godwit::os {
namespace {

using namespace std::string_literals;

template <class Unit>
std::string saved_as(const std::basic_string<Unit>& text, bool is_big_endian) {
  std::string bytes;
  for (const Unit unit : text) {
    for (std::size_t i = 0; i < sizeof(Unit); ++i) {
      bytes += static_cast<char>(unit >> 8 * (is_big_endian ? sizeof(Unit) - 1 - i : i));
    }
  }
  return bytes;
}

// U+010A has the byte of a line feed in it.
std::vector<std::string> wide_samples() {
  const std::u16string narrow = u"caf\u00E9 \u010A\u20AC\U0001F426\r\nsecond\r\n";
  const std::u32string wide = U"caf\u00E9 \u010A\u20AC\U0001F426\r\nsecond\r\n";
  std::vector<std::string> samples;
  for (const bool big : {false, true}) {
    samples.insert(samples.end(), {saved_as(narrow, big), saved_as(u"\uFEFF" + narrow, big),
                                   saved_as(wide, big), saved_as(U"\uFEFF" + wide, big)});
  }
  return samples;
}

std::string secret_of(std::string_view bytes) {
  return std::string(as_text(first_line_of_secret(bytes)));
}

TEST(DecodeText, reads_utf16_and_utf32_with_and_without_a_mark) {
  for (const std::string& sample : wide_samples()) {
    EXPECT_EQ(decode_text(sample).value(), "caf\u00E9 \u010A\u20AC\U0001F426\nsecond\n");
    EXPECT_EQ(secret_of(sample), "caf\u00E9 \u010A\u20AC\U0001F426");
  }
}

TEST(DecodeText, drops_the_marks_of_joined_files) {
  EXPECT_EQ(decode_text("\uFEFFone\n\uFEFFtwo \uFEFF\n").value(), "one\ntwo \uFEFF\n");
}

TEST(DecodeText, ends_lines_with_line_feeds) {
  for (const char* text :
       {"a\n\nb\n", "a\r\n\r\nb\r\n", "a\r\rb\r", "a\r\rb\r\n", "a\r\r\n\nb\n"}) {
    EXPECT_EQ(decode_text(text).value(), "a\n\nb\n");
  }
  EXPECT_EQ(decode_text("").value(), "");
  EXPECT_EQ(decode_text("no end").value(), "no end");
}

// Otherwise the rest of a comment would become a rule.
TEST(DecodeText, a_carriage_return_among_line_feeds_ends_no_line) {
  EXPECT_EQ(decode_text("# a\rb\nc\n").value(), "# a\rb\nc\n");
}

TEST(DecodeText, leaves_other_bytes_to_the_parsers) {
  EXPECT_EQ(decode_text("# caf\xE9\0\nrule\n"s).value(), "# caf\xE9\0\nrule\n"s);
}

TEST(DecodeText, names_the_line_where_utf16_breaks) {
  const std::string start = saved_as(u"\uFEFFone\n"s, false);
  for (const std::string& rest : {"x"s, "\x00\xD8x\0"s, "\x00\xDC"s}) {
    EXPECT_EQ(decode_text(start + rest).error().text,
              "the text is UTF-16, but line 2 is not; save it as UTF-8");
  }
}

TEST(DecodeText, a_secret_keeps_its_blanks_and_odd_bytes) {
  EXPECT_EQ(secret_of("\uFEFF tea # at four \r\nmore"), " tea # at four ");
  EXPECT_EQ(secret_of("a\rb\n"), "a\rb");
  EXPECT_EQ(secret_of("a\0b\xFF"s), "a\0b\xFF"s);
  EXPECT_EQ(secret_of("\xFF\xFEx"), "\xFF\xFEx");
}

}  // namespace
}  // namespace godwit::os
