// A ShardClient is this process's client of a replicated shard, whichever node leads it. Requests
// and publishes of the fronts wait here until a leader is known and has sent its attach reply. Then
// they are sent in order, and resent when the connection is lost or the leader changes. The client
// needs no replica of the shard on this node.
//
// Publishes wait in the lane, whose numbers let the shard skip repeats. Requests have no such
// numbers, so a shard can get a request twice, always in order, and the second copy changes
// nothing. Requests for which that does not hold are not resent (forget_repeats).
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "broker/records/peers/peer_batch.h"
#include "broker/shard_server/client/lane.h"
#include "broker/shard_server/client/refused_connections.h"
#include "broker/shard_server/common/refused_publishers.h"
#include "broker/shard_server/common/settings.h"

namespace godwit::shard_server {

class ShardClient {
 public:
  // `limits` outlives this object.
  ShardClient(ShardId shard, const ServerLimits& limits, Lane lane)
      : shard_(shard), limits_(limits), lane_(std::move(lane)) {}

  void ask(Request request, Answers& answers);
  // Adds a client's few acknowledgements to those of other clients that are not sent yet. They get
  // no Done then. Returns false if they have to be asked as a request of their own.
  [[nodiscard]] bool join(const Request& request);
  // Adds a publish to the lane, or refuses it.
  void append_to_lane(Publish publish, Instant now, Answers& answers);
  // A leader in this process takes the batches from the lane itself.
  [[nodiscard]] Lane& lane() { return lane_; }
  [[nodiscard]] const Lane& lane() const { return lane_; }
  [[nodiscard]] bool refuses_publishes() const { return is_down_ || lane_.is_lost(); }
  [[nodiscard]] bool is_down() const { return is_down_; }

  // Sets the current leader, which may be this node. Empty means that no leader is known.
  void serve(std::optional<NodeId> leader, Answers& answers);
  [[nodiscard]] std::optional<NodeId> leader() const { return leader_; }
  // Returns whether `node` is the last known leader and its messages since its attach reply have
  // arrived without a gap. Messages of a former leader are stale: the next one resends everything.
  [[nodiscard]] bool believes(NodeId node) const { return believed_ == node; }
  // While the shard is down and the node serves without it, new connections and all messages for
  // which a front would wait are refused. They would hold up the front's other clients.
  // Returns true if the lane has given up a publish.
  bool set_down(bool is_down, Answers& answers);
  // Restarts with an attach request, because messages to or from the leader may be lost.
  void attach_again(Answers& answers);
  // Asks to attach again, unless the last attach request is recent. Call it when the lease to own
  // sessions has expired: the leader may have forgotten this process.
  void attach_again_if_late(Instant now, Answers& answers);
  void take_attach_reply(const records::AttachReply& attach_reply, Answers& answers);
  // Takes the attachment that the leader reports for this process; 0 means that it has ended.
  void set_attachment(records::Attachment attachment, Answers& answers);
  // Notes that the leader has answered a batch of the lane.
  void lane_answered() { batches_out_ -= batches_out_ > 0 ? 1 : 0; }
  // Takes the leader's Done or Refused, which carries the token that this shard client assigned.
  void answered(const Answer& answer, Answers& answers);
  // Takes the leader's event about a client.
  void hear(const records::SessionEvent& event);
  // Notes the disconnect of a client that is registered or has a pending Open.
  void leave(records::ConnectionNumber connection);
  // Returns the number of the last request that publishes a message. Those are answered in order.
  [[nodiscard]] Token last_with_message() const { return last_with_message_; }
  [[nodiscard]] bool awaits(Token number) const { return asked_.contains(number); }
  // Returns the clients of this process that only the leader knows (P-12).
  [[nodiscard]] std::vector<records::Open> registered() const;
  // Returns the registered clients that have left since the leader learned of them.
  [[nodiscard]] std::vector<records::Unregistered> take_left() { return std::exchange(left_, {}); }
  // Marks the packet id as known if its PUBREL was resent: the first copy may have released it.
  void forgive(records::Qos2Completed& completed) const;
  // Returns whether there is something to send to the leader.
  [[nodiscard]] bool has_news() const { return !has_sent_attach_ || has_unsent(); }
  [[nodiscard]] bool has_unsent() const {
    return lane_.has_unsent() || has_requests() || !left_.empty();
  }
  [[nodiscard]] bool has_requests() const {
    return !asked_.empty() && asked_.rbegin()->first > sent_;
  }
  // Appends everything that is due for the leader.
  // `may_own` says whether this process has a fresh lease on the sessions that it opens.
  void write(records::PeerBatch& peer_batch, Instant now, bool may_own, Answers& answers);
  // Appends only the requests, which is all that a leader in this process needs. An expired request
  // is refused instead (is_too_late).
  void write_requests(std::vector<Request>& requests, Instant now, bool may_own, Answers& answers);

  // Appends the large payloads of the publishes and requests that may have to be sent again.
  void add_refs(records::PayloadRefs& refs) const;
  [[nodiscard]] bool is_idle() const {
    return asked_.empty() && left_.empty() && lane_.bytes() == 0;
  }

 private:
  struct Asked {
    std::size_t bytes;
    Request request;  // Carries the token of the front.
    bool again = false;
    bool is_gone = false;                 // The client of this Open has left.
    records::Attachment sent_under = {};  // Attachment under which it was last sent.
    Instant first_sent = kNever;
  };
  using AllAsked = std::map<Token, Asked>;

  // Tells the requester the result and removes the request, so that it is never resent. Returns the
  // next request.
  AllAsked::iterator end(AllAsked::iterator one, std::optional<Refusal> refused, Answers& answers);
  // Refuses a QoS 2 publish and all later QoS 2 publishes of its client.
  void refuse_publisher(AllAsked::iterator refused, Answers& answers);
  void forget_repeats(Answers& answers);
  // Returns whether `done` is an Open that the leader has answered without the log.
  bool remember(records::Command& done);
  // Returns whether the request has expired: its sender has stopped waiting, or it may be stale.
  [[nodiscard]] bool is_too_late(const Asked& asked, Instant now) const;

  const ShardId shard_;
  const ServerLimits& limits_;
  Lane lane_;
  bool has_begun_ = false;  // `serve` has been called.
  bool is_down_ = false;
  std::optional<NodeId> leader_;
  std::optional<NodeId> believed_;  // Stays set while no leader is known.
  bool has_sent_attach_ = false;
  Instant attach_sent_at_ = Instant::min();
  records::Attachment attachment_;  // 0 until the leader's attach reply arrives.
  RefusedPublishers refused_publishers_;
  AllAsked asked_;  // Keyed by this shard client's tokens, which increase.
  Token sent_;      // Token of the last request sent to the leader.
  // Holds the registered clients as they are reported to the next leader. An entry without a client
  // hash has its Opened event but not yet its Done.
  std::map<records::ConnectionNumber, records::Open> registered_;
  std::vector<records::Unregistered> left_;
  std::map<records::ConnectionNumber, Token> opens_;  // Tokens of the Opens in `asked_`.
  std::size_t bytes_ = 0;
  std::size_t batches_out_ = 0;  // Number of unanswered batches of the lane.
  std::uint64_t numbers_ = 0;
  Token last_with_message_;
  RefusedConnections refused_connections_;
};

inline constexpr unsigned kTokenNumberBits = 48;

// Returns the shard that a shard client's token belongs to.
[[nodiscard]] constexpr ShardId shard_of(Token number) {
  return ShardId(static_cast<std::uint16_t>(number.value() >> kTokenNumberBits));
}

}  // namespace godwit::shard_server
