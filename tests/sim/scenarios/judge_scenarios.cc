// The simulators' judge excuses two swapped messages only after a missed refusal (P-22).

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>

#include "tests/sim/node/ledger.h"
#include "tests/testkit/shorthand.h"

namespace godwit::node_sim {
namespace {

class MissedRefusal : public testing::Test {
 protected:
  // Both messages are acknowledged, and a subscriber gets them in this order.
  [[nodiscard]] std::string verdict_on(std::initializer_list<MessageNumber> arrivals) const {
    Ledger ledger;
    Session& session = ledger.begin_session("reader", first_.qos);
    session.asks("t");
    session.subscribed("t", {});
    ledger.acknowledged(ledger.say(first_));
    ledger.acknowledged(ledger.say(second_));
    for (const MessageNumber number : arrivals) {
      session.hear(testkit::make_publish("t", payload_of(number, 0), first_.qos, 1));
    }
    return ledger.judge();
  }

  Message first_{.topic = "t",
                 .publisher = "writer",
                 .qos = mqtt::Qos::kAtLeastOnce,
                 .repeated = true,
                 .may_be_refused = true};
  Message second_ = first_;
};

TEST_F(MissedRefusal, excuses_a_swap_if_the_later_message_comes_again) {
  EXPECT_EQ(verdict_on({2, 1, 2}), "");
  EXPECT_EQ(verdict_on({2, 1}), "reader never got #2 (acknowledged of writer)");
}

TEST_F(MissedRefusal, is_no_excuse_in_a_run_without_refusals) {
  first_.may_be_refused = false;
  EXPECT_EQ(verdict_on({2, 1, 2}), "reader got #1 after #2");
}

TEST_F(MissedRefusal, is_no_excuse_unless_both_messages_were_resent) {
  for (const bool resends_first : {false, true}) {
    first_.repeated = resends_first;
    second_.repeated = !resends_first;
    EXPECT_EQ(verdict_on({2, 1, 2}), "reader got #1 after #2") << resends_first;
  }
}

}  // namespace
}  // namespace godwit::node_sim
