#include "broker/http/origins.h"

#include <gtest/gtest.h>

namespace godwit::http {
namespace {

Request with(std::vector<Field> fields) { return {"POST", "/", std::move(fields)}; }

TEST(Origins, only_names_that_no_site_can_have_are_loopback) {
  for (const char* host : {"localhost", "LOCALHOST:1", "127.0.0.1", "127.1.2.3:80", "[::1]:8080"}) {
    EXPECT_TRUE(is_loopback(host)) << host;
  }
  for (const char* host :
       {"", "localhost.example", "127.0.0.1.example", "a.example:127.0", "[::1", "[::2]"}) {
    EXPECT_FALSE(is_loopback(host)) << host;
  }
}

TEST(Origins, another_port_is_foreign_unless_the_browser_vouches) {
  const Field host{"Host", "a.example"};
  const Field origin{"Origin", "http://a.example:8443"};
  EXPECT_TRUE(is_same_origin(with({host})));
  EXPECT_TRUE(is_same_origin(with({host, {"Origin", "https://A.example"}})));
  EXPECT_FALSE(is_same_origin(with({host, origin})));
  EXPECT_FALSE(is_same_origin(with({host, origin, {"Sec-Fetch-Site", "same-site"}})));
  EXPECT_FALSE(
      is_same_origin(with({host, origin, {"Access-Control-Request-Headers", "x-requested-with"}})));
  EXPECT_TRUE(is_same_origin(with({host, origin, {"Sec-Fetch-Site", "same-origin"}})));
  EXPECT_TRUE(is_same_origin(with({host, origin, {"X-Requested-With", "godwit"}})));
  // A web view of Android adds the name of its app to the requests of any page.
  EXPECT_FALSE(is_same_origin(with({host, origin, {"X-Requested-With", "org.example.app"}})));
  EXPECT_FALSE(is_same_origin(
      with({host, origin, {"X-Requested-With", "godwit"}, {"Sec-Fetch-Site", "cross-site"}})));
  EXPECT_FALSE(is_same_origin(with({{"Host", ""}, {"Origin", "null"}})));
}

TEST(Origins, a_site_that_points_at_this_machine_is_not_of_it) {
  EXPECT_TRUE(
      is_from_this_machine(with({{"Host", "localhost:1"}, {"Origin", "https://localhost:1"}})));
  EXPECT_FALSE(
      is_from_this_machine(with({{"Host", "localhost:1"}, {"Origin", "http://localhost:2"}})));
  EXPECT_FALSE(is_from_this_machine(with({{"Host", "a.example"}})));
  EXPECT_FALSE(is_from_this_machine(with({{"Host", "a.example"}, {"Origin", "http://a.example"}})));
  EXPECT_FALSE(is_from_this_machine(with(
      {{"Host", "127.0.0.1"}, {"Origin", "http://a.example"}, {"X-Requested-With", "godwit"}})));
}

}  // namespace
}  // namespace godwit::http
