// The roster knows the other nodes and checks the identity in every Hello, whichever side dialed.
//
// A member is identified by its address, its id and its disk together. A node with another disk has
// not got what the member acknowledged, so it must not act as that member (P-13). It is accepted as
// a guest, whose frames the Receiver treats with suspicion. So is a node at an unknown address,
// which may want to join.
//
// The class is pure, and its owner's thread uses it.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cluster/peer/ports/settings.h"
#include "cluster/peer/wire/hello.h"

namespace godwit::peer {

class Roster {
 public:
  explicit Roster(Identity self) : self_(std::move(self)), version_min_(self_.versions.min) {}

  // Sets who may connect, and this node's id. Existing streams are not affected.
  void expect(Members members);
  [[nodiscard]] const Identity& self() const { return self_; }

  struct Accepted {
    NodeId as;                  // The node's id if it is a member, or else that of a guest.
    std::uint32_t version = 0;  // The peer version to use.
    friend bool operator==(const Accepted&, const Accepted&) = default;
  };
  // `certified` has the names in the certificate that `other` has proved to hold. Without it no
  // name is checked: in development mode, or if this node dialed and gRPC has checked the name.
  [[nodiscard]] Result<Accepted, Refusal> judge(
      const Identity& other, const std::optional<std::vector<std::string>>& certified) const;

  // These record the start and the end of a stream from a member. While a member's process has a
  // stream, no other process is accepted at its address. A guest keeps nobody out.
  void enter(const Identity& member);
  void leave(const Identity& member);

 private:
  struct Present {
    Id process;
    std::size_t streams = 0;
  };

  Identity self_;
  const std::uint32_t version_min_;  // This process never speaks a lower version.
  std::vector<Members::One> expected_;
  std::map<std::string, Present> present_;  // By address.
};

}  // namespace godwit::peer
