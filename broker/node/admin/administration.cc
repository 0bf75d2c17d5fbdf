#include "broker/node/admin/administration.h"

#include <utility>

namespace godwit::node {

Administration::Administration(const NodeHost::Needs& needs, const access::Sha256& sha256,
                               MetricSheet& metrics)
    : peers_(needs.shards.peers()),
      host_(needs),
      api_({agent_, sha256, metrics, Log(needs.log.of(LogRoom::kAdmin)),
            Log(needs.log.of(LogRoom::kAudit))}) {}

void Administration::start(std::span<const MetricSheet* const> sheets) {
  host_.read_metrics_from(sheets);
  if (peers_ != nullptr) {
    peers_->calls().set_handler([this](std::string question, const admin::Host::Reply& reply) {
      agent_.take(std::move(question), reply);
    });
  }
}

void Administration::stop() {
  if (peers_ != nullptr) {
    peers_->calls().set_handler({});
  }
  agent_.stop();
  api_.stop();
}

}  // namespace godwit::node
