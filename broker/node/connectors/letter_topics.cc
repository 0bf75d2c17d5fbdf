#include "broker/node/connectors/letter_topics.h"

#include <algorithm>

#include "broker/mqtt/text/connector_names.h"

namespace godwit::node {
namespace {

// Version 0.3.0 makes dead letters without a record. It knows no level above theirs.
bool has_member_without_records(const ClusterView& cluster) {
  constexpr std::uint32_t kItsLevel = level_of(membership::Feature::kQueueChoices);
  const auto known = cluster.snapshot();
  return cluster.level() == kItsLevel && std::ranges::any_of(known->peers, [](const auto& one) {
           return one.second.report.known_level == kItsLevel;
         });
}

}  // namespace

void LetterTopics::look(bool are_needed) {
  if (!obstacle()) {
    return;
  }
  are_needed = are_needed && needs_.cluster.has(membership::Feature::kQueueChoices);
  const bool are_in_use = (are_needed && !are_taken_) || has_member_without_records(needs_.cluster);
  needs_.access.presume(are_in_use ? access::DeadLetters::kInUse : access::DeadLetters::kUnused);
  if (are_needed && needs_.clock.now() >= next_attempt_) {
    next_attempt_ = kNever;
    needs_.reserve([this](const admin::Outcome<void>& outcome) {
      needs_.service.post([this, outcome] { take(outcome); });
    });
  }
}

std::optional<std::string> LetterTopics::obstacle() const {
  return needs_.access.state()->stored.reserves(mqtt::kDeadPrefix) ? std::nullopt
                                                                   : std::optional(problem_);
}

void LetterTopics::take(const admin::Outcome<void>& outcome) {
  problem_ = outcome ? "" : outcome.error().detail;
  are_taken_ = !outcome && (are_taken_ || outcome.error().kind.name == admin::kRefused.name);
  // Each attempt may read all sessions.
  next_attempt_ = needs_.clock.now() + std::chrono::seconds(are_taken_ ? 5 : 1);
  needs_.answered();
}

}  // namespace godwit::node
