#include "broker/node/status/operations.h"

#include <string>

#include "base/os/version.h"
#include "broker/node/status/cpu_grant.h"

namespace godwit::node {

admin::Readiness NodeOperations::readiness() const {
  using admin::Readiness;
  if (const Phase phase = phase_.load(std::memory_order_acquire); phase != Phase::kReady) {
    return phase == Phase::kStarting ? Readiness::kStarting : Readiness::kStopping;
  }
  const Health health = health_();
  if (health.shards != Readiness::kReady) {
    return health.is_old_copy && health.shards == Readiness::kLeaders ? Readiness::kOldCopy
                                                                      : health.shards;
  }
  if (health.awaits_access) {
    return Readiness::kOutlines;
  }
  if (health.awaits_connectors) {
    return Readiness::kConnectors;
  }
  if (health.moves_clients) {
    return Readiness::kRebalancing;
  }
  // If no node accepts publishes, all nodes stay ready, so that subscribers can fetch the messages
  // that fill the disks.
  return health.lacks_space && health.others_have_space ? Readiness::kDiskSpace : Readiness::kReady;
}

admin::Version NodeOperations::version() const {
  return {.version = std::string(os::kVersion),
          .revision = std::string(os::kRevision),
          .build = std::string(os::kBuild)};
}

admin::CpuGrant NodeOperations::cpu_grant() const { return own_cpu_grant(); }

}  // namespace godwit::node
