// What every node says of itself once a second, as far as it has come here: from the node, or over
// others (P-20). Of two statements the one with the higher version counts, so no order is needed.
//
// Two nodes may run and not reach each other, while a third reaches both: then that one has to
// lead, or clients of one of the two would have no way to their sessions.
//
// Nothing that clients are promised rests on it. Owned by the host, used on its thread. Pure.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "broker/records/node_status.h"

namespace godwit::host {

class Gossip {
 public:
  explicit Gossip(NodeId self) : self_(self) { add(self); }

  struct Member {
    records::NodeStatus status;      // Version 0: it has not come yet.
    Instant heard = Instant::min();  // Its last news.
    std::optional<Instant> lost_at;  // Since then this node does not reach it.
  };

  // A node of the cluster. Of others nothing is heard.
  void add(NodeId node) { members_[node].status.node = node; }
  [[nodiscard]] const std::map<NodeId, Member>& members() const { return members_; }

  // As this node finds it, now and then.
  void see(NodeId node, bool is_reached, Instant now);
  // What this node says from now on. Its version is given here.
  void say(records::NodeStatus status);
  // By whomever. False: it is not news.
  bool hear(const records::NodeStatus& status, Instant now);
  // All that has come, for another node.
  [[nodiscard]] std::vector<records::NodeStatus> told() const;

  // A node that reaches both, if one is known.
  [[nodiscard]] std::optional<NodeId> way_to(NodeId node) const;
  // For some seconds this node has not reached one that runs.
  [[nodiscard]] bool misses_somebody(Instant now) const;
  // It reaches all that run, as far as is known here.
  [[nodiscard]] bool is_complete(NodeId node, Instant now) const;
  // This node reaches it, or others do.
  [[nodiscard]] bool runs(NodeId node, Instant now) const;
  // Some lack space on their disks, and the others are no majority that could keep what is
  // published (P-6).
  [[nodiscard]] bool is_full(Instant now) const;
  // The other nodes that are there and have space are a majority without this one.
  [[nodiscard]] bool others_have_space(Instant now) const;
  // It neither stops nor waits for its disk.
  [[nodiscard]] bool may_lead(NodeId node) const {
    const records::NodeStatus& status = members_.at(node).status;
    return !status.is_leaving && !status.waits_for_disk;
  }

 private:
  // It runs, or was lost only a moment ago.
  [[nodiscard]] bool is_there(NodeId node, Instant now) const;
  [[nodiscard]] bool says_it_reaches(NodeId node, NodeId other) const;

  const NodeId self_;
  std::map<NodeId, Member> members_;
};

}  // namespace godwit::host
