// A Record is what a node stores about its membership, and a Report is what it tells the others. A
// node without an id is an applicant: it has begun with an empty directory, or has run alone.
//
// The types are values, and the functions are pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "cluster/membership/state.h"

namespace godwit::membership {

// A node reports and acts on a Record only after it has synced it.
struct Record {
  Foundation pledge;                 // An applicant joins no other foundation as a founder.
  NodeId node;                       // 0 for an applicant.
  std::optional<State> state;        // The newest state that the node knows; an applicant has none.
  bool has_data = false;             // The applicant ran alone, and brings its shards (founding.h).
  std::uint32_t promised_level = 0;  // No version below this level opens the store.
  // The storage nodes of this edge node have founded another cluster. This field is not stored.
  bool is_orphaned = false;
  Bytes route_epochs{};  // The owner keeps here what it has said as a witness.
  // All members have reported a state with so many former storage nodes.
  std::uint32_t known_removals = 0;

  // Returns whether the cluster has removed this node, or has given its address to another disk.
  [[nodiscard]] bool is_replaced() const {
    return is_orphaned || (state && state->find_member(node) == nullptr);
  }
  friend bool operator==(const Record&, const Record&) = default;
};

// The condition of a node's replica of one group. These numbers are sent to other nodes.
enum class Condition : std::uint8_t {
  kVotes,     // A committed configuration counts the replica for a majority.
  kLearns,    // The replica is new. It catches up, or waits for a snapshot.
  kReceives,  // The replica is new, and a snapshot is arriving.
  kMissing,   // The node needs a new replica: it has none, or one that may lack entries (P-13).
  kFollows,   // The replica is filled and gets every entry, but has no vote.
  kAbsent,    // The node of a spread cluster has no replica, and none is due.
};
inline constexpr std::size_t kConditions = 6;

[[nodiscard]] constexpr bool is_whole(Condition condition) {
  return condition == Condition::kVotes || condition == Condition::kFollows;
}

// An operator asks for a Removal at any member, whose reports carry it to the meta leader.
struct Removal {
  NodeId node;
  bool to_one = false;  // The cluster may have fewer than three nodes afterwards.
  friend bool operator==(const Removal&, const Removal&) = default;
};

inline constexpr std::size_t kZoneBytesMax = 100;
// A node exchanges reports with at most this many processes that are neither members nor seeds.
inline constexpr std::size_t kStrangersMax = kNodesMax;
// Edge nodes are counted apart, so that they keep no storage node out.
inline constexpr std::size_t kEdgeStrangersMax = kEdgesMax + 8;

struct Report {
  std::uint64_t number = 0;  // Each report of a process has a higher number than the one before.
  DiskId disk{};
  NodeId node;
  Foundation foundation;      // That of the node's state, or the pledge of an applicant.
  std::uint64_t version = 0;  // That of the node's state; 0 for an applicant.
  // The applicant's directory was used before. It may replace a node, but it founds no cluster.
  bool has_remains = false;
  bool has_data = false;  // See Record::has_data.
  bool is_stopping = false;
  bool lacks_space = false;     // Its disk is nearly full.
  std::string zone;             // Nodes of one zone may fail together. Empty: it shares no zone.
  std::vector<NodeId> reached;  // The nodes whose reports it hears.
  std::vector<Condition> replicas;  // By group.
  // The whole replicas of these groups may lack what was committed more than seconds ago.
  std::vector<raft::GroupId> lagging;
  // The whole replicas of these groups have applied or logged other voters than the placement.
  std::vector<raft::GroupId> unsettled;
  std::optional<Removal> removal;
  bool needs_level = false;          // An operator is about to store what needs kChangesLevel.
  std::uint32_t known_level = 0;     // The highest level of its program; 0.2.0 reports none.
  std::uint32_t promised_level = 0;  // See Record::promised_level.
  // The process gives this id to each replica that it makes. It is random and lives only in that
  // process's memory, so no replica is ever made twice under one id.
  raft::ReplicaId spare;
  std::uint64_t copied_bytes = 0;   // Bytes of snapshots that the process has received.
  std::optional<State> state;       // The node's state, if the receiver has reported an older one.
  bool is_edge = false;             // The report then has no replicas and no state.
  std::uint64_t edge_changes = 0;   // That of the node's state.
  bool needs_spread = false;        // An operator has asked for a number of copies.
  std::uint32_t wanted_copies = 0;  // An operator has asked for another State::copies, or 0.
  // That of the node's state. An applicant names the start of its process.
  std::uint64_t founded_at = 0;
  bool forbids_founding = false;  // See Self::may_found.
  Address older_cluster{};        // The node hears a member of an older cluster there (founding.h).

  [[nodiscard]] bool is_applicant() const { return version == 0; }
  // Returns whether the sender's state differs from `other` at most in its edge nodes.
  [[nodiscard]] bool is_current(const State& other) const {
    return version - edge_changes == other.version - other.edge_changes;
  }
  // Returns whether the sender's program can be a node at this feature level.
  [[nodiscard]] bool knows(std::uint32_t level) const {
    return level <= kChangesLevel || level <= known_level;
  }
  friend bool operator==(const Report&, const Report&) = default;
};

// A Contact is the result of this node's attempt to connect to an address.
enum class Contact : std::uint8_t {
  kSilent,
  kRefuses,   // The two nodes disagree about the cluster, a name or a certificate.
  kOutdated,  // The other node has no meta group, or its version is refused.
  kReports,
};

struct Peer {
  Contact contact = Contact::kSilent;
  Report report;  // Only with kReports.
  // The member at this address has said that it stops, or has not reported for a long time.
  bool is_gone = false;
  bool is_lost = false;  // The storage node has not reported for Self::recopy_patience.
};

// One node's view of all addresses that it knows, with its own among them.
using Peers = std::map<Address, Peer>;

// An address that the view lacks counts as silent.
[[nodiscard]] const Peer& peer_at(const Peers& peers, const Address& address);

// Returns whether the report, which comes from the node's address, is that of this node.
[[nodiscard]] bool is_member(const State& state, const Node& node, const Report& report);
// Returns whether the applicant at the node's address is that node, and only has to learn it.
[[nodiscard]] bool is_admitted(const State& state, const Node& node, const Report& applicant);
// Returns the report of the node itself, or null.
[[nodiscard]] const Report* report_of(const State& state, const Peers& peers, const Node& node);
// Returns null, too, if the report is not current.
[[nodiscard]] const Report* current_report_of(const State& state, const Peers& peers,
                                              const Node& node);
// Returns whether a storage node that knows the state hears the node.
[[nodiscard]] bool is_reached(const State& state, const Peers& peers, const Node& node);
// Returns whether the member has filled the replicas that the cluster counts on. In a spread
// cluster those are its voters: a replica that comes by a move gets its vote only when it is whole.
[[nodiscard]] bool is_complete(const State& state, const Report& report);

}  // namespace godwit::membership
