#include "broker/app/node_peers.h"

#include <utility>

#include "broker/app/address.h"
#include "broker/app/exit_code.h"

namespace godwit::app {
namespace {

// One letter may carry a batch for every shard.
constexpr std::size_t kQueueBytesMax = std::size_t{128} << 20U;

std::string listen_address(const std::string& bind) {
  const auto addresses = parse_bind(bind).value();
  // Both families for "*"; of localhost the first.
  return bind.starts_with("*") ? address_text("::", addresses.front().port)
                               : address_text(addresses.front().ip, addresses.front().port);
}

}  // namespace

NodePeers::NodePeers(Companions companions, const Self& self, const Needs& needs)
    : plan_(self.plan),
      log_(needs.sink),
      companions_(std::move(companions)),
      grpc_log_(needs.sink, log_metrics_, clock_),
      post_({needs.news, clock_, metrics_, needs.sink}, {.shard_count = self.shard_count}) {}

Result<std::unique_ptr<NodePeers>, Problems> NodePeers::listen(
    const ClusterConfig& config, const ClusterCertificate& certificate, const Self& self,
    const Needs& needs) {
  auto companions = Companions::load(self.directory, self.plan.members.size() - 1);
  if (!companions) {
    return fail(Problems{std::move(companions.error())});
  }
  peer::Settings settings;
  settings.self = {.cluster = agreement_of(self.plan, self.shard_count),
                   .node = self.plan.self,
                   .disk = self.disk,
                   .process = self.process,
                   .features = {},
                   .address = config.self};
  settings.listen = listen_address(config.bind);
  settings.disks = companions->disks();
  settings.queue_bytes_max = kQueueBytesMax;
  if (certificate.judged != nullptr) {
    settings.tls = certificate.texts;
  }
  std::unique_ptr<NodePeers> node(new NodePeers(*std::move(companions), self, needs));
  auto peers = peer::Peers::start(
      settings, {node->post_, node->clock_, node->random_, needs.sink, node->metrics_});
  if (!peers) {
    return fail(Problems{std::move(peers.error())});
  }
  node->peers_ = std::move(*peers);
  node->post_.open(*node->peers_);
  return node;
}

void NodePeers::connect() {
  if (!has_met_all()) {
    log_.info("cluster_forming",
              {{"detail", "clients are let in when every node has met the others once"}});
  }
  peers_->connect(plan_.members);
}

void NodePeers::stop() {
  if (peers_ != nullptr) {
    peers_->stop();  // From then on nobody brings anything.
  }
  post_.close();
}

void NodePeers::meet(const peer::Identity& peer) {
  const bool knew_all = has_met_all();
  if (const auto kept = companions_.meet(peer.node, peer.disk); !kept) {
    log_.error("companions_not_kept", {{"what", kept.error().text}});
    std::_Exit(kExitDisk);
  }
  if (has_met_all() && !knew_all) {
    log_.info("cluster_formed", {{"nodes", std::to_string(plan_.members.size())}});
  }
}

}  // namespace godwit::app
