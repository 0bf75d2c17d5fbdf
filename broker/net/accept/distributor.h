// Hands accepted sockets to the I/O threads, according to a placement rule and the load that the
// threads report.
//
// Owner: the application. Thread: the service thread.
#pragma once

#include <cstdint>
#include <vector>

#include "base/time.h"
#include "broker/net/accept/placement.h"
#include "broker/net/io/io_mail.h"
#include "broker/net/probe.h"

namespace godwit::net {

// An I/O thread as the distributor sees it. The mailbox and the probe outlive the distributor.
struct IoReceiver {
  IoMailbox* mailbox;
  const IoProbe* probe;
};

class Distributor {
 public:
  // A thread counts as busy if it works for at least this share of its time.
  static constexpr int kBusyPercent = 70;

  // `receivers` has one entry per thread, and at least one.
  Distributor(std::vector<IoReceiver> receivers, const PlacementSettings& settings, Instant now);

  // Returns false and leaves `fresh` untouched if the chosen thread's mailbox is full; retry later.
  [[nodiscard]] bool place(NewSocket& fresh);

  // Determines which threads were busy since the last call. Call it about once a second: "busy" is
  // measured over the interval between two calls.
  void look(Instant now);

 private:
  struct Seen {
    std::int64_t posted = 0;  // Number of sockets put into the thread's mailbox.
    Duration worked{};        // The thread's working time at the last `look`.
  };

  const std::vector<IoReceiver> receivers_;
  Placement placement_;
  Instant looked_at_;
  // Both vectors are indexed by thread.
  std::vector<Seen> seen_;
  std::vector<ThreadLoad> loads_;
};

}  // namespace godwit::net
