#include "broker/node/admin/administration.h"

#include <utility>

namespace godwit::node {

Administration::Administration(const NodeHost::Needs& needs, const access::Sha256& sha256,
                               MetricSheet& metrics)
    : peers_(needs.shards.peers()),
      host_(needs),
      api_({agent_, sha256, metrics, Log(needs.log.of(LogRoom::kAdmin)),
            Log(needs.log.of(LogRoom::kAudit))}) {}

void Administration::start(std::span<const MetricSheet* const> sheets, BackupExchange* backups) {
  host_.read_metrics_from(sheets);
  if (peers_ != nullptr) {
    peers_->calls().set_handler(
        [this, backups](std::string question, const admin::Host::Reply& reply) {
          if (backups != nullptr && shard_server::is_backup_question(question)) {
            backups->take(std::move(question), reply);
          } else {
            agent_.take(std::move(question), reply);
          }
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
