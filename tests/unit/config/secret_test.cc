// These tests of the room `reader` are here because this program links it anyway.
#include "broker/outbound/reader/secret.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace godwit::reader {
namespace {

using outbound::SecretForm;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(SecretFile, with_one_line_raises_no_doubt) {
  for (const char* bytes : {"pw", "pw\n", "pw\r\n"}) {
    for (const auto& secret : {password_in(bytes, SecretForm::kWord), signing_key_in(bytes, true),
                               signing_key_in(bytes, false)}) {
      EXPECT_THAT(secret.value().readings, ElementsAre("pw"));
      EXPECT_EQ(secret.value().doubt, "");
    }
  }
}

TEST(SecretFile, that_is_ambiguous_is_text_as_a_password_and_keeps_its_bytes_as_a_key) {
  struct Row {
    std::string bytes;
    std::string key;
    const char* cause;
  };
  const std::string wide("\xFF\xFEp\0w\0", 6);
  for (const Row& row : {Row{wide, wide, "UTF-16"}, Row{"pw\n\n", "pw\n", "empty line"}}) {
    const Secret password = password_in(row.bytes, SecretForm::kLine).value();
    const Secret signs = signing_key_in(row.bytes, false).value();
    const Secret verifies = signing_key_in(row.bytes, true).value();
    EXPECT_THAT(password.readings, ElementsAre("pw"));
    EXPECT_THAT(signs.readings, ElementsAre(row.key));
    EXPECT_THAT(verifies.readings, ElementsAre(row.key, "pw"));
    for (const Secret& secret : {password, signs, verifies}) {
      EXPECT_THAT(secret.doubt, HasSubstr(row.cause));
    }
  }
}

TEST(SecretFile, keeps_its_byte_order_mark_only_in_a_key_that_verifies) {
  const std::string marked = "\xEF\xBB\xBFpw";
  EXPECT_THAT(password_in(marked, SecretForm::kLine).value().readings, ElementsAre("pw"));
  EXPECT_THAT(signing_key_in(marked, false).value().readings, ElementsAre("pw"));
  EXPECT_THAT(signing_key_in(marked, true).value().readings, ElementsAre(marked, "pw"));
}

TEST(SecretFile, keeps_odd_content_with_a_doubt_that_quotes_nothing) {
  for (const std::string bytes : {"pw ", "\"pw\"", "pw\npw", "pw\x01", ""}) {
    const Secret secret = password_in(bytes, SecretForm::kAnyBytes).value();
    EXPECT_EQ(secret.readings.at(0), bytes);
    EXPECT_NE(secret.doubt, "") << bytes;
    EXPECT_EQ(secret.doubt.find("pw"), std::string::npos);
  }
}

TEST(SecretFile, must_have_its_form) {
  EXPECT_FALSE(password_in("\n", SecretForm::kSomeBytes));
  EXPECT_FALSE(password_in("a\nb", SecretForm::kLine));
  EXPECT_FALSE(password_in("a b", SecretForm::kWord));
  EXPECT_FALSE(signing_key_in("\n", true));
}

}  // namespace
}  // namespace godwit::reader
