// The AnswerRouter takes each answer of a leader to the front that it is for.
//
//   a leader here ──► send ──┬──► peer batch for another node
//                            ▼
//   a leader elsewhere ──► receive ──► shard client ──► the fronts of this process
//
// The shard server has one, and so has each worker. Pure.
#pragma once

#include "broker/shard_server/common/handover.h"
#include "broker/shard_server/peers/peer_sessions.h"
#include "broker/shard_server/peers/publisher_epochs.h"
#include "broker/shard_server/server/local_shards.h"

namespace godwit::shard_server {

class AnswerRouter {
 public:
  // The router of a worker has a handover, and never uses the peer sessions.
  AnswerRouter(LocalShards& shards, PeerSessions& peer_sessions, Probe& probe,
               Handover* handover = nullptr)
      : shards_(shards), peer_sessions_(peer_sessions), probe_(probe), handover_(handover) {}

  [[nodiscard]] Handover* handover() const { return handover_; }
  // Takes the publishers and the drafts out of a worker's handover.
  void take_over(Handover& handover);

  // Returns the answers of this turn for the fronts of this process.
  [[nodiscard]] Answers& to_fronts() { return to_fronts_; }

  // Sends each answer to the node that it names.
  void send(Answers& answers);
  void send(NodeId node, ThreadIndex to, Answer answer);
  void deliver(NodeId node, ThreadIndex to, Delivered&& delivered);
  void send(NodeId node, const records::AttachReply& reply) {
    draft_for(node).attach_replies.push_back(reply);
  }
  void send(NodeId node, const records::LaneStatus& status) {
    draft_for(node).lanes.push_back(status);
  }
  // Makes a cutoff of a shard that is led here travel ahead of all later answers and messages.
  void send(const records::Cutoff& cutoff);
  void send(const records::Parked& parked);
  // Takes a leader's answer for this process. The shard's client sees it before the front does.
  void receive(Answers::One one);
  // Passes a QoS 0 message of another node to the fronts, unless it comes too late (P-22).
  void receive(records::ForNode message);
  // Marks a message of a shard's lane, so that the front confirms it and delivers it to nobody.
  void drop_late(records::ForNode& message);

 private:
  [[nodiscard]] records::PeerBatch& draft_for(NodeId node) {
    return handover_ != nullptr ? handover_->drafts[node] : peer_sessions_.to(node);
  }
  void note(Told& told);

  LocalShards& shards_;
  PeerSessions& peer_sessions_;
  Probe& probe_;
  Handover* const handover_;
  PublisherEpochs publisher_epochs_;
  Answers to_fronts_;
};

}  // namespace godwit::shard_server
