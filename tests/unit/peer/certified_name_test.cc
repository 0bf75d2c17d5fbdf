#include "cluster/peer/security/certified_name.h"

#include <gtest/gtest.h>

namespace godwit::peer {
namespace {

TEST(CertifiedName, ignores_letter_case_and_a_final_dot) {
  EXPECT_TRUE(certifies("mq-1.example.org", "MQ-1.Example.org"));
  EXPECT_TRUE(certifies("MQ-1.example.org.", "mq-1.example.org"));
  EXPECT_TRUE(certifies("mq-1.example.org", "mq-1.example.org."));
  EXPECT_FALSE(certifies("mq-1.example.org", "mq-2.example.org"));
  EXPECT_FALSE(certifies("", "mq-1"));
  EXPECT_FALSE(certifies("", ""));
}

TEST(CertifiedName, takes_a_wildcard_for_exactly_one_label) {
  EXPECT_TRUE(certifies("*.example.org", "mq-1.EXAMPLE.org"));
  EXPECT_FALSE(certifies("*.example.org", "example.org"));
  EXPECT_FALSE(certifies("*.example.org", ".example.org"));
  EXPECT_FALSE(certifies("*.example.org", "a.mq-1.example.org"));
  EXPECT_FALSE(certifies("*.example.org", "mq-1.my-example.org"));
  EXPECT_FALSE(certifies("mq-*.example.org", "mq-1.example.org"));
}

TEST(CertifiedName, takes_no_wildcard_for_a_top_level_domain) {
  EXPECT_FALSE(certifies("*.nodes", "mq-1.nodes"));
  EXPECT_FALSE(certifies("*.nodes.", "mq-1.nodes."));
  EXPECT_FALSE(certifies("*", "mq-1"));
}

TEST(CertifiedName, takes_an_ip_address_only_as_it_is) {
  EXPECT_TRUE(certifies("10.0.0.1", "10.0.0.1"));
  EXPECT_TRUE(certifies("fd00::1", "fd00::1"));
  EXPECT_FALSE(certifies("*.0.0.1", "10.0.0.1"));
}

}  // namespace
}  // namespace godwit::peer
