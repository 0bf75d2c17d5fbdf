// The settings and limits of a node's connections to other nodes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/encoding/siphash.h"
#include "base/time.h"
#include "cluster/peer/wire/hello.h"

namespace godwit::peer {

// PEM texts. Only certificates from the cluster's own CA are trusted.
struct Tls {
  std::string cluster_ca;
  std::string certificate;  // Certificate, with its chain, for the names that other nodes dial.
  std::string key;
};

// Members says who this node is, which addresses it dials, and whom it expects there.
struct Members {
  struct One {
    std::string address;
    NodeId node;             // 0 if no member is known there.
    std::optional<Id> disk;  // Empty if the member may have any disk.
  };
  NodeId self;
  std::uint32_t version_min = 1;  // This node works with no node of a lower peer version.
  std::vector<One> all;           // This node's own address may be among them.
};

// A guest is a node of this cluster that is not the member known at its address: it has no id yet,
// or one of the two nodes is behind. The ports name it by one of these ids.
inline constexpr NodeId kFirstGuest{std::uint64_t{1} << 63U};
[[nodiscard]] constexpr bool is_guest(NodeId node) { return node >= kFirstGuest; }
[[nodiscard]] inline NodeId guest_at(std::string_view address) {
  return NodeId(kFirstGuest.value() | siphash({}, as_bytes(address)));
}

struct Settings {
  // Port 0 in `self.address` stands for the listening port.
  Identity self;
  std::string listen = "127.0.0.1:0";
  // Without TLS, all nodes must be on loopback (development mode).
  std::optional<Tls> tls;
  std::size_t threads = 1;  // The other nodes are divided among this many threads.

  // Limit on the unsent and unconfirmed bytes of one stream to one peer. A larger send is accepted
  // only when the queue is empty.
  std::size_t queue_bytes_max = std::size_t{32} * 1024 * 1024;
  // Limit on one send, and so on one batch. A log entry has to fit.
  std::size_t batch_bytes_max = std::size_t{20} * 1024 * 1024;
  // Limit on the unconfirmed bytes that a peer may send to this node on each stream.
  std::size_t credit_bytes = std::size_t{8} * 1024 * 1024;

  Duration hello_deadline = std::chrono::seconds(5);  // Counted from the dial or the incoming call.
  Duration redial_first = std::chrono::milliseconds(100);
  Duration redial_longest = std::chrono::seconds(1);
  // A silent connection is pinged, and closed if the ping is not answered.
  Duration ping_interval = std::chrono::seconds(3);
  Duration ping_deadline = std::chrono::seconds(3);
  // A stream is quiet for less than two of these intervals, so a late pulse causes no ping.
  [[nodiscard]] Duration pulse_interval() const { return ping_interval / 3; }
};

}  // namespace godwit::peer
