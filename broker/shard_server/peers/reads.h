// Tracks reads of retained messages, which need no log entry. A read is done when this process has
// applied every retained message that the shards had stored before the read began (P-10; D. Ongaro:
// "Consensus: Bridging Theory and Practice" (2014), 6.4).
//
//   front ── barrier ──► a round begins ───── ReadQuery ──► each leader waits for a quorum
//   front ◄── Done ───── applied up to it ◄── ReadIndex ─── and replies with its index
//
// One round runs at a time; a reader that arrives meanwhile joins the next round.
//
// A QoS 2 message or a will enters the log of another shard before it reaches the shard of its
// topic, and may be acknowledged there. So each reader waits for two rounds. The first covers all
// shards, and shows which messages they still have to send each other. The second begins when those
// messages have arrived.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "base/time.h"
#include "broker/records/peers/peer_batch.h"
#include "broker/shard_server/common/request.h"
#include "cluster/raft/types/ids.h"

namespace godwit::shard_server {

class Reads {
 public:
  struct Reader {
    records::RetainedBarrier barrier;
    bool is_second = false;            // The reader is in its second round.
    std::vector<ShardId> missed = {};  // Its rounds have left out these shards.
  };

  explicit Reads(std::uint64_t first_number) : number_(first_number) {}

  void wait(const Reader& reader) { next_.push_back(reader); }
  // Gives up the running round. Its readers join the next one.
  void begin_anew() {
    next_.insert(next_.begin(), current_.begin(), current_.end());
    current_.clear();
  }
  // Returns the shards to query now, under number(). A shard that has not replied is queried again
  // at intervals, because its leader may have changed.
  [[nodiscard]] std::vector<ShardId> to_ask(const std::vector<ShardId>& all, Instant now);
  [[nodiscard]] std::uint64_t number() const { return number_; }
  // Returns the messages between shards for which the readers of this round have to wait.
  [[nodiscard]] records::ReadQuery::Behind behind() const;
  void answered(const records::ReadIndex& index);
  // Lets the running round end without a shard that is down.
  void skip(ShardId shard);
  // Returns the readers of the current round once every shard has replied and, according to
  // `applied`, is applied here up to the index in its reply.
  [[nodiscard]] std::vector<Reader> take_done(
      const std::function<raft::LogIndex(ShardId)>& applied);
  // Returns when to_ask is due, or kNever if no reader waits.
  [[nodiscard]] Instant next_deadline() const;

 private:
  std::vector<Reader> next_;
  std::vector<Reader> current_;  // Readers of the running round; empty if none runs.
  std::map<ShardId, std::optional<raft::LogIndex>> indexes_;
  std::uint64_t number_;
  Instant asks_at_ = Instant::min();
};

}  // namespace godwit::shard_server
