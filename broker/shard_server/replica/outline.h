// An Outline is what a node has of a shard in place of a replica that votes: who leads it, and its
// routes and retained messages as of a log index (docs/internals/outlines.md). The fronts hold the
// routes and messages. This class keeps only what it needs to take them away again.
//
// Owned by a KnownShard, used on the shard server's thread. Pure.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "broker/records/peers/outline.h"
#include "broker/shard_server/replica/front_feed.h"
#include "broker/shard_server/replica/front_routes.h"
#include "broker/shard_server/replica/shard_clock.h"

namespace godwit::shard_server {

class Outline {
 public:
  Outline(ShardId shard, std::uint16_t thread_count)
      : shard_(shard), thread_count_(thread_count), front_routes_(thread_count) {}

  // Returns true if the shard has another leadership by this news, or none.
  [[nodiscard]] bool hear(NodeId from, const records::LeaderNews& news);
  [[nodiscard]] std::optional<NodeId> leader() const { return leader_; }

  // Takes the place of a replica, whose routes and retained messages the fronts hold as `copy`
  // says. If `is_exact`, they are those of its last entry, and the outline continues from there.
  void take_over(const KeptCopy& copy, bool is_exact, Instant now);
  // Gives way to a replica, and returns what the fronts hold.
  [[nodiscard]] KeptCopy hand_over();

  // Returns a new request for the leader. Pieces for earlier requests are of no use from now on.
  [[nodiscard]] records::OutlineRequest request();
  [[nodiscard]] bool has_asked_for(const records::OutlinePiece& piece) const {
    return piece.request == request_;
  }
  // Passes a piece on to the fronts. Returns false if it does not continue the outline.
  [[nodiscard]] bool take(const records::OutlinePiece& piece, Instant now, Answers& answers);

  // Returns 0 while the outline is being loaded.
  [[nodiscard]] raft::LogIndex index() const { return index_; }
  [[nodiscard]] bool is_whole() const { return index_ != raft::LogIndex(); }
  [[nodiscard]] raft::LogIndex routes_changed_at() const { return routes_; }
  [[nodiscard]] Instant last_piece_at() const { return last_piece_at_; }
  [[nodiscard]] records::Epoch last_epoch() const { return last_epoch_; }
  [[nodiscard]] const std::vector<NodeId>& witnesses() const { return witnesses_; }
  // Returns nothing until a piece has come.
  [[nodiscard]] const std::optional<ShardClock>& clock() const { return clock_; }
  void know(records::Epoch last_epoch, std::vector<NodeId> witnesses) {
    last_epoch_ = last_epoch;
    witnesses_ = std::move(witnesses);
  }
  [[nodiscard]] FrontRoutes& front_routes() { return front_routes_; }

 private:
  using Groups = std::map<FrontCopy::Name, std::int64_t>;  // Number of members, by filter.

  void begin_load(Instant now, Answers& answers);
  void end_load(Answers& answers);
  void change_route(const records::OutlineChange& change, Answers& answers);
  void retain(std::string_view record, std::chrono::milliseconds age, Instant now,
              Answers& answers);

  ShardId shard_;
  std::uint16_t thread_count_;
  std::optional<NodeId> leader_;
  std::uint64_t term_ = 0;
  std::uint64_t request_ = 0;
  std::uint64_t part_ = 0;  // The last part of the load that is under way.
  Instant loads_since_ = Instant::min();
  std::uint32_t generation_ = 0;
  raft::LogIndex index_;
  raft::LogIndex routes_;  // See KnownShard::routes_changed_at.
  Instant last_piece_at_ = Instant::min();
  raft::LogIndex reached_;  // Leases may rely on this entry, even during a load.
  records::Epoch last_epoch_;
  std::vector<NodeId> witnesses_;
  std::optional<ShardClock> clock_;
  FrontRoutes front_routes_;
  Groups groups_;              // As the fronts have them.
  Groups loaded_groups_;       // These replace them at the end of a load.
  PackedMap topics_;           // The value of a topic is empty, or the time at which it expires.
  PackedMap unloaded_topics_;  // The load that is under way has not brought these yet.
  std::size_t topics_pruned_ = 0;  // Their number when the expired ones were last removed.
};

}  // namespace godwit::shard_server
