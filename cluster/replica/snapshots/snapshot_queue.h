// The SnapshotQueue limits the snapshots that are on their way to one node. A node that starts
// empty needs one of every group, and all of them at once would take the disks and the network from
// the clients.
//
// The class is pure. A Driver owns it and uses it on its thread.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <vector>

#include "base/ids.h"
#include "cluster/raft/types/ids.h"

namespace godwit::replica {

class SnapshotQueue {
 public:
  struct Item {
    raft::GroupId group;
    raft::ReplicaId to;
    NodeId node;
    friend bool operator==(const Item&, const Item&) = default;
  };

  explicit SnapshotQueue(std::size_t sending_max) : sending_max_(sending_max) {}

  // A snapshot that is wanted again replaces the one that is on its way, so it does not wait.
  void add(const Item& item) {
    std::erase(waiting_, item);
    waiting_.insert(std::erase(sending_, item) > 0 ? waiting_.begin() : waiting_.end(), item);
  }

  // Returns the oldest item whose node has room. It counts as being on its way until `end`.
  [[nodiscard]] std::optional<Item> take() {
    const auto next = std::ranges::find_if(waiting_, [&](const Item& item) {
      return static_cast<std::size_t>(std::ranges::count(sending_, item.node, &Item::node)) <
             sending_max_;
    });
    if (next == waiting_.end()) {
      return std::nullopt;
    }
    sending_.push_back(*next);
    waiting_.erase(next);
    return sending_.back();
  }

  void end(raft::GroupId group, raft::ReplicaId to) {
    std::erase_if(sending_, [&](const Item& item) { return item.group == group && item.to == to; });
  }

 private:
  const std::size_t sending_max_;
  std::vector<Item> waiting_;
  std::vector<Item> sending_;
};

}  // namespace godwit::replica
