#include "broker/admin/metrics/sys_topics.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <map>

namespace godwit::admin {
namespace {

using ::testing::Contains;
using ::testing::Pair;
using ::testing::UnorderedElementsAre;

std::map<std::string, std::string> as_map(const std::vector<SysMessage>& messages) {
  std::map<std::string, std::string> map;
  for (const SysMessage& message : messages) {
    map[message.topic] = message.payload;
  }
  return map;
}

TEST(SysTopics, adds_up_what_all_threads_count) {
  MetricSheet first;
  MetricSheet second;
  first.add({MetricKind::kGauge, "godwit_connections", "help"}).set(3);
  second.add({MetricKind::kGauge, "godwit_connections", "help"}).set(4);
  second.add({MetricKind::kCounter, "godwit_publish_received_total", "help", "qos", "0"}).set(5);
  second.add({MetricKind::kCounter, "godwit_publish_received_total", "help", "qos", "1"}).set(6);
  const std::array<const MetricSheet*, 2> sheets{&first, &second};

  const Instant start{std::chrono::hours(1)};
  SysTopics topics(sheets, start, "0.1.0", "quorum-fsync");
  const auto messages = as_map(topics.collect(start + std::chrono::milliseconds(2500)));
  EXPECT_THAT(messages, Contains(Pair("$SYS/broker/clients/connected", "7")));
  EXPECT_THAT(messages, Contains(Pair("$SYS/broker/publish/messages/received", "11")));
  EXPECT_THAT(messages, Contains(Pair("$SYS/broker/messages/sent", "0")));
  EXPECT_THAT(messages, Contains(Pair("$SYS/broker/uptime", "2 seconds")));
}

TEST(SysTopics, repeats_only_what_has_changed) {
  MetricSheet sheet;
  Metric& connections = sheet.add({MetricKind::kGauge, "godwit_connections", "help"});
  const std::array<const MetricSheet*, 1> sheets{&sheet};
  SysTopics topics(sheets, Instant{}, "0.1.0", "quorum-fsync");
  EXPECT_EQ(topics.collect(Instant{}).size(), 50U);
  EXPECT_EQ(topics.collect(Instant{}).size(), 0U);
  connections.increment();
  EXPECT_THAT(as_map(topics.collect(Instant{})),
              UnorderedElementsAre(Pair("$SYS/broker/clients/connected", "1"),
                                   Pair("$SYS/broker/clients/active", "1"),
                                   Pair("$SYS/broker/clients/maximum", "1")));
}

TEST(SysTopics, remembers_a_peak_of_clients_between_two_publications) {
  MetricSheet sheet;
  Metric& connections = sheet.add({MetricKind::kGauge, "godwit_connections", "help"});
  const std::array<const MetricSheet*, 1> sheets{&sheet};
  SysTopics topics(sheets, Instant{}, "0.1.0", "memory");
  connections.set(9);
  topics.sample();
  connections.set(2);
  const auto messages = as_map(topics.collect(Instant{}));
  EXPECT_THAT(messages, Contains(Pair("$SYS/broker/clients/maximum", "9")));
  // These two have not sent their CONNECT yet, and so have no session.
  EXPECT_THAT(messages, Contains(Pair("$SYS/broker/clients/disconnected", "0")));
}

TEST(SysTopics, averages_the_load_as_events_a_minute) {
  MetricSheet sheet;
  Metric& received = sheet.add({MetricKind::kCounter, "godwit_publish_received_total", "help"});
  const std::array<const MetricSheet*, 1> sheets{&sheet};
  SysTopics topics(sheets, Instant{}, "0.1.0", "memory");
  std::map<std::string, std::string> messages;
  Instant now{};
  for (int i = 0; i < 6; ++i) {
    received.add(100);
    now += std::chrono::seconds(10);
    messages = as_map(topics.collect(now));
  }
  // 600 a minute for one minute give 600 * (1 - exp(-1 / minutes)).
  EXPECT_THAT(messages, Contains(Pair("$SYS/broker/load/publish/received/1min", "379.27")));
  EXPECT_THAT(messages, Contains(Pair("$SYS/broker/load/publish/received/5min", "108.76")));
  EXPECT_THAT(messages, Contains(Pair("$SYS/broker/load/messages/received/15min", "38.70")));
  EXPECT_THAT(as_map(topics.collect(now + std::chrono::hours(1))),
              Contains(Pair("$SYS/broker/load/publish/received/1min", "0.00")));
}

}  // namespace
}  // namespace godwit::admin
