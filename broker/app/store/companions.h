// Records the disk id of each other node, in the file `companions` of the node's directory.
//
// A node takes no part in the cluster until it has met every other node once. It then refuses any
// node that returns with a different disk. Such a node has lost what it acknowledged, and two empty
// nodes of three would form a majority (P-13, P-18).
//
// The file has, for each node in the order of their numbers: node u64, disk 16 bytes. Its checksum
// also covers the file's name.
//
// Thread: one at a time.
#pragma once

#include <map>
#include <string>

#include "base/ids.h"
#include "base/result.h"
#include "cluster/peer/wire/hello.h"

namespace godwit::app {

class Companions {
 public:
  // `count` is the number of other nodes. The error text is meant for the operator.
  [[nodiscard]] static Result<Companions> load(const std::string& directory, std::size_t count);

  // Returns whether the node of this directory has ever met another node, so that other nodes may
  // rely on its data.
  [[nodiscard]] static bool are_in(const std::string& directory);

  // Stores the node's disk id; call this before sending to that node. Fails if the write fails.
  [[nodiscard]] Result<void> meet(NodeId node, const peer::Id& disk);
  [[nodiscard]] bool knows_all() const { return disks_.size() >= count_; }
  [[nodiscard]] const std::map<NodeId, peer::Id>& disks() const { return disks_; }

 private:
  Companions(std::string path, std::size_t count) : path_(std::move(path)), count_(count) {}

  std::string path_;
  std::size_t count_;
  std::map<NodeId, peer::Id> disks_;
};

}  // namespace godwit::app
