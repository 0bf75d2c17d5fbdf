// NodePeers connects this node to the other nodes of its cluster. It holds the streams and the
// peer transport that uses them, and tells the streams who the members are.
//
//   shard server ──► send ──► PeerTransport ──► Peers ══► another node
//   shard server ◄── PeerEventReceiver ◄───┘
//
// NodeShards owns it, and it is destroyed before the store. The owner's thread calls it, except
// where a method says otherwise.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/os/clocks.h"
#include "base/telemetry/log.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/config/cluster_plan.h"
#include "broker/config/files/tls_load.h"
#include "broker/config/sources/setting.h"
#include "broker/node/shards/old_copy_watch.h"
#include "broker/shard_server/members/stored_progress.h"
#include "broker/shard_server/server/shard_server.h"
#include "broker/shard_server/transport/peer_transport.h"
#include "cluster/membership/report.h"
#include "cluster/peer/peers.h"
#include "cluster/peer/support/grpc_log.h"

namespace godwit::node {

class NodePeers {
 public:
  // These objects must outlive NodePeers.
  struct Needs {
    transport::PeerEventReceiver& receiver;
    LogSink& sink;
  };
  struct Self {
    config::ClusterPlan plan;
    membership::Record record;
    peer::Id disk;
    peer::Id process;
    std::string directory;  // The directory of the store; empty on an edge node.
    std::uint16_t shard_count = 0;
    shard_server::StoredProgress at_start;
    bool has_workers = false;
  };
  // Starts to listen, but talks to no other node before `follow`. The error lists all problems.
  [[nodiscard]] static Result<std::unique_ptr<NodePeers>, Problems> listen(
      const config::ClusterConfig& config, const config::ClusterCertificate& certificate,
      const Self& self, const Needs& needs);
  ~NodePeers() { stop(); }
  NodePeers(const NodePeers&) = delete;
  NodePeers& operator=(const NodePeers&) = delete;

  // Dials these addresses. After the start, the shard server's thread calls it for each change.
  void follow(const shard_server::Acquaintances& known);
  void stop();
  // Thread: any.
  void renew(const peer::Tls& certificate) { peers_->renew(certificate); }

  // Thread: any.
  [[nodiscard]] transport::Calls& calls() { return transport_.calls(); }
  [[nodiscard]] bool announce_delay(bool is_late) { return transport_.announce_delay(is_late); }

  // --- calls on the shard server's thread --------------------------------------------------------

  void send(shard_server::ToPeers to_peers) { transport_.send(std::move(to_peers)); }
  void refuse(const transport::ChunkFrom& chunk) { transport_.refuse(chunk); }
  // Tells the other nodes a few times a second how many entries are committed here, if that number
  // has changed.
  void tell_progress(shard_server::ShardServer& shard_server, Instant now);

  // Each method of OldCopyWatch says which thread may call it.
  [[nodiscard]] OldCopyWatch& old_copies() { return old_copies_; }

  [[nodiscard]] std::vector<const MetricSheet*> sheets() const {
    if (is_edge_) {
      return {&metrics_, &log_metrics_};
    }
    return {&metrics_, &log_metrics_, &old_copies_.metrics()};
  }

 private:
  NodePeers(const config::ClusterConfig& config, const Self& self, const Needs& needs);

  const Log log_;
  const bool is_edge_;
  const std::string directory_;
  OldCopyWatch old_copies_;
  Instant next_progress_ = Instant::min();
  os::BootClock clock_;
  crypto::KernelRandom random_;
  MetricSheet metrics_;  // The peer threads write these metrics.
  MetricSheet log_metrics_;
  peer::GrpcLog grpc_log_;
  transport::PeerTransport transport_;
  std::unique_ptr<peer::Peers> peers_;
};

}  // namespace godwit::node
