#include "broker/outbound/url.h"

#include <gtest/gtest.h>

namespace godwit::outbound {
namespace {

TEST(OutboundUrl, HasOneHost) {
  EXPECT_EQ(parse_url("https://A.example?x=@b.example")->endpoint.text(), "a.example:443");
  EXPECT_EQ(parse_url("amqp://a.example@b.example/%2F")->endpoint.text(), "b.example:5672");
  EXPECT_EQ(parse_url("mqtt://[::1]:7")->endpoint.text(), "[::1]:7");
  EXPECT_EQ(parse_url("postgresql://a%40b@db/iot")->user, "a@b");
}

TEST(OutboundUrl, RefusesWhatALibraryCouldReadOtherwise) {
  for (const char* text :
       {"http://a#@b", "http://a\\b", "postgresql://a,b/db", "postgresql://%2Ftmp/db", "http://",
        "http://u:secret@a", "http://a:0", "http://a:65536", "http://a:", "http://[::1",
        "http://[::1]x", "http://a/\r\nX: y", "file:///etc/passwd", "http", "mqtt://u%00@a"}) {
    EXPECT_FALSE(parse_url(text)) << text;
  }
}

TEST(OutboundUrl, EachServerNeedsAPort) {
  EXPECT_EQ(parse_endpoints("a:1, b:2")->at(1).text(), "b:2");
  for (const char* text : {"", "a", "a:1,", "ssl://a:1"}) {
    EXPECT_FALSE(parse_endpoints(text)) << text;
  }
}

}  // namespace
}  // namespace godwit::outbound
