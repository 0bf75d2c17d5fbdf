// The LaneExchange carries the outboxes of the shards led here to other shards and to nodes (P-3),
// and takes the acknowledgements of all lanes back to their sources (P-2).
//
// The shard server has one, and so has each worker. That of a worker puts whatever is for another
// shard into its handover. Pure.
#pragma once

#include <map>
#include <utility>

#include "broker/shard_server/server/answer_router.h"

namespace godwit::shard_server {

class LaneExchange {
 public:
  // Wills and messages for this node's clean sessions belong to no connection, so this front takes
  // them all.
  static constexpr ThreadIndex kRouter{0};

  LaneExchange(LocalShards& shards, PeerSessions& peer_sessions, AnswerRouter& router, Probe& probe)
      : shards_(shards), peer_sessions_(peer_sessions), router_(router), probe_(probe) {}

  // --- outboxes --------------------------------------------------------------------------------

  // Sends one message of the outbox of a shard that is led here. Messages for one shard are
  // gathered in a run, which becomes one batch and gets one answer.
  void send(LocalShard& source, const records::Destination& to, records::LaneSequence sequence,
            const records::OutboxRow& row);
  // Call this after the last `send` of a source.
  void send_runs();
  // Sends the messages for one destination again, from `from` on.
  void resend(LocalShard& source, const records::Destination& to,
              records::LaneSequence from = records::LaneSequence(1));
  // Resends all messages that the shards led here have for shard `to`.
  void resend_to(ShardId to);
  // These two functions resend what a change of the shard's leader may have lost: this node has
  // begun to lead it, or another node leads or may lead.
  void leads(LocalShard& local);
  void follows(ShardId shard);
  // Allows another resend for each gap, because earlier resends may be lost.
  void forget_gaps() { gaps_.clear(); }

  // --- acknowledgements ------------------------------------------------------------------------

  // Tells the source of a lane what a shard led here has taken or expects next.
  void tell(const records::LaneStatus& status);
  // Takes such a status from a leader on another node.
  void hear(const records::LaneStatus& status);

  // Takes the batches and the statuses out of a worker's handover.
  void take_over(Handover& handover);

 private:
  struct Run {
    records::PublishBatch batch;
    records::LaneSequence next;
  };

  void send_run(ShardId to, records::PublishBatch batch);
  void hear_of_own_lane(Lane& lane, const records::LaneStatus& status);
  void hear_of_outbox(const records::LaneStatus& status);

  LocalShards& shards_;
  PeerSessions& peer_sessions_;
  AnswerRouter& router_;
  Probe& probe_;
  std::map<ShardId, Run> runs_;  // By destination.
  // Holds the number from which each lane was last resent, keyed by source and destination.
  std::map<std::pair<ShardId, ShardId>, records::LaneSequence> gaps_;
};

}  // namespace godwit::shard_server
