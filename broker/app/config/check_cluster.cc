#include "broker/app/config/check_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/app/config/address.h"
#include "broker/app/config/cluster_plan.h"
#include "cluster/peer/wire/hello.h"

namespace godwit::app {
namespace {

constexpr std::size_t kNodes = 3;

class ClusterChecker {
 public:
  ClusterChecker(const Config& config, const Origins& origins, Problems& problems)
      : config_(config),
        members_(members_of(config.cluster)),
        origins_(origins),
        problems_(problems) {}

  void check() {
    check_members();
    const ClusterConfig& cluster = config_.cluster;
    if (std::ranges::find(members_, cluster.self) == members_.end()) {
      report("self", "must be one of cluster.members, the one that this node is");
    }
    if (!storage::rocks::id_from_text(cluster.id)) {
      report("id",
             "must have 32 hexadecimal digits, the same on all nodes; `openssl rand -hex 16` draws "
             "some");
    }
    if (!config_.storage.enabled) {
      problems_.push_back(Error{fmt::format(
          "{}: a cluster keeps everything on disks; leave it out, or leave out cluster.members",
          origins_.place("storage.enabled"))});
    }
    check_certificates();
  }

 private:
  void report(std::string_view key, std::string_view text) {
    problems_.push_back(
        Error{fmt::format("{}: {}", origins_.place(fmt::format("cluster.{}", key)), text)});
  }

  void check_members() {
    const bool is_well = std::ranges::all_of(
        members_, [](const std::string& member) { return !peer::host_of(member).empty(); });
    const std::set<std::string> different(members_.begin(), members_.end());
    if (!is_well || different.size() != kNodes || members_.size() != kNodes) {
      report("members", "must name three nodes, each as NAME:PORT, parted by blanks");
    }
  }

  void check_certificates() {
    const ClusterConfig& cluster = config_.cluster;
    const std::size_t named = (cluster.ca_file.empty() ? 0U : 1U) +
                              (cluster.certificate_file.empty() ? 0U : 1U) +
                              (cluster.key_file.empty() ? 0U : 1U);
    if (named == 3) {
      return;
    }
    const auto addresses = parse_bind(cluster.bind);
    const bool is_local = std::ranges::all_of(members_, peer::is_loopback) && addresses &&
                          std::ranges::all_of(*addresses, &BindAddress::loopback);
    if (named > 0 || !is_local) {
      report("certificate_file",
             "nodes on a network know each other by certificates: name cluster.ca_file, "
             "cluster.certificate_file and cluster.key_file. Only nodes of one machine do without, "
             "on loopback addresses");
    }
  }

  const Config& config_;
  const std::vector<std::string> members_;
  const Origins& origins_;
  Problems& problems_;
};

}  // namespace

void check_cluster(const Config& config, const Origins& origins, Problems& problems) {
  if (!config.cluster.members.empty()) {
    ClusterChecker(config, origins, problems).check();
  }
}

}  // namespace godwit::app
