// NodeTime is the time by which sessions and messages of this node expire (P-14). It advances with
// the node's own clock while the node runs, and with the wall clock between two runs. A machine
// that learns the date only after it has booted must not expire every session at its next start.
//
// The file `clock` in the node's directory holds both times, at most a second old: node u64, wall
// u64 (milliseconds since 1970, big-endian), and a checksum that also covers the file's name.
//
// One thread uses it at a time: the owner's thread at the start, then the service thread.
#pragma once

#include <cstdint>
#include <string>

#include "base/os/clocks.h"
#include "base/os/file.h"

namespace godwit::node {

class NodeTime {
 public:
  // If the file is missing or damaged, the time starts at the wall clock's time. The clocks must
  // outlive this object.
  NodeTime(const std::string& directory, const Clock& clock, const os::WallClock& wall);

  // Creates the file for a store whose time was `node_ms` at the Unix time `wall_ms`.
  [[nodiscard]] static Result<void> set(const std::string& directory, std::uint64_t node_ms,
                                        std::uint64_t wall_ms);

  // Returns milliseconds since 1970, if the wall clock was right when the store was created.
  [[nodiscard]] std::uint64_t now() const;
  // Writes both times to the file; call it once a second. It does not sync, because the last
  // version that the kernel has written is good enough.
  void keep();

 private:
  const Clock& clock_;
  const os::WallClock& wall_;
  const Instant started_;
  std::uint64_t at_start_;
  std::uint64_t least_wall_ = 0;  // The wall time that the file held at the start.
  os::Descriptor file_;
};

}  // namespace godwit::node
