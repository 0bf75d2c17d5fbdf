// The judge compares a finished run with the promises of the manual. All faults have ended, all
// clients are connected, and nothing is on its way.
#pragma once

#include "tests/sim/cluster/judge/history.h"
#include "tests/sim/cluster/judge/outcome.h"

namespace godwit::cluster_sim {

// Every acknowledged copy is delivered, a dead letter, or counted. Backups and connectors have
// theirs.
void judge_losses(const History& history, Outcome& outcome);
// Nothing arrives without a subscription, twice without a resend, or out of order.
void judge_arrivals(const History& history, Outcome& outcome);
// Each retained topic is a register, and its subscribers end on the kept value.
void judge_retained(const History& history, Outcome& outcome);
// One member of the shared group gets each message.
void judge_group(const History& history, Outcome& outcome);
// Each refusal has a cause at its time, and no publish passes a full disk or the limit on retained
// messages of a node alone.
void judge_answers(const History& history, Outcome& outcome);

inline void judge(const History& history, Outcome& outcome) {
  for (const auto part :
       {judge_losses, judge_arrivals, judge_retained, judge_group, judge_answers}) {
    part(history, outcome);
  }
}

inline constexpr std::string_view kSharedTopic = "share/1";
inline constexpr std::string_view kLetterTopics = "$dead/";

// Returns whether a node has refused a publish while it may have had an earlier attempt of this
// one.
[[nodiscard]] bool may_have_missed_refusal(const History& history, const Message& message);
// Returns whether, below level 4, an attempt may have been on its way at its client's next CONNACK.
[[nodiscard]] bool may_be_late(const History& history, const Message& message);

}  // namespace godwit::cluster_sim
