#include "broker/node/shards/node_peers.h"

#include <algorithm>
#include <utility>

#include "base/os/exit_code.h"
#include "broker/config/address.h"
#include "broker/node/store/peer_disks.h"
#include "broker/shard_server/common/settings.h"

namespace godwit::node {
namespace {

// The queue is large, because one peer batch may carry the largest message at QoS 0.
constexpr std::size_t kQueueBytesMax = std::size_t{288} << 20U;
// An old copy of a store may go unnoticed if it is at most this much out of date.
constexpr Duration kProgressInterval = std::chrono::milliseconds(200);
// One send must have room for the largest log entry and for the largest snapshot chunk.
constexpr std::size_t kPeerSendBytesMax = std::size_t{50} << 20U;
constexpr std::size_t kClusterEntryBytesMax =
    config::kClusterRecordBytesMax + (shard_server::kEntryBytesMax - records::kRecordBytesMax);
static_assert(kClusterEntryBytesMax < replica::kChunkBytesMax &&
              replica::kChunkBytesMax < kPeerSendBytesMax);

std::string listen_address(const std::string& bind) {
  const auto addresses = config::parse_bind(bind).value();
  // "*" listens on IPv4 and IPv6; localhost listens on its first address only.
  return bind.starts_with("*") ? config::address_text("::", addresses.front().port)
                               : config::address_text(addresses.front().ip, addresses.front().port);
}

}  // namespace

NodePeers::NodePeers(const config::ClusterConfig& config, const Self& self, const Needs& needs)
    : log_(needs.sink),
      is_edge_(self.plan.is_edge),
      directory_(self.directory),
      old_copies_({.directory = self.directory,
                   .process = self.process,
                   .entries_at_start = self.at_start.entries,
                   .version_at_start = self.at_start.version},
                  log_),
      grpc_log_(needs.sink, log_metrics_, clock_),
      transport_({needs.receiver, clock_, metrics_, needs.sink},
                 {.shard_count = self.shard_count,
                  .seeds = self.plan.members,
                  .snapshot_bytes_per_second = config.copy_bytes_per_second,
                  .encodes_on_peer_threads = self.has_workers}) {}

Result<std::unique_ptr<NodePeers>, Problems> NodePeers::listen(
    const config::ClusterConfig& config, const config::ClusterCertificate& certificate,
    const Self& self, const Needs& needs) {
  peer::Settings settings;
  settings.self = {.cluster = config::agreement_of(self.plan, self.shard_count),
                   .node = self.record.node,
                   .disk = self.disk,
                   .process = self.process,
                   .versions = {},
                   .address = config.self};
  if (self.plan.is_edge) {
    settings.self.versions.min =
        membership::peer_version_of(level_of(membership::Feature::kEdgeNodes));
  }
  settings.listen = listen_address(config.bind);
  settings.threads = config.peer_threads;
  settings.queue_bytes_max = kQueueBytesMax;
  settings.batch_bytes_max = kPeerSendBytesMax;
  if (certificate.judged != nullptr) {
    settings.tls = certificate.texts;
  }
  std::unique_ptr<NodePeers> node(new NodePeers(config, self, needs));
  auto peers = peer::Peers::start(
      settings, {node->transport_, node->clock_, node->random_, needs.sink, node->metrics_});
  if (!peers) {
    return fail(Problems{std::move(peers.error())});
  }
  node->peers_ = std::move(*peers);
  node->transport_.open(*node->peers_);
  return node;
}

void NodePeers::follow(const shard_server::Acquaintances& known) {
  const membership::Record& record = known.record;
  // The first release knows the founders only, and would take an applicant for one of them.
  const std::uint32_t level = record.state ? record.state->level() : membership::kChangesLevel;
  static_assert(membership::peer_version_of(membership::kNewestLevel) <= peer::kNewestVersion);
  peer::Members members{.self = record.node, .version_min = membership::peer_version_of(level)};
  PeerDisks peer_disks;
  std::map<NodeId, std::string> addresses;
  for (const membership::Address& address : known.addresses) {
    peer::Members::One& one = members.all.emplace_back(peer::Members::One{.address = address});
    if (const membership::Node* node = record.state ? record.state->find(address) : nullptr) {
      one.node = node->id;
      addresses[node->id] = address;
      if (node->disk != membership::kUnknownDisk) {
        one.disk = peer_disks[node->id] = node->disk;
      }
    } else if (const auto* edge = record.state ? record.state->find_edge(address) : nullptr) {
      one.node = edge->id;
      one.disk = edge->disk;
    }
  }
  if (!is_edge_) {
    if (const auto kept = keep_peer_disks(directory_, peer_disks); !kept) {
      log_.error("companions_not_kept", {{"what", kept.error().text}});
      std::_Exit(os::kExitDisk);
    }
    old_copies_.expect(std::move(addresses));
  }
  peers_->connect(std::move(members));
}

void NodePeers::stop() {
  if (peers_ != nullptr) {
    peers_->stop();  // After this, nothing arrives from other nodes.
  }
  transport_.close();
}

void NodePeers::tell_progress(shard_server::ShardServer& shard_server, Instant now) {
  if (is_edge_ || now < next_progress_) {
    return;
  }
  next_progress_ = now + kProgressInterval;
  const shard_server::StoredProgress progress = shard_server::progress_of(
      shard_server.members().membership().record(), shard_server.shards().driver());
  const auto send = [this](NodeId to, const transport::ProgressNote& note) {
    return transport_.send_progress(to, note);
  };
  old_copies_.tell(progress.entries, send, progress.version);
}

}  // namespace godwit::node
