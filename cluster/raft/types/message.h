// The messages between the replicas of one group.
//
// Every message names its group, its sender, its receiver and the sender's term. The core allows
// for messages that are lost, delayed, duplicated or reordered.
#pragma once

#include <optional>
#include <variant>
#include <vector>

#include "cluster/raft/types/configuration.h"
#include "cluster/raft/types/entry.h"
#include "cluster/raft/types/ids.h"

namespace godwit::raft {

// RequestVote (paper, section 5.2), or the PreVote before it (thesis, section 9.6). The message of
// a pre-vote carries the term in which the sender would be a candidate.
struct VoteRequest {
  LogPosition last;  // Last entry of the candidate's log, durable there (except in a pre-vote).
  bool pre_vote = false;
  bool transfer = false;  // The leader itself asked for this election (section 3.10).
};

struct VoteReply {
  bool granted = false;
  bool pre_vote = false;
};

// AppendEntries (paper, section 5.3). A request without entries probes the follower's log and
// announces the commit index.
struct AppendRequest {
  LogPosition previous;
  LogIndex commit;
  Round round;
  std::vector<Entry> entries;  // Directly after `previous`, in order.
};

// The reason for rejecting an append: the log has no entry, or a different one, at `rejected`.
// `hint` is the last position at or before `rejected` whose term is not later than the leader's
// term there. The leader need not try any later position (paper, end of section 5.3; it goes back
// by terms instead of by single entries).
struct AppendRejection {
  LogIndex rejected;
  LogPosition hint;
};

struct AppendReply {
  Round round;
  // The sender's log is durable and matches the leader's up to here. 0 in a rejection.
  LogIndex matched;
  LogIndex last;       // Last index of the sender's log, durable or not.
  bool counts = true;  // False for an amnesiac replica (P-13), which counts in no quorum.
  std::optional<AppendRejection> rejection;
};

// A heartbeat is small and has the same form for every group, so that a node sends the heartbeats
// of all its groups in one frame.
struct Heartbeat {
  LogIndex commit;
  Round round;
};

struct HeartbeatReply {
  Round round;
  LogIndex received;  // The sender's log matches the leader's up to here, durable or not.
  LogIndex matched;   // As in AppendReply, in case that reply was lost.
  LogIndex last;
  bool counts = true;
};

// Describes a snapshot, which replaces the part of a log that is gone.
struct SnapshotMeta {
  LogPosition last;             // The newest entry in the snapshot.
  Configuration configuration;  // In force at `last`.
  friend bool operator==(const SnapshotMeta&, const SnapshotMeta&) = default;
};

// InstallSnapshot (paper, section 7). The state travels separately, in chunks; the core gets this
// message when all chunks have arrived. Only the two drivers interpret `data`: a handle, or bytes.
struct InstallSnapshot {
  SnapshotMeta meta;
  Payload data;
};

// Tells the target of a leadership transfer to start an election at once (thesis, section 3.10).
struct TimeoutNow {};

// Tells a replica that it has lost entries: it reported a log that ends before an index that it had
// acknowledged (P-13).
struct Outcast {
  LogIndex acknowledged;
};

using MessageBody = std::variant<VoteRequest, VoteReply, AppendRequest, AppendReply, Heartbeat,
                                 HeartbeatReply, InstallSnapshot, TimeoutNow, Outcast>;

struct Message {
  GroupId group;
  ReplicaId from;
  ReplicaId to;
  Term term;
  MessageBody body;
};

}  // namespace godwit::raft
