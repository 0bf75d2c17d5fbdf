// Node routes are the subscriptions whose messages no shard delivers to the client's node. This
// class sends the filters of this node to all other nodes, and passes theirs on (P-21).
//
//   this node                                                    another node
//   front ── NodeRoute ────► change ───────────── peer batch ──► hear ──► route table
//   front ── NodeBarrier ──► wait ◄── known ◄──── peer batch ─── heard ◄───────┘
//
// The route of a shared group is sent again whenever its numbers of members change. They are not in
// the digest, and versions that do not know them ignore the repetition.
//
// This class keeps the filters of other nodes' shared groups. Their plain routes are only in the
// route table, where a complete resend replaces them with a new generation.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "broker/shard_server/common/request.h"
#include "broker/shard_server/peers/peer_sessions.h"

namespace godwit::shard_server {

class NodeRoutes {
 public:
  // A node gets the full set of routes in slices of at most this size, one slice per peer batch.
  // The next slice is sent when the fronts of that node know the previous one.
  static constexpr std::size_t kSliceRoutesMax = 5'000;

  // `process` is the id of this process. Versions begin with a part of it, so that versions of
  // another process can be recognised.
  NodeRoutes(const records::LaneId& process, std::uint16_t thread_count,
             PeerSessions& peer_sessions);

  // --- routes of this node ---------------------------------------------------------------------

  // Adds or removes one subscription. Local fronts are also told about routes of shared groups.
  void change(const records::NodeRoute& change, NodeId self, Answers& answers);
  void set_full(const records::FullMembers& full, NodeId self, Answers& answers);
  // Starts sending all routes to `node` again; what the two nodes exchanged before is void.
  void meet(NodeId node);
  void known(NodeId by, std::uint64_t version);
  // The version and the digest cover all routes of this node. Equal sets have equal digests.
  [[nodiscard]] std::uint64_t version() const { return version_; }
  [[nodiscard]] std::uint64_t digest() const { return digest_; }
  void wait(const records::NodeBarrier& barrier) { barriers_.push_back({version_, barrier}); }
  // Answers the barriers whose routes all reachable nodes know. A barrier does not wait for an
  // unreachable node, because that node gets all routes again when it returns.
  void answer_barriers(Answers& answers);

  // --- routes of other nodes -------------------------------------------------------------------

  // Applies the route changes of `node` and passes them on.
  void hear(NodeId node, const records::NodeRoutes& routes, Answers& answers);
  // Tells the fronts that the members of shared groups at a node have no room while there is no
  // peer session with it. Its routes stay, because a third node may relay messages.
  void follow_links(Answers& answers);
  // Returns true if the status has the version that is known here, but another digest.
  [[nodiscard]] bool differ(const records::NodeStatus& status) const;
  // Takes all routes of a former member from the fronts.
  void forget(NodeId node, Answers& answers);
  // Records that a front has acknowledged routes of `node`.
  void heard(NodeId node, const records::RoutesTold& told);

 private:
  // The elements are the tenant, the filter and NodeRoute::takes_all.
  using Route = std::tuple<TenantId, std::string, bool>;
  static Route route_of(const records::NodeRoute& change) {
    return {change.tenant, change.filter, change.takes_all};
  }
  // The sum of these hashes is the digest of a set of routes; the order of changes does not matter.
  static std::uint64_t hash_of(const Route& route);
  struct Barrier {
    std::uint64_t version;
    records::NodeBarrier asked;
  };
  // The progress of sending all routes to a node since the peer session began.
  struct Telling {
    std::optional<Route> last;
    std::uint64_t slices = 0;
  };
  struct Others {
    // Updates for the fronts have their own numbers, because versions begin again with each
    // peer session, and a front's acknowledgement from before that may still arrive.
    struct Word {
      std::uint64_t number;
      std::uint64_t version;
    };

    std::map<Route, records::NodeRoute> groups;  // The routes of shared groups, as last heard.
    bool is_linked = true;                       // As the fronts know it.
    std::uint64_t groups_digest = 0;
    std::uint64_t plain_digest = 0;  // Covers the other routes of this generation.
    std::uint32_t generation = 0;
    bool is_whole = true;       // The last slice of this generation has arrived.
    std::optional<Route> last;  // Last route of the last slice.
    std::uint64_t told = 0;     // Last version that was passed to the fronts.
    std::deque<Word> words;     // Updates that some front has not acknowledged.
    std::uint64_t last_word = 0;
    std::vector<std::uint64_t> heard;  // Last acknowledged update, by front.
  };

  // Returns the present state of a route of this node, which may have ended.
  [[nodiscard]] records::NodeRoute state_of(const Route& route) const;
  void announce(const Route& route, NodeId self, Answers& answers);
  void tell_fronts(NodeId node, records::NodeRoute route, Answers& answers) const;
  void tell_more(NodeId node);
  // Returns the version to send to `node`. It is below `version_` until the node has all slices.
  [[nodiscard]] std::uint64_t version_for(NodeId node) const;
  [[nodiscard]] bool is_known(std::uint64_t version) const;
  void hear(NodeId node, const records::NodeRoutes::Slice& slice, Answers& answers);
  // Ends the routes of shared groups that would be in this slice if the node still had them.
  void end_missing_groups(NodeId node, const records::NodeRoutes::Slice& slice, Answers& answers);
  void hear(NodeId node, const records::NodeRoute& change, Answers& answers);

  const std::uint16_t thread_count_;
  PeerSessions& peer_sessions_;
  std::map<Route, std::uint32_t> ours_;  // Number of subscriptions for each route.
  std::map<Route, std::uint32_t> full_;  // Members without room, for groups that have some.
  const std::uint64_t first_version_;
  std::uint64_t version_;     // Rises with each change that is sent to other nodes.
  std::uint64_t digest_ = 0;  // Digest of the routes in `ours_`.
  std::map<NodeId, std::uint64_t> known_;
  std::map<NodeId, Telling> telling_;  // Nodes that have not been sent all slices yet.
  std::vector<Barrier> barriers_;
  std::map<NodeId, Others> others_;
};

}  // namespace godwit::shard_server
