// A GroupWay chooses how this process sends the QoS 1 messages of one shared group: through the
// group's shard, or straight to the shards of its members (P-11).
//
//   kQueued ──► kJoining ──► kStraight ──► kLeaving ──► kQueued
//
// It works in rounds. A round waits until the shards have taken what was sent before it, and then
// asks the group's leader for a hint. A hint allows a few messages for each member that it names.
// Messages are held while none is allowed, and while the way changes, so that none overtakes.
//
// Owned by the group exchange, used on its thread. Pure.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>

#include "broker/records/peers/group_hint.h"
#include "broker/shard_server/client/beat_turns.h"
#include "broker/shard_server/client/lane.h"

namespace godwit::shard_server {

class GroupWay {
 public:
  // A message waits so long for a hint, and as long again for the messages before it.
  static constexpr Duration kPatience = std::chrono::milliseconds(500);

  // A way sends through this port.
  class Port {
   public:
    virtual ~Port() = default;
    // Puts the message into the lane to `member`, or to the group's shard if that is null. Returns
    // the end of that lane.
    virtual records::LaneSequence send(Publish publish, const records::GroupHint::Member* member,
                                       std::string_view filter) = 0;
    [[nodiscard]] virtual bool has_taken(ShardId shard, records::LaneSequence end) const = 0;
    // Returns the leader of the shard, if this node reaches it.
    [[nodiscard]] virtual std::optional<NodeId> reached_leader(ShardId shard) const = 0;
    [[nodiscard]] virtual bool is_clustered() const = 0;
    // Sends the query under a new number, and returns that.
    virtual std::uint64_t ask(NodeId leader, records::GroupQuery query) = 0;
  };

  // The first `warm_up` messages pass the group's shard, so a quiet group causes no queries.
  GroupWay(Port& port, const Publish& first, std::uint32_t warm_up);

  // The message must not overtake those of the group's queue before `behind`.
  void take(Publish publish, records::QueueSequence behind, Instant now);
  // Call this before another message goes to the group's shard. Those that are held go ahead of it.
  void make_way(Instant now);
  // Later messages wait for all that is in the lane to the group's shard.
  void follow(records::LaneSequence end) { ends_[shard_] = end; }
  [[nodiscard]] ShardId shard() const { return shard_; }
  [[nodiscard]] TenantId tenant() const { return tenant_; }
  void hear(records::GroupHint hint, Instant now);
  // Makes the next straight message wait for a new hint.
  void outdate_hint();
  // Call this in each turn while the way is active.
  void advance(Instant now);
  // Sends all held messages to the group's shard at once.
  void fall_back(Instant now);
  // Refuses the held messages that `is_given_up` selects.
  void give_up(const Lane::IsGivenUp& is_given_up, Answers& answers);

  [[nodiscard]] bool is_active() const { return round_ || !held_.empty(); }
  [[nodiscard]] std::size_t held_bytes() const { return held_bytes_; }
  [[nodiscard]] Instant last_used() const { return last_used_; }

 private:
  enum class Mode : std::uint8_t { kQueued, kJoining, kStraight, kLeaving };
  using LaneEnds = std::map<ShardId, records::LaneSequence>;
  struct Round {
    Instant begun;
    std::uint64_t sent = 0;  // This was `sent_` at the beginning.
    LaneEnds ends = {};
    NodeId asked = {};
    std::uint64_t number = 0;
  };
  struct Held {
    Publish publish;
    Instant since;
    records::QueueSequence behind;
  };

  void enter(Mode mode);
  [[nodiscard]] bool may_send(records::QueueSequence behind, Instant now) const;
  [[nodiscard]] Duration hint_interval() const;
  void send(Publish publish);
  void release(Instant now);
  void begin_round_if_due(Instant now);
  // Removes the lanes that are taken, and returns true if none is left.
  [[nodiscard]] bool settle(LaneEnds& ends) const;
  // Says whether the members would empty the group's queue while new messages are held.
  [[nodiscard]] bool would_drain(const records::GroupHint& hint, Instant now) const;

  Port& port_;
  const TenantId tenant_;
  const records::GroupId group_;
  const ShardId shard_;
  std::uint32_t warm_up_;
  Mode mode_ = Mode::kQueued;
  records::GroupHint hint_;
  Instant heard_;
  std::size_t run_ = 1;   // A member gets so many messages in a row.
  std::size_t next_ = 0;  // Divided by `run_`, this is the place of the next member in `hint_`.
  std::string last_member_;
  BeatTurns beat_turns_;
  std::uint64_t equal_hints_ = 0;  // So many hints in a row have named the same members.
  std::uint64_t sent_ = 0;
  std::uint64_t allowed_ = 0;  // Messages go straight while `sent_` is lower.
  std::uint64_t sent_before_hint_ = 0;
  records::QueueSequence arrived_before_;
  LaneEnds ends_;
  std::optional<Round> round_;
  Instant next_round_;
  Duration pause_ = kPatience;  // The next fall back is followed by no round for so long.
  std::deque<Held> held_;
  std::size_t held_bytes_ = 0;
  Instant last_used_;
  Instant counts_since_;
  std::uint32_t counted_ = 0;
  Instant flooded_until_;  // A single node lets only a flood wait for the members.
};

}  // namespace godwit::shard_server
