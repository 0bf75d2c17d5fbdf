#include "broker/shard_server/server/routes/outline_exchange.h"

#include "base/telemetry/rare_branch.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {
namespace {

// A turn makes and sends outlines of about so many pieces, which takes some milliseconds.
constexpr std::size_t kPiecesATurn = 4;
// A whole outline waits while so much is unread, so that leases and deliveries stay prompt.
constexpr std::size_t kLoadUnreadBytesMax = 2 * PeerSessions::kUntoldBytesMax;
// A part of a whole outline has ServerLimits::outline_piece_bytes divided by this number.
constexpr std::size_t kPartsAPiece = 16;

records::OutlinePiece next_piece(const LocalShard& local, NodeId node, OutlineFeed& feed,
                                 std::size_t bytes_max, Instant now) {
  const ShardReplica& replica = *local.replica;
  records::OutlinePiece piece{.shard = local.id,
                              .request = feed.request,
                              .from = feed.sent.value(),
                              .time = replica.clock().at(now),
                              .last_epoch = replica.shard().last_epoch()};
  if (feed.parts.empty()) {
    piece.to = replica.applied().value();
    piece.is_awaited = feed.sent < replica.routes_changed_at();
    local.history.fill(piece, bytes_max);
    feed.sent = raft::LogIndex(piece.to);
  } else {
    piece.part = ++feed.last_part;
    piece.changes = std::move(feed.parts.front());
    feed.parts.pop_front();
    piece.is_awaited = feed.parts.empty();
    piece.to = feed.parts.empty() ? feed.sent.value() : 0;
  }
  if (piece.to == replica.applied().value()) {
    piece.witnesses = replica.shard().lanes().witnesses_for(node);
  }
  return piece;
}

}  // namespace

void OutlineExchange::meet(NodeId node) {
  for (KnownShard& known : needs_.shards.known()) {
    if (known.follows_outline() && known.outline().leader() == node) {
      ask(known.outline());
    }
  }
  for (LocalShard& local : needs_.shards) {
    if (local.leadership) {
      local.leadership->feeds().all().erase(node);
    }
    announce(local, node);
  }
}

void OutlineExchange::hear(NodeId from, const records::PeerBatch& peer_batch) {
  for (const records::OutlineRequest& request : peer_batch.outline_requests) {
    if (Leadership* leadership = needs_.shards.leadership(request.shard)) {
      leadership->feeds().hear(from, request);
    } else if (request.number != 0 &&
               needs_.shards.identity().has(membership::Feature::kLostShards)) {
      lent_[{request.shard, from}] = {.request = request.number};
    }
  }
  if (is_edge(from)) {
    return;
  }
  for (const records::OutlinePiece& piece : peer_batch.outline_pieces) {
    if (KnownShard& known = needs_.shards.known().at(piece.shard); known.follows_outline()) {
      take(known, piece);
    } else {
      needs_.sessions.to(from).outline_requests.push_back({.shard = piece.shard});
    }
  }
  for (const records::LeaderNews& news : peer_batch.leaders) {
    KnownShard& known = needs_.shards.known().at(news.shard);
    const bool is_new = known.outline().hear(from, news);
    if (known.follows_outline() && is_new) {
      follow_leader(known);
    } else if (known.follows_outline() && known.outline().leader() == from) {
      ask(known.outline());  // The leader has begun anew with this node.
    }
  }
}

void OutlineExchange::follow_votes() {
  if (!needs_.shards.identity().is_spread && !has_borrowed_) {
    return;
  }
  if (needs_.shards.identity().is_spread && !std::exchange(is_spread_, true)) {
    std::ranges::for_each(needs_.shards, [this](const LocalShard& local) { announce(local); });
  }
  needs_.sources.follow_votes(needs_.router.to_fronts());
  for (const ShardId shard : needs_.sources.take_changed()) {
    needs_.barriers.source_changed(shard);
    if (needs_.shards.leadership(shard) == nullptr) {
      follow_leader(needs_.shards.known().at(shard));
    }
    count_outlines();
  }
}

void OutlineExchange::follow_leader(KnownShard& known) {
  const auto leader =
      known.follows_outline() ? known.outline().leader() : needs_.shards.leader_of(known.id());
  known.client().serve(leader, needs_.router.to_fronts());
  needs_.lanes.follows(known.id());
  if (known.follows_outline()) {
    ask(known.outline());
  }
  if (leader) {
    needs_.leases.has_new_leader(known.id());
  }
}

// --- the leader ----------------------------------------------------------------------------------

void OutlineExchange::announce(const LocalShard& local) {
  for (const NodeId node : needs_.sessions.partners()) {
    announce(local, node);
  }
}

void OutlineExchange::announce(const LocalShard& local, NodeId to) {
  if (is_spread_ || is_edge(to)) {
    const raft::RoleChange role = needs_.shards.core(local.id).role();
    needs_.sessions.to(to).leaders.push_back(
        {local.id, role.term.value(), local.leadership && role.role == raft::RoleName::kLeader});
  }
}

void OutlineExchange::write(Instant now) {
  made_bytes_ = 0;
  has_work_ = false;
  write_lent(now);
  needs_.shards.for_each_busy([&](LocalShard& local) {
    raft::LogIndex needed = local.replica->applied();
    if (Leadership* leadership = local.ready_leadership()) {
      auto& feeds = leadership->feeds().all();
      std::erase_if(feeds, [&](const auto& one) { return !needs_.sessions.is_open(one.first); });
      for (auto& [node, its] : feeds) {
        its.is_behind = !feed(local, node, its, now);
      }
      needed = leadership->feeds().needed(needed);
    }
    local.history.trim(needs_.shards.limits().outline_history_bytes_max, needed, now);
  });
}

