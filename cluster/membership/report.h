// A Record is what a node stores about its membership, and a Report is what it tells the others. A
// node without an id is an applicant: it has begun with an empty directory.
//
// The types are values.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "cluster/membership/state.h"

namespace godwit::membership {

// A node reports and acts on a Record only after it has synced it.
struct Record {
  Foundation pledge;           // An applicant joins no other foundation as a founder.
  NodeId node;                 // 0 for an applicant.
  std::optional<State> state;  // The newest state that the node knows; an applicant has none.

  // Returns whether the cluster has given this node's place to another disk.
  [[nodiscard]] bool is_replaced() const { return state && state->find(node) == nullptr; }
  friend bool operator==(const Record&, const Record&) = default;
};

// The condition of a node's replica of one group. These numbers are sent to other nodes.
enum class Condition : std::uint8_t {
  kVotes,     // A committed configuration counts the replica for a majority.
  kLearns,    // The replica is new. It catches up, or waits for a snapshot.
  kReceives,  // The replica is new, and a snapshot is arriving.
  kMissing,   // The node needs a new replica: it has none, or one that may lack entries (P-13).
};
inline constexpr std::size_t kConditions = 4;

struct Report {
  std::uint64_t number = 0;  // Each report of a process has a higher number than the one before.
  DiskId disk{};
  NodeId node;
  Foundation foundation;      // That of the node's state, or the pledge of an applicant.
  std::uint64_t version = 0;  // That of the node's state; 0 for an applicant.
  // The applicant's directory was used before. It may replace a node, but it founds no cluster.
  bool has_remains = false;
  std::vector<NodeId> reached;      // The nodes whose reports it hears.
  std::vector<Condition> replicas;  // By group.
  // The voting replicas of these groups may lack what was committed more than seconds ago.
  std::vector<raft::GroupId> lagging;
  // The process gives this id to each replica that it makes. It is random and lives only in that
  // process's memory, so no replica is ever made twice under one id.
  raft::ReplicaId spare;
  std::uint64_t copied_bytes = 0;  // Bytes of snapshots that the process has received.
  std::optional<State> state;      // The node's state, if the receiver has reported an older one.

  [[nodiscard]] bool is_applicant() const { return version == 0; }
  friend bool operator==(const Report&, const Report&) = default;
};

// A Contact is the result of this node's attempt to connect to the address of a place.
enum class Contact : std::uint8_t {
  kSilent,
  kRefuses,   // The two nodes disagree about the cluster, a name or a certificate.
  kOutdated,  // The other node runs a version without a meta group.
  kReports,
};

struct Peer {
  Contact contact = Contact::kSilent;
  Report report;  // Only with kReports.
};

// One node's view of all places, in order, with its own among them.
using Peers = std::vector<Peer>;

}  // namespace godwit::membership
