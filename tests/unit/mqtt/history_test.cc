#include "broker/mqtt/text/history.h"

#include <gtest/gtest.h>

namespace godwit::mqtt {
namespace {

TEST(HistoryStart, has_one_text_for_each_meaning) {
  for (const auto& [written, meant] : {std::pair("first", "first"),
                                       {"now", "last-0"},
                                       {"last-100000", "last-100000"},
                                       {"-2h", "-7200s"},
                                       {"-0s", "-0s"},
                                       {"kept:-2h", "kept:-7200s"},
                                       {"kept:2027-01-31T22:00:00Z", "kept:1801432800000"},
                                       {"1801432800000", "1801432800000"},
                                       {"2027-01-31T22:00:00Z", "1801432800000"},
                                       {"2027-01-31T23:30:00.25+01:30", "1801432800250"},
                                       {"2027-01-31T17:00:00.123456789-05:00", "1801432800123"},
                                       {"1969-01-01T00:00:00Z", "0"},
                                       {"00000000abcd-1.20", "00000000abcd-1.20"}}) {
    EXPECT_EQ(text_of(parse_history_start(written).value()), meant);
    EXPECT_EQ(parse_history_start(meant).value(), parse_history_start(written).value());
  }
}

TEST(HistoryStart, is_never_guessed) {
  std::string wide = "00000000abcd-1";
  for (int part = 0; part < 64; ++part) {
    wide += ".1";
  }
  for (const char* text : {"",
                           "-",
                           "-h",
                           "-1",
                           "-1w",
                           "--1h",
                           "-99999999999999999d",
                           "1h",
                           "last-",
                           "last-100001",
                           "last--1",
                           "kept:",
                           "kept:first",
                           "kept:kept:-1h",
                           "+",
                           "99999999999999999999",
                           "2027-01-31",
                           "2027-01-31T22:00:00",
                           "2027-02-30T00:00:00Z",
                           "2027-01-31T24:00:00Z",
                           "2027-01-31T22:00:00.Z",
                           "2027-01-31T22:00:00+1",
                           "2027-01-31T22:00:00.1234567890Z",
                           "00000000abcd-",
                           "00000000abcd-0",
                           "00000000abcd-1.",
                           "abcd-1",
                           wide.c_str()}) {
    EXPECT_FALSE(parse_history_start(text)) << text;
  }
}

TEST(HistorySubscription, needs_name_start_and_filter) {
  const HistorySubscription read = parse_history_subscription("$history/w/first//a/#").value();
  EXPECT_EQ(read.name, "w");
  EXPECT_EQ(read.prefix, "$history/w/first");
  EXPECT_EQ(read.filter, "/a/#");
  for (const char* text :
       {"$history/", "$history/#", "$history/w/#", "$history/w/first", "$history/w/first/",
        "$history/+/first/#", "$history/w/+/#", "$history/w/first/$share/g/a"}) {
    EXPECT_FALSE(parse_history_subscription(text)) << text;
  }
}

}  // namespace
}  // namespace godwit::mqtt
