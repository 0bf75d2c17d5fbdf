#include "broker/node/connectors/letter_topics.h"

namespace godwit::node {

std::optional<admin::LetterStep> LetterTopics::look(const Facts& facts, Instant now) {
  facts_ = facts;
  if (facts.has_former_member) {
    had_former_member_ = true;
    lacks_queue_ = false;
  }
  const auto step = now >= next_attempt_ ? next_step(now) : std::nullopt;
  if (step) {
    next_attempt_ = kNever;
  }
  return step;
}

std::optional<admin::LetterStep> LetterTopics::next_step(Instant now) const {
  using enum admin::LetterStep;
  if (facts_.has_former_member && facts_.has_record) {
    return std::nullopt;  // That member confirms no record, and all nodes guard the topics for it.
  }
  if (has_queue_) {
    return facts_.has_record ? std::nullopt : std::optional(kReserve);
  }
  const bool may_have_queue = facts_.has_record || facts_.has_former_level || had_former_member_;
  if (may_have_queue && !lacks_queue_ && !facts_.has_former_member) {
    return kFindQueue;
  }
  if (is_confirmed()) {
    return now < queue_due_ ? std::optional(kFindQueue) : std::nullopt;
  }
  return facts_.has_record || facts_.are_needed ? std::optional(kReserve) : std::nullopt;
}

void LetterTopics::take(admin::LetterStep step, const admin::Outcome<bool>& outcome, Instant now) {
  constexpr Duration kAfterRefusal = std::chrono::seconds(5);  // A search may read all sessions.
  constexpr Duration kAfterFailure = std::chrono::seconds(1);
  constexpr Duration kPoll = std::chrono::milliseconds(100);
  problem_ = outcome ? "" : outcome.error().detail;
  if (!outcome) {
    are_taken_ = are_taken_ || outcome.error().kind.name == admin::kRefused.name;
    next_attempt_ = now + (are_taken_ ? kAfterRefusal : kAfterFailure);
    return;
  }
  if (step == admin::LetterStep::kReserve) {
    are_taken_ = false;
    queue_due_ = now + kQueueWait;
  } else {
    has_queue_ = *outcome;
    had_former_member_ = facts_.has_former_member;
    lacks_queue_ = !has_queue_ && !had_former_member_;
  }
  next_attempt_ = is_confirmed() ? now + kPoll : now;
}

bool LetterTopics::are_known() const {
  return facts_.has_record || are_presumed() || lacks_queue_ || !facts_.has_former_level;
}

records::LetterFlow LetterTopics::flow(Instant now) const {
  using enum records::LetterFlow;
  if (has_queue_ || facts_.has_former_member || now >= queue_due_) {
    return kPublish;
  }
  return are_taken_ && !facts_.has_record ? kDrop : kWait;
}

std::optional<std::string> LetterTopics::obstacle() const {
  const bool are_reserved =
      has_queue_ || is_confirmed() || (facts_.has_former_member && facts_.has_record);
  return are_reserved ? std::nullopt : std::optional(problem_);
}

}  // namespace godwit::node
