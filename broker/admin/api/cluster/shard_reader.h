// A ShardReader gets a handler the content of any shard: from this node's replica or, in a spread
// cluster and at an edge node, from a node that has one.
//
// A node that has caught up knows how far each log goes, also of the shards that it lacks. It names
// that entry in the question, so the other node needs no read barrier of its own. Each reply raises
// the entry, so a later reply is never older, whichever node gives it.
//
// A handler owns it for one request. The functions block.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "broker/admin/api/call.h"

namespace godwit::admin {

class ShardReader {
 public:
  explicit ShardReader(const Call& call) : ShardReader(call, call.has_caught_up()) {}
  ShardReader(const Call& call, bool has_caught_up)
      : call_(call),
        is_spread_(call.host().is_spread() || call.host().shape().is_edge),
        has_caught_up_(has_caught_up) {}

  // `part` is a shard, or a front of a node that is alone.
  template <class Question, class Reply = typename Question::Reply>
  [[nodiscard]] Outcome<Reply> ask(std::uint32_t part, const Question& question) {
    if (!is_spread_) {
      return ShardAnswers(call_.host(), call_.visits(), part).to(question);
    }
    Reply reply{};
    const auto asked = ask_holders(part, [&](const std::string& node, std::uint64_t& applied) {
      auto gathered = call_.ask(OfShard<Question>{question, part, applied}, node);
      if (gathered.replies.empty()) {
        return gathered.missing.empty() ? "It is no member." : gathered.missing.front().reason;
      }
      applied = gathered.replies.front().second.applied;
      reply = std::move(gathered.replies.front().second.what);
      return std::string();
    });
    return after(asked, reply);
  }

  [[nodiscard]] bool is_spread() const { return is_spread_; }
  // Returns the number of parts that hold subscriptions. In a cluster, those are the shards.
  [[nodiscard]] std::uint32_t parts_with_state() const;
  // Makes the next question go to this node first, if it has the shard.
  void prefer(std::string node) { preferred_ = std::move(node); }
  // Returns the node that has given the last reply.
  [[nodiscard]] std::string source() const { return is_spread_ ? source_ : call_.own_name(); }

 private:
  // An Attempt returns why the node has not answered, or an empty text.
  using Attempt = std::function<std::string(const std::string& node, std::uint64_t& applied)>;
  [[nodiscard]] Outcome<void> ask_holders(std::uint32_t part, const Attempt& attempt);

  const Call& call_;
  const bool is_spread_;
  const bool has_caught_up_;
  std::map<ShardId, std::uint64_t> applied_;  // The next reply must reflect this entry.
  std::set<std::string> failed_;              // These nodes are asked last.
  std::set<std::string> silent_;              // The request does not wait for these again.
  std::string preferred_;
  std::string source_;
};

}  // namespace godwit::admin
