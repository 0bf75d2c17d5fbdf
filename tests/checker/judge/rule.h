// A rule checks one aspect of a history. It sees all events in order, each with the facts before
// it, and the whole history at the end.
#pragma once

#include <memory>
#include <vector>

#include "tests/checker/judge/facts.h"
#include "tests/checker/judge/verdict.h"

namespace godwit::checker {

// The Bench gives a rule the facts, and takes the violations that it finds.
struct Bench {
  const Facts& facts;
  Words words;
  Verdict& verdict;
};

class Rule {
 public:
  virtual ~Rule() = default;
  virtual void see(const Event& /*event*/, Bench& /*bench*/) {}
  virtual void conclude(Bench& /*bench*/) {}
};

using Rules = std::vector<std::unique_ptr<Rule>>;

// I1: every acknowledged message arrives; for a group, at one of its members.
[[nodiscard]] std::unique_ptr<Rule> make_loss_rule();
// I2, I3 and, for groups, I8: a delivered message was published, is unchanged, and comes once.
[[nodiscard]] std::unique_ptr<Rule> make_delivery_rule();
// I8: a group's messages arrive soon, whatever one member does.
[[nodiscard]] std::unique_ptr<Rule> make_group_rule();
// I4: the messages of one publisher, topic and QoS arrive in the order of their publishes.
[[nodiscard]] std::unique_ptr<Rule> make_order_rule();
// I5: a subscriber gets the newest retained message.
[[nodiscard]] std::unique_ptr<Rule> make_retained_rule();
// I6: each connection that ends without DISCONNECT causes one will, and the others cause none.
[[nodiscard]] std::unique_ptr<Rule> make_will_rule();
// I7 and I9: a client has one connection at a time, and finds its session as it left it.
[[nodiscard]] std::unique_ptr<Rule> make_session_rule();
// I10 and I11: no message arrives that had expired before its reader was connected, and no
// publisher is told that there are no subscribers when there are.
[[nodiscard]] std::unique_ptr<Rule> make_reach_rule();
// I12: every request is answered in the end.
[[nodiscard]] std::unique_ptr<Rule> make_answer_rule();
// I12: after a fault all clients are admitted, and the rate of answers recovers.
[[nodiscard]] std::unique_ptr<Rule> make_healing_rule();
// I13: in the end every node has the same retained messages.
[[nodiscard]] std::unique_ptr<Rule> make_agreement_rule();
// A node that is cut off from all others acknowledges no message that has a subscriber.
[[nodiscard]] std::unique_ptr<Rule> make_majority_rule();

}  // namespace godwit::checker
