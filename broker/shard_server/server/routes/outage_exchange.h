// The OutageExchange keeps a shard without a majority from stopping more than what needs it
// (docs/internals/outages.md). Nodes that have no lease from a shard tell each other so. One that
// may rely on the shard's routes lends that right to one that has just started (P-32). When the
// shard is down for three of them, it is lost: its clean sessions stop counting (P-31), and the
// leaders here park their messages for it (P-30).
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <deque>
#include <map>

#include "broker/shard_server/common/first_number.h"
#include "broker/shard_server/common/leases.h"
#include "broker/shard_server/server/routes/outline_exchange.h"

namespace godwit::shard_server {

class OutageExchange {
 public:
  struct Needs {
    LocalShards& shards;
    PeerSessions& sessions;
    Leases& held;
    OutlineExchange& outlines;
  };
  explicit OutageExchange(const Needs& needs) : needs_(needs) {}

  void hear(NodeId from, const records::PeerBatch& peer_batch);
  // Call it in each turn, before peer batches are written.
  void look(Instant now);

  // A loan binds the next process of this node too, so the disk has to say first that it lends.
  [[nodiscard]] bool wants_to_lend(Instant now) const {
    return !holds_.empty() || now < asked_for_loan_ + kOwnerLease;
  }
  void allow_loans(bool may_lend) { may_lend_ = may_lend; }
  void honour_former_loans();

  // Lets publishes on all nodes leave the shard out until it has a leader again. Returns false if
  // it is not lost.
  bool exclude(ShardId shard);
  [[nodiscard]] bool is_excluded(ShardId shard) const {
    return needs_.held.state(shard).is_excluded;
  }
  [[nodiscard]] bool is_lost(ShardId shard) const { return is_agreed(shard, 0); }
  [[nodiscard]] bool has_lost_shard() const { return has_lost_shard_; }

 private:
  struct Outage {
    std::map<NodeId, std::uint64_t> down_at;  // These nodes have said so, in reply to this query.
    raft::LogIndex cut_at;                    // The connections up to this entry are cut off.
    std::uint64_t cut_before = UINT64_MAX;    // This query was the first after that.
    Instant outline_asked = Instant::min();
    raft::LogIndex needed{UINT64_MAX};  // The lowest entry that a lender has named lately.
    std::uint64_t needed_at = 0;        // It was named in reply to this query.
  };

  void answer(NodeId node, const records::OutageQuery& query, Instant now);
  void hear(NodeId from, const records::OutageReport& report, Instant now);
  void ask(records::OutageQuery query, Instant now);
  // Returns whether the shard is down here, and for two others since a recent query.
  [[nodiscard]] bool is_agreed(ShardId shard, std::uint64_t query_min) const;
  // Returns whether the fronts have exactly the routes of KnownShard::applied.
  [[nodiscard]] bool has_routes(ShardId shard) const;
  void hold_subacks(ShardId shard, raft::LogIndex after, Instant until);
  void skip_clean_sessions(const KnownShard& known, Outage& outage, Instant now);
  void park_messages(ShardId to);

  Needs needs_;
  bool may_lend_ = false;
  bool has_lost_shard_ = false;  // As of the last look.
  Instant asked_for_loan_ = Instant::min();
  std::map<ShardId, Outage> outages_;  // These shards give no lease.
  std::map<ShardId, Instant> holds_;   // See FrontRoutes::hold_at.
  std::deque<Instant> queries_;        // The times of the latest, up to `last_query_`.
  std::uint64_t last_query_ = first_number(needs_.shards.identity().process);
  Instant next_look_ = Instant::min();
};

}  // namespace godwit::shard_server
