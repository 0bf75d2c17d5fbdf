#include "cluster/peer/wire/hello.h"

#include <gtest/gtest.h>

#include "base/encoding/hex.h"

namespace godwit::peer {
namespace {

Id filled_id(std::uint8_t value) {
  Id id{};
  id.back() = std::byte{value};
  return id;
}

Hello hello() {
  return {.identity = {.cluster = filled_id(1),
                       .node = NodeId(2),
                       .disk = filled_id(3),
                       .process = filled_id(4),
                       .versions = {1, 2},
                       .address = "a:7"},
          .credit_bytes = 5};
}

// A node sends the same bytes as its earlier versions did.
TEST(Hello, has_these_bytes) {
  EXPECT_EQ(to_hex(encode(hello())),
            "0a1000000000000000000000000000000001"
            "110200000000000000"
            "1a1000000000000000000000000000000003"
            "221000000000000000000000000000000004"
            "28013002"
            "3a03613a37"
            "4005");
}

TEST(Hello, is_read_as_it_was_said) { EXPECT_EQ(decode_hello(encode(hello())), hello()); }

TEST(Hello, may_say_more_than_this_version_knows) {
  Bytes bytes = encode(hello());
  append(bytes, as_bytes("\x7a\x02hi"));  // Field 15.
  EXPECT_EQ(decode_hello(bytes), hello());
}

TEST(Hello, is_refused_when_a_part_is_missing_or_impossible) {
  const auto refused = [](auto change) {
    Hello changed = hello();
    change(changed.identity);
    return decode_hello(encode(changed)) == fail(Refusal::kMalformedHello);
  };
  EXPECT_TRUE(refused([](Identity& identity) { identity.address = ""; }));
  EXPECT_TRUE(refused([](Identity& identity) { identity.address = "a"; }));
  EXPECT_TRUE(refused([](Identity& identity) { identity.address = "a\n:7"; }));
  EXPECT_TRUE(refused([](Identity& identity) { identity.address = std::string(300, 'a') + ":7"; }));
  EXPECT_TRUE(refused([](Identity& identity) { identity.versions = {3, 2}; }));
  const Bytes whole = encode(hello());
  EXPECT_EQ(decode_hello(ByteView(whole).first(40)), fail(Refusal::kMalformedHello));
  EXPECT_EQ(decode_hello({}), fail(Refusal::kMalformedHello));
  EXPECT_EQ(decode_hello(Bytes(kHelloBytesMax + 1)), fail(Refusal::kMalformedHello));
}

TEST(Address, has_a_host) {
  EXPECT_EQ(host_of("godwit-1.godwit:7000"), "godwit-1.godwit");
  EXPECT_EQ(host_of("[::1]:7000"), "::1");
  EXPECT_EQ(host_of("godwit"), "");
  EXPECT_EQ(host_of("godwit:"), "");
}

TEST(Address, is_on_this_machine) {
  EXPECT_TRUE(is_loopback("localhost:7000"));
  EXPECT_TRUE(is_loopback("127.0.0.2:7000"));
  EXPECT_TRUE(is_loopback("[::1]:7000"));
  EXPECT_FALSE(is_loopback("10.0.0.1:7000"));
  EXPECT_FALSE(is_loopback("127.example.com:7000"));
  EXPECT_FALSE(is_loopback("[::2]:7000"));
  EXPECT_FALSE(is_loopback("godwit-1.godwit:7000"));
}

}  // namespace
}  // namespace godwit::peer
