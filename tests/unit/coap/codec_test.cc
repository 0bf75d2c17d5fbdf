#include "broker/gateway/coap/codec/content_format.h"
#include "broker/gateway/coap/common/recent_requests.h"
#include "tests/unit/coap/fixture.h"

namespace godwit::coap {
namespace {

using namespace std::string_view_literals;

TEST(CoapCodec, WritesAndReadsEachFormOfAnOption) {
  Bytes out;
  Writer writer({Type::kConfirmable, Code::kPut, 0x1234, {{std::byte{'t'}}, 1}}, out);
  writer.number(kObserve, 0);
  writer.option(kUriPath, as_bytes("thirteen-long"));
  writer.number(kRequestTag, 0x0102);
  writer.payload(as_bytes("on"));
  EXPECT_EQ(as_text(out), "\x41\x03\x12\x34t\x60\x5d\x00thirteen-long\xe2\x00\x0c\x01\x02\xffon"sv);
  const Message message = decode(out).value();
  EXPECT_TRUE(message.is_well_formed);
  EXPECT_EQ(as_text(message.payload), "on");
  OptionWalk walk(message.options);
  Option option;
  ASSERT_TRUE(walk.next(option) && walk.next(option) && walk.next(option));
  EXPECT_EQ(option.number, kRequestTag);
  EXPECT_EQ(option.as_number(), 0x0102U);
}

TEST(CoapCodec, RefusesMalformedMessages) {
  EXPECT_FALSE(decode(as_bytes("\x40\x01i")));
  EXPECT_FALSE(decode(as_bytes("\x80\x01id")));
  for (const auto text : {"\x49\x01id123456789"sv, "\x42\x01id1"sv, "\x40\x01id\xff"sv,
                          "\x40\x01id\xf0"sv, "\x40\x01id\x0f"sv, "\x40\x01id\xb2p"sv,
                          "\x40\x01id\xe0\xff\xff"sv, "\x40\x01id\xd0"sv, "\x41\x00id1"sv}) {
    EXPECT_FALSE(decode(as_bytes(text)).value().is_well_formed) << testing::PrintToString(text);
  }
}

TEST(CoapCodec, FormatsSurviveTheWayThroughMqtt) {
  for (std::uint16_t format = 0; format < 500; ++format) {
    ASSERT_EQ(format_of(content_type_of(format)), format);
  }
  EXPECT_EQ(format_of("Application/JSON; charset=\"UTF-8\""), 50);
  EXPECT_FALSE(format_of("text/plain; charset=latin1"));
  EXPECT_FALSE(format_of("application/x-coap-format-65536"));
}

TEST(CoapRecentRequests, ForgetsTheOldestAtTheLimitAndAllInTime) {
  RecentRequests recent(100);
  const Instant now(1h);
  for (std::uint64_t hash = 0; hash < 300; ++hash) {
    ASSERT_EQ(recent.add(hash * 24, now), hash < 100);
  }
  for (std::uint64_t hash = 0; hash < 400; ++hash) {
    ASSERT_EQ(recent.has(hash * 24, now + 246s), hash / 100 == 2) << hash;
  }
  EXPECT_FALSE(recent.has(std::uint64_t{299} * 24, now + 247s));
}

}  // namespace
}  // namespace godwit::coap
