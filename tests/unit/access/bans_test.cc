#include "broker/access/bans.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>

#include <vector>

namespace godwit::access {
namespace {

bool range_has(const char* range, const char* host) {
  Bans bans;
  bans.add(BanKind::kAddress, range, kNever);
  return bans.find({"", "", host}, Instant()) == BanKind::kAddress;
}

TEST(Bans, end_exactly_at_the_borders_of_a_range) {
  EXPECT_FALSE(range_has("172.16.0.0/12", "172.15.255.255"));
  EXPECT_TRUE(range_has("172.16.0.0/12", "172.16.0.0"));
  EXPECT_TRUE(range_has("172.16.0.0/12", "172.31.255.255"));
  EXPECT_FALSE(range_has("172.16.0.0/12", "172.32.0.0"));
  EXPECT_TRUE(range_has("2001:db8::/127", "2001:db8::1"));
  EXPECT_FALSE(range_has("2001:db8::/127", "2001:db8::2"));
  EXPECT_TRUE(range_has("0.0.0.0/0", "192.0.2.1"));
  EXPECT_FALSE(range_has("0.0.0.0/0", ""));
}

TEST(Bans, take_a_mapped_address_as_ipv4_and_keep_the_families_apart) {
  EXPECT_TRUE(range_has("10.1.2.3", "::ffff:10.1.2.3"));
  EXPECT_TRUE(range_has("::ffff:a00:0/104", "10.1.2.3"));
  EXPECT_FALSE(range_has("::/0", "::ffff:10.1.2.3"));
  EXPECT_FALSE(range_has("10.0.0.0/8", "a00::1"));
}

TEST(Bans, that_have_ended_hide_no_other) {
  const Instant end{std::chrono::hours(1)};
  Bans bans;
  bans.add(BanKind::kAddress, "10.0.0.0/8", end);
  bans.add(BanKind::kAddress, "10.1.0.0/16", kNever);
  bans.add(BanKind::kAddress, "10.1.2.3", end);
  EXPECT_TRUE(bans.find({"", "", "10.1.2.3"}, end));
  EXPECT_FALSE(bans.find({"", "", "10.2.0.0"}, end));
}

TEST(Bans, of_a_client_hold_for_the_user_of_that_name_only_at_a_gateway) {
  Bans bans;
  bans.add(BanKind::kClient, "ann", kNever);
  EXPECT_TRUE(bans.find({"$http/ann/1", "ann", ""}, Instant()));
  EXPECT_FALSE(bans.find({"other", "ann", ""}, Instant()));
}

TEST(CertificateChain, keeps_its_thumbprint_apart_from_its_ids) {
  EXPECT_EQ(ids_in("a:1 b:2 sha256=AA=="), "a:1 b:2");
  EXPECT_EQ(thumbprint_in("a:1 b:2 sha256=AA=="), "AA==");
  EXPECT_EQ(thumbprint_in("a:1"), "");
}

TEST(AddressRange, refuses_a_wrong_number) {
  for (const char* text : {"/8", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/08", "10.0.0.0/-1", "10/8",
                           "::/129", "::/1/1", "::/4294967296", "256.0.0.0", "::1%eth0", " ::1"}) {
    EXPECT_FALSE(AddressRange::parse(text)) << text;
  }
}

TEST(AddressRange, reads_an_address_as_the_system_does) {
  std::vector<std::string> texts{""};
  for (std::size_t at = 0; texts.size() < 40'000; ++at) {
    for (const char* piece : {":", "::", ".", "0", "aB1f", "1:2:3:", "4:5", "9.8.7.25"}) {
      texts.push_back(texts[at] + piece);
    }
  }
  for (const std::string& text : texts) {
    std::array<std::uint8_t, 16> bytes{};
    const bool is_valid = inet_pton(AF_INET, text.c_str(), bytes.data()) == 1 ||
                          inet_pton(AF_INET6, text.c_str(), bytes.data()) == 1;
    const auto range = AddressRange::parse(text);
    ASSERT_EQ(range.has_value(), is_valid) << text;
    ASSERT_TRUE(!range || range->bytes == bytes) << text;
  }
}

}  // namespace
}  // namespace godwit::access
