// The roster knows the other nodes and checks the identity in every Hello, whichever side dialed.
//
// A node is identified by its disk. A node that comes back with another disk has lost what it
// acknowledged, so it must not act as the former node (P-13).
//
// The class is pure, and its owner's thread uses it.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cluster/peer/wire/hello.h"

namespace godwit::peer {

class Roster {
 public:
  // `disks` has the disk ids of the nodes that were met before.
  explicit Roster(Identity self, std::map<NodeId, Id> disks = {})
      : self_(std::move(self)), disks_(std::move(disks)) {}

  // Sets the addresses of the nodes that may connect. Existing streams are not affected.
  void expect(std::vector<std::string> addresses) { addresses_ = std::move(addresses); }

  // Returns the feature level to use with `other`, or a refusal. `certified` has the names in the
  // certificate that `other` has proved to hold. Without it no name is checked: in development
  // mode, or if this node dialed and gRPC has checked the name.
  [[nodiscard]] Result<std::uint32_t, Refusal> judge(
      const Identity& other, const std::optional<std::vector<std::string>>& certified) const;

  // These record the start and the end of a stream from an accepted node. While a process has a
  // stream, no other process is accepted under the same node id.
  void enter(const Identity& other);
  void leave(const Identity& other);

 private:
  struct Present {
    Id process;
    std::size_t streams = 0;
  };

  Identity self_;
  std::map<NodeId, Id> disks_;
  std::vector<std::string> addresses_;
  std::map<NodeId, Present> present_;
};

}  // namespace godwit::peer
