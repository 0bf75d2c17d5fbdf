// ShardAnswers answers the questions of shard_questions.h from one part of this node
// (Visits::part). A shard without a whole replica here gives a problem, and never an empty reply.
//
// Only threads that may block use it.
#pragma once

#include "broker/admin/agent/questions/shard_questions.h"
#include "broker/admin/agent/questions/tenant_questions.h"
#include "broker/admin/agent/scans.h"

namespace godwit::admin {

// A node has this long to apply an entry that another node knows already.
inline constexpr Duration kApplyTime = std::chrono::seconds(1);

class ShardAnswers {
 public:
  ShardAnswers(Host& host, Visits& visits, std::uint32_t part)
      : host_(host), visits_(visits), part_(part), shard_(static_cast<std::uint16_t>(part)) {}

  // Answers when the replica has applied this entry. The part must be a shard.
  template <class Question, class Reply = typename Question::Reply>
  [[nodiscard]] Outcome<FromShard<Reply>> since(std::uint64_t applied_min,
                                                const Question& question) {
    const auto before = wait_for(applied_min);
    auto reply = before ? to(question) : fail(before.error());
    const auto applied = reply ? wait_for(*before) : fail(reply.error());
    if (!applied) {
      return fail(applied.error());
    }
    return FromShard<Reply>{*std::move(reply), *applied};
  }

  [[nodiscard]] Outcome<std::optional<Holding>> to(const HoldingQuestion& question);
  [[nodiscard]] Outcome<Mark> to(const MarkQuestion& question);
  [[nodiscard]] Outcome<Addressee> to(const AddresseeQuestion& question);
  [[nodiscard]] Outcome<Listed<session::SessionFacts>> to(const SessionsQuestion& question);
  [[nodiscard]] Outcome<Listed<SubscriberFacts>> to(const SubscribersQuestion& question);
  [[nodiscard]] Outcome<std::vector<GroupFacts>> to(const GroupsQuestion& question);
  [[nodiscard]] Outcome<std::vector<session::QueueFacts>> to(const WaitingQuestion& question);
  [[nodiscard]] Outcome<std::vector<BacklogFacts>> to(const QueuesQuestion& question);
  [[nodiscard]] Outcome<UserRemains> to(const UserQuestion& question);
  [[nodiscard]] Outcome<TenantRemains> to(const RemainsQuestion& question);
  [[nodiscard]] Outcome<std::optional<std::string>> to(const PrefixQuestion& question);
  [[nodiscard]] Outcome<std::vector<ShardFacts>> to(const TableQuestion& question);
  [[nodiscard]] Outcome<Blockers> to(const BlockersQuestion& question);
  [[nodiscard]] Outcome<DelayedPart> to(const DelayedQuestion& question);
  [[nodiscard]] Outcome<DueFacts> to(const DueQuestion& question);

 private:
  // Calls `step` with each slice of the slots, and begins anew if the replica is replaced.
  template <class Reply, class Step>
  [[nodiscard]] Outcome<Reply> sweep(const Step& step);
  // Returns the last entry that the replica has applied.
  [[nodiscard]] Outcome<std::uint64_t> wait_for(std::uint64_t applied_min);
  [[nodiscard]] Scan whole_scan(const session::Sieve& sieve) const;
  template <class Item, class Add>
  [[nodiscard]] Outcome<Listed<Item>> list(Scan scan, const PageRest& rest, const Add& add);

  Host& host_;
  Visits& visits_;
  const std::uint32_t part_;
  const ShardId shard_;
};

}  // namespace godwit::admin
