#include "broker/session/tracing/spans.h"

#include <gtest/gtest.h>

#include "base/encoding/hex.h"

namespace godwit::session {
namespace {

constexpr const char* kTraceDigits = "00112233445566778899aabbccddeeff";
constexpr const char* kSpanDigits = "0123456789abcdef";

std::string joined(const std::string& version, const std::string& trace, const std::string& span,
                   const std::string& flags) {
  return version + '-' + trace + '-' + span + '-' + flags;
}

TEST(TraceParent, has_two_ids_and_a_flag) {
  const auto parent = parse_traceparent(joined("00", kTraceDigits, kSpanDigits, "03"));
  ASSERT_TRUE(parent);
  EXPECT_EQ(to_hex(parent->trace), kTraceDigits);
  EXPECT_EQ(to_hex(parent->span), kSpanDigits);
  EXPECT_TRUE(parent->is_sampled);
  EXPECT_FALSE(parse_traceparent(joined("00", kTraceDigits, kSpanDigits, "02"))->is_sampled);
}

TEST(TraceParent, of_a_later_version_may_have_more_fields) {
  EXPECT_TRUE(parse_traceparent(joined("01", kTraceDigits, kSpanDigits, "01-more")));
  EXPECT_FALSE(parse_traceparent(joined("01", kTraceDigits, kSpanDigits, "01more")));
  EXPECT_FALSE(parse_traceparent(joined("00", kTraceDigits, kSpanDigits, "01-")));
}

TEST(TraceParent, is_ignored_if_it_is_malformed) {
  const std::string good = joined("00", kTraceDigits, kSpanDigits, "01");
  for (std::size_t size = 0; size < good.size(); ++size) {
    EXPECT_FALSE(parse_traceparent(good.substr(0, size))) << size;
    EXPECT_FALSE(parse_traceparent(std::string(good).replace(size, 1, "A"))) << size;
  }
  EXPECT_FALSE(parse_traceparent(joined("ff", kTraceDigits, kSpanDigits, "01")));
  EXPECT_FALSE(parse_traceparent(joined("00", std::string(32, '0'), kSpanDigits, "01")));
  EXPECT_FALSE(parse_traceparent(joined("00", kTraceDigits, std::string(16, '0'), "01")));
}

}  // namespace
}  // namespace godwit::session
