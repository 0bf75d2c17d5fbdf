// The LeaseGuard keeps a front from serving a session that another process may own (P-7).
//
// While the lease of a shard is stale, the connections of its sessions are suspended: nothing is
// read from them or sent to them. They go on if the lease is renewed for the same attachment. They
// are closed, without their pending output, if the attachment has ended or the lease expires.
//
// Thread: the front's. Pure.
#pragma once

#include "broker/front/connections/lifecycle.h"
#include "broker/front/shards/held_leases.h"

namespace godwit::front {

class LeaseGuard {
 public:
  struct Needs {
    const FrontSettings& settings;
    HeldLeases& leases;
    ConnectionTable& connections;
    SessionTable& sessions;
    Lifecycle& lifecycle;
    ShardLink& link;
    Wire& wire;
    FrontProbe& probe;
  };
  explicit LeaseGuard(const Needs& needs) : needs_(needs) {}

  // Once the deadline has come, call it before anything is read or sent.
  void advance(Instant now);
  [[nodiscard]] Instant next_deadline() const { return needs_.leases.next_change(); }
  // Holds back the CONNACK of a session that was opened under a stale lease.
  // Closes a connection that is cut off already.
  void opened(ShardId shard, records::ConnectionNumber number, Instant now);
  // Closes a connection that a cutoff covers, whatever this node's clock says (P-27).
  void cut_off(records::ConnectionNumber number);

 private:
  void close(Connection& connection);
  void suspend(Connection& connection);
  void resume(Connection& connection);

  Needs needs_;
};

}  // namespace godwit::front
