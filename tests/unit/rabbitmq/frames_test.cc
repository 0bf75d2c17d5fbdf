// Gives the readers what no healthy server sends.
#include <gtest/gtest.h>

#include "base/encoding/big_endian.h"
#include "broker/connector/kinds/rabbitmq/mapping.h"

namespace godwit::rabbitmq {
namespace {

// The returned content header has a table with `depth` nested arrays, followed by b = true.
Bytes header_with_nested_arrays(std::size_t depth) {
  Bytes header(12);
  put_big_endian(header, AMQP_BASIC_HEADERS_FLAG, 2);
  put_big_endian(header, 2 + 5 * depth + 4, 4);
  append(header, as_bytes("\1a"));
  for (; depth > 0; --depth) {
    append(header, as_bytes("A"));
    put_big_endian(header, 5 * (depth - 1), 4);
  }
  append(header, as_bytes("\1bt\1"));
  return header;
}

TEST(RabbitmqFrames, NestedHeadersOfAnyDepthAreSkipped) {
  const auto header = read_content_header(header_with_nested_arrays(200'000), "us");
  ASSERT_TRUE(header);
  EXPECT_FALSE(header->properties.is_complete());
  EXPECT_EQ(header->properties.view().find(mqtt::PropertyId::kUserProperty).value().value, "true");
}

TEST(RabbitmqFrames, AHeaderThatIsCutShortIsMalformed) {
  const Bytes header = header_with_nested_arrays(2);
  for (std::size_t size = 0; size < header.size(); ++size) {
    EXPECT_FALSE(read_content_header(ByteView(header).first(size), "us")) << size;
  }
}

TEST(RabbitmqFrames, OnlyWholeFramesAndMethodsAreRead) {
  Bytes bytes;
  FrameWriter(bytes).method(AMQP_BASIC_ACK_METHOD, amqp_basic_ack_t{7, 1});
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(first_frame(ByteView(bytes).first(size)).value()) << size;
  }
  const ByteView payload = first_frame(bytes).value().value().payload;
  MethodReader reader;
  for (std::size_t size = 0; size < payload.size(); ++size) {
    EXPECT_FALSE(reader.read(payload.first(size))) << size;
  }
  EXPECT_EQ(fields_of<amqp_basic_ack_t>(reader.read(payload).value()).delivery_tag, 7U);
  bytes.back() = std::byte{0};
  EXPECT_FALSE(first_frame(bytes));
  EXPECT_FALSE(first_frame(as_bytes("HTTP/1.1 400")));
}

TEST(RabbitmqFrames, TheServerCannotChooseAnUnusableSize) {
  Bytes bytes;
  FrameWriter writer(bytes);
  EXPECT_EQ(writer.agree_frame_bytes(1), std::uint32_t{AMQP_FRAME_MIN_SIZE});
  EXPECT_EQ(writer.agree_frame_bytes(0), kFrameBytesMax);
  EXPECT_EQ(writer.agree_frame_bytes(UINT32_MAX), kFrameBytesMax);
}

TEST(RabbitmqFrames, OnlyARefusalForSizeNamesALimit) {
  EXPECT_EQ(size_limit_in("PRECONDITION_FAILED - message size 9 is larger than max size 8"), 8U);
  EXPECT_FALSE(size_limit_in("PRECONDITION_FAILED - unknown delivery tag 8"));
}

}  // namespace
}  // namespace godwit::rabbitmq
