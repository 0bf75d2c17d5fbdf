// These tests cover the file of pre-shared keys.
#include "broker/net/layers/tls/psk_file.h"

#include <gtest/gtest.h>

#include "base/encoding/hex.h"

namespace godwit::net::test {
namespace {

TEST(PskFile, reads_lines_as_people_type_them) {
  for (const char* text :
       {"urn:a b:00c0ffee", "# keys\n\n  urn:a b : 00C0FFEE \t\n",
        "urn:a b:0x00c0ffee  # since 12:30", "urn:a b\xC2\xA0:00c0ffee\nurn:a b:00c0ffee\n"}) {
    const auto keys = parse_psk_file(text, "keys");
    ASSERT_TRUE(keys) << text;
    ASSERT_EQ(keys->size(), 1U);
    EXPECT_EQ(keys->begin()->first, "urn:a b");
    EXPECT_EQ(to_hex(keys->begin()->second), "00c0ffee");
  }
  EXPECT_TRUE(parse_psk_file("", "keys").value().empty());
}

TEST(PskFile, names_the_wrong_line_and_never_its_key) {
  const std::vector<std::string> lines{"b c0ffee",
                                       ":c0ffee",
                                       "b:",
                                       "b:c0ffee1",
                                       "c0ffee:porch",
                                       "b:c0:ff:ee",
                                       "a:c0ffee",
                                       "\xE4:c0ffee",
                                       std::string(257, 'b') + ":c0ffee",
                                       "b:" + std::string(1'026, '1')};
  for (const std::string& line : lines) {
    const auto keys = parse_psk_file("a:0123\n\n" + line, "keys");
    ASSERT_FALSE(keys) << line;
    EXPECT_TRUE(keys.error()[0].text.starts_with("keys:3: "));
    EXPECT_EQ(keys.error()[0].text.find("c0"), std::string::npos);
  }
}

TEST(PskFile, doubts_joined_lines_and_quotes) {
  std::vector<std::string> doubts;
  ASSERT_TRUE(
      parse_psk_file("one:00c0ffeetwo:11c0ffee\n"
                     "three:00c0ffee # porchfour:11c0ffee\n"
                     "\"five\":00c0ffee\n"
                     "urn:imei:490154203237518:00112233445566778899aabbccddeeff # since 12:30\n",
                     "keys", &doubts));
  ASSERT_EQ(doubts.size(), 3U);
  EXPECT_TRUE(doubts[0].starts_with("keys:1: two lines"));
  EXPECT_TRUE(doubts[1].starts_with("keys:2: two lines"));
  EXPECT_TRUE(doubts[2].starts_with("keys:3: the quotes"));
  EXPECT_EQ((doubts[0] + doubts[1] + doubts[2]).find("c0"), std::string::npos);
}

}  // namespace
}  // namespace godwit::net::test
