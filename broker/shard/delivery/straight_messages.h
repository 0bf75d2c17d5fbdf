// StraightMessages looks after the messages of shared groups that have come straight to a member
// (P-11). No group counts them, until the member falls behind. For a narrow window they may wait in
// the queue, while that is so short that one entry can take them out again.
//
// SessionDelivery owns this object and uses it on the shard's thread.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "broker/records/member_report.h"
#include "broker/shard/state/bodies.h"
#include "broker/shard/state/sessions.h"

namespace godwit::shard {

// A shared subscription, and the part of its group. kMatchingGroups stands for all parts.
struct Share {
  std::string filter;
  records::GroupId part;
  friend bool operator<(const Share& a, const Share& b) {
    return std::tie(a.filter, a.part) < std::tie(b.filter, b.part);
  }
};
using ShareCounts = std::map<std::pair<records::SessionNumber, Share>, std::uint32_t>;

// Returns the shared subscription that brought the message, if there is one.
[[nodiscard]] std::optional<Share> share_of(const records::QueuedMessage& message, Bodies& bodies);
[[nodiscard]] inline bool is_straight(const records::QueuedMessage& message, Bodies& bodies) {
  return !message.of_group && share_of({.body = message.body, .of_group = true}, bodies);
}

class StraightMessages {
 public:
  // This leaves room for what three nodes send until they hear that the member is full.
  static constexpr std::size_t kQueuedMax = std::size_t{4} * records::kMemberWindowMax;

  struct Needs {
    Sessions& sessions;
    Bodies& bodies;
    const records::ShardTime& now;
    ShareCounts& finished;
    std::function<void(DurableSession&)> return_queued;  // It gives them back to their groups.
  };
  explicit StraightMessages(Needs needs) : needs_(std::move(needs)) {}

  // Makes the messages in the window count for their groups, as if these had given them.
  void count(DurableSession& session);
  // Returns how many messages have begun to count. Their groups must be told.
  [[nodiscard]] ShareCounts take_counted() { return std::exchange(counted_, {}); }
  // Counts them, and gives back those in the queue. Call it before any may have to go back.
  void give_up(DurableSession& session);

  [[nodiscard]] bool may_queue(const DurableSession& session, std::uint32_t bytes) const;
  // These note that a straight message has entered or left the queue.
  void queued(DurableSession& session);
  void popped(DurableSession& session);

  // Starts the timer of a session with queued messages.
  void watch(const DurableSession& session) {
    dues_.emplace(session.row.straight.due, session.number);
  }
  [[nodiscard]] std::optional<records::ShardTime> next_deadline() const {
    return dues_.empty() ? std::nullopt : std::optional(dues_.begin()->first);
  }
  // Gives up the messages of members that have let one wait too long.
  void give_up_overdue();

 private:
  Needs needs_;
  ShareCounts counted_;
  std::set<std::pair<records::ShardTime, records::SessionNumber>> dues_;
};

}  // namespace godwit::shard
