// OutlineFeeds are the nodes to which a leader sends the outline of its shard, and how far
// each has got. server/routes/outline_exchange.h moves them on.
//
// Owned by a leadership, used on its thread. Pure.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <string>

#include "base/encoding/edge_ids.h"
#include "broker/records/peers/outline.h"
#include "cluster/raft/types/ids.h"

namespace godwit::shard_server {

struct OutlineFeed {
  std::uint64_t request = 0;
  raft::LogIndex sent;  // The node has this entry once it has read all pieces and parts; or 0.
  raft::LogIndex promised = {};        // A lease or a read names this entry.
  std::deque<std::string> parts = {};  // The rest of a whole outline.
  std::uint64_t last_part = 0;
  bool is_behind = true;  // The last turn has left something to send.
  bool is_loading = true;
};

class OutlineFeeds {
 public:
  [[nodiscard]] std::map<NodeId, OutlineFeed>& all() { return all_; }

  void hear(NodeId node, const records::OutlineRequest& request) {
    if (request.number == 0) {
      all_.erase(node);
    } else {
      all_[node] = {request.number, raft::LogIndex(request.index)};
    }
  }
  // Returns whether the node follows the outline and no replica, as far as is known here.
  [[nodiscard]] bool has(NodeId node) const { return is_edge(node) || all_.contains(node); }
  // Returns whether the node was sent a whole outline, and gets its changes.
  [[nodiscard]] bool follows(NodeId node) const {
    const auto found = all_.find(node);
    return found != all_.end() && !found->second.is_loading;
  }
  // Has the node sent a piece that reaches `index`, even if that changes nothing.
  void promise(NodeId node, raft::LogIndex index) {
    if (const auto found = all_.find(node); found != all_.end()) {
      found->second.promised = index;
    }
  }
  [[nodiscard]] bool are_behind() const {
    return std::ranges::any_of(all_, [](const auto& one) { return one.second.is_behind; });
  }
  // Returns the entry after which changes still have to be sent.
  [[nodiscard]] raft::LogIndex needed(raft::LogIndex applied) const {
    for (const auto& [node, feed] : all_) {
      applied = feed.sent == raft::LogIndex() ? applied : std::min(applied, feed.sent);
    }
    return applied;
  }
  void add_refs(records::PayloadRefs& refs) const {
    for (const auto& [node, feed] : all_) {
      for (const std::string& part : feed.parts) {
        records::add_refs_of_changes(part, refs);
      }
    }
  }

 private:
  std::map<NodeId, OutlineFeed> all_;
};

}  // namespace godwit::shard_server