void OutlineExchange::write_lent(Instant now) {
  for (auto next = lent_.begin(); next != lent_.end();) {
    const auto [shard, node] = next->first;
    const bool is_over = needs_.shards.current(shard) == nullptr ||
                         needs_.leases.is_fresh(shard, now) || !needs_.sessions.is_open(node) ||
                         needs_.shards.replica(shard).applied() == raft::LogIndex() ||
                         feed(needs_.shards.at(shard), node, next->second, now);
    next = is_over ? lent_.erase(next) : std::next(next);
  }
}

bool OutlineExchange::feed(LocalShard& local, NodeId node, OutlineFeed& feed, Instant now) {
  const raft::LogIndex applied = local.replica->applied();
  if (feed.sent > applied) {
    return true;
  }
  if (!local.history.continues(feed.sent, applied) && !planted(Mutant::kOutlineSkipsGap)) {
    feed = {.request = feed.request};
  }
  if (feed.sent == raft::LogIndex() && (!has_room(node, true) || !begin_load(local, feed))) {
    return false;
  }
  for (;;) {
    feed.is_loading = !feed.parts.empty();
    if (!feed.is_loading && !local.history.has_changes_after(feed.sent) &&
        feed.sent >=
            std::min(applied, std::max(feed.promised, local.replica->routes_changed_at()))) {
      return true;
    }
    if (!has_room(node, feed.is_loading)) {
      return false;
    }
    needs_.sessions.to(node).outline_pieces.push_back(
        next_piece(local, node, feed, needs_.shards.limits().outline_piece_bytes, now));
  }
}

bool OutlineExchange::begin_load(LocalShard& local, OutlineFeed& feed) {
  const std::size_t piece_bytes = needs_.shards.limits().outline_piece_bytes;
  if (made_bytes_ >= kPiecesATurn * piece_bytes) {
    has_work_ = true;
    return false;
  }
  shard::Shard& shard = local.replica->shard();
  auto parts = whole_outline_of(shard, piece_bytes / kPartsAPiece + 1);
  if (!parts) {
    needs_.shards.fail_with(group_of(local.id), parts.error().text);
    return false;
  }
  constexpr std::size_t kSessionCost = 16;  // A session without routes is visited too.
  made_bytes_ += kSessionCost * shard.sessions().size();
  for (const std::string& part : *parts) {
    made_bytes_ += part.size();
  }
  feed.parts = *std::move(parts);
  feed.sent = local.replica->applied();
  needs_.probe.outline_sent();
  return true;
}

bool OutlineExchange::has_room(NodeId node, bool for_load) {
  const auto& drafted = needs_.sessions.to(node).outline_pieces;
  std::size_t bytes = 0;
  for (const records::OutlinePiece& piece : drafted) {
    bytes += piece.changes.size() * (for_load && piece.part > 0 ? kPartsAPiece : 1);
  }
  return bytes < kPiecesATurn * needs_.shards.limits().outline_piece_bytes &&
         drafted.size() < kPiecesATurn * needs_.shards.size() &&
         (!for_load || needs_.sessions.unread_bytes(node) < kLoadUnreadBytesMax);
}

// --- the node that follows -----------------------------------------------------------------------

void OutlineExchange::ask(Outline& outline) {
  if (const auto leader = outline.leader()) {
    needs_.sessions.to(*leader).outline_requests.push_back(outline.request());
  }
}

void OutlineExchange::ask_follower(KnownShard& known, NodeId node, raft::LogIndex needed) {
  if (!known.follows_outline()) {
    rare_branch<"a replica that is behind gives way to an outline">();
    has_borrowed_ = true;
    needs_.shards.at(known.id()).outline_until = needed;
    needs_.sources.use_outline(needs_.shards.at(known.id()), needs_.router.to_fronts());
  }
  // A leader that is met again or elected is asked anew.
  if (const auto leader = known.outline().leader(); !leader || !needs_.sessions.is_open(*leader)) {
    rare_branch<"a follower is asked for an outline">();
    needs_.sessions.to(node).outline_requests.push_back(known.outline().request());
  }
}

void OutlineExchange::take(KnownShard& known, const records::OutlinePiece& piece) {
  Outline& outline = known.outline();
  if (!outline.has_asked_for(piece)) {
    return;
  }
  Answers& answers = needs_.router.to_fronts();
  if (!outline.take(piece, needs_.shards.now(), answers)) {
    ask(outline);
    return;
  }
  if (piece.part > 0) {
    count_outlines();
  }
  if (piece.part > 0 && outline.is_whole()) {
    needs_.probe.outline_loaded();
  }
  if (piece.is_awaited && !planted(Mutant::kOutlineWithoutBarrier)) {
    known.await_fronts(answers);
  }
  needs_.leases.held().knows(known.id(), outline.index());
}

void OutlineExchange::count_outlines() {
  needs_.probe.outlines_are(
      std::ranges::count_if(std::as_const(needs_.shards).known(),
                            [](const KnownShard& known) { return known.outline().is_whole(); }));
}

}  // namespace godwit::shard_server
