// Tables select their clients, and the ledger stays exact and bounded.

#include "broker/front/common/rates/rate_ledger.h"

#include <gtest/gtest.h>

#include <thread>

#include "broker/front/common/queue_rules.h"

namespace godwit::front {
namespace {

constexpr Instant kLedgerStart{std::chrono::hours(1)};

TEST(RatePlan, gives_the_first_table_whose_selectors_all_match) {
  const auto plan = RatePlan::make({{.connects = {1}},
                                    {.selector = {.role = "sensor", .listener = "a"}},
                                    {.address = "10.0.0.0/8"},
                                    {.address = "2001:db8::/48"}});
  const access::Principal ann{TenantId(), std::string("ann")};
  access::Principal sensor = ann;
  sensor.grant = access::Grant::make({.authenticator = "fleet", .roles = {"sensor"}}).value();
  EXPECT_EQ(plan->for_client({sensor, "c", "a", "10.1.1.1"})->number, 2U);
  EXPECT_EQ(plan->for_client({sensor, "c", "b", "10.1.1.1"})->number, 3U);
  EXPECT_EQ(plan->for_client({ann, "c", "a", "::ffff:10.1.1.1"})->number, 3U);
  EXPECT_EQ(plan->for_client({ann, "c", "a", "2001:db8::1"})->number, 4U);
  EXPECT_EQ(plan->for_client({ann, "c", "a", "192.0.2.1"}), nullptr);
  EXPECT_EQ(plan->for_client({ann, "c", "a", "no address"}), nullptr);

  const std::vector<QueueRule> queues{{{.role = "sensor"}, {1}}, {{.listener = "a"}, {2}}};
  EXPECT_EQ(queue_limits_of({sensor, "c", "a"}, queues, {}).messages_max, 1U);
  EXPECT_EQ(queue_limits_of({ann, "c", "a"}, queues, {}).messages_max, 2U);
}

TEST(RateLedger, loses_no_payment_of_another_thread) {
  RateLedger ledger;
  const PublishRates rule{{1, 1}, {}};
  const auto pay = [&] {
    for (int round = 0; round < 2'000; ++round) {
      ledger.enter({7, 1}, 1, kLedgerStart)->pay(rule, 1, kLedgerStart);
      ledger.leave({7, 1}, kLedgerStart);
    }
  };
  std::thread other(pay);
  pay();
  other.join();
  EXPECT_EQ(ledger.enter({7, 2}, 1, kLedgerStart)->due(rule, 1),
            kLedgerStart + std::chrono::seconds(4'000));
}

TEST(RateLedger, forgets_light_sources_first_when_it_is_full) {
  RateLedger ledger;
  const Rate rate{1, 2};
  ASSERT_TRUE(ledger.take_connect(0, rate, kLedgerStart));
  for (std::uint64_t source = 0; source < RateLedger::kRecordsMax + 5; ++source) {
    ASSERT_TRUE(ledger.take_connect(source, rate, kLedgerStart));
  }
  EXPECT_EQ(ledger.take_dropped(), 5U);
  EXPECT_FALSE(ledger.take_connect(0, rate, kLedgerStart));
  EXPECT_TRUE(ledger.take_connect(1, rate, kLedgerStart + std::chrono::seconds(1)));
  EXPECT_EQ(ledger.take_dropped(), 0U);
}

}  // namespace
}  // namespace godwit::front
