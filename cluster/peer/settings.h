// How a node speaks with others, and the bounds of it.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "base/time.h"
#include "cluster/peer/hello.h"

namespace godwit::peer {

// Texts in PEM. Nobody is trusted but whom the cluster's own CA has certified.
struct Tls {
  std::string cluster_ca;
  std::string certificate;  // For the names by which others dial this node, and its chain.
  std::string key;
};

struct Settings {
  // Port 0 in its address stands for the one that is listened on.
  Identity self;
  std::string listen = "127.0.0.1:0";
  // Without, everybody must be on loopback (development mode).
  std::optional<Tls> tls;
  // Of the nodes that this one has met: whoever comes with another one is refused.
  std::map<NodeId, Id> disks;

  // Of one stream to one peer: what waits to be sent or confirmed. A send that is larger goes
  // alone.
  std::size_t queue_bytes_max = std::size_t{32} * 1024 * 1024;
  // Of one send, and so of one batch: an entry of the log has to fit.
  std::size_t batch_bytes_max = std::size_t{20} * 1024 * 1024;
  // What each stream of a peer may have under way to this node.
  std::size_t credit_bytes = std::size_t{8} * 1024 * 1024;

  Duration hello_deadline = std::chrono::seconds(5);  // From dialing, or from the call.
  Duration redial_first = std::chrono::milliseconds(100);
  Duration redial_longest = std::chrono::seconds(1);
  // A connection on which nothing comes is asked, and given up when no answer comes.
  Duration ping_interval = std::chrono::seconds(3);
  Duration ping_deadline = std::chrono::seconds(3);
  // Pulses are sent so often that one may be late without causing a ping.
  [[nodiscard]] Duration pulse_interval() const { return ping_interval / 3; }
};

}  // namespace godwit::peer
