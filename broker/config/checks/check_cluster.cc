#include "broker/config/checks/check_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/address.h"
#include "broker/config/cluster_plan.h"
#include "broker/config/listener_kind.h"
#include "broker/records/peers/node_status.h"
#include "cluster/membership/report.h"
#include "cluster/peer/wire/hello.h"

namespace godwit::config {
namespace {

bool is_visible_text(std::string_view text, std::size_t bytes_max) {
  return text.size() <= bytes_max &&
         std::ranges::all_of(text, [](char letter) { return letter > ' ' && letter <= '~'; });
}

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
    if (peer::host_of(cluster.self).empty() ||
        !is_visible_text(cluster.self, peer::kAddressBytesMax)) {
      report("self", cluster.is_edge()
                         ? "must be the NAME:PORT at which the other nodes reach this edge node"
                         : "must be the NAME:PORT of this node: one of cluster.members, or that of "
                           "a further node");
    }
    if (!is_visible_text(cluster.zone, membership::kZoneBytesMax)) {
      report("zone", fmt::format("must have at most {} visible ASCII characters",
                                 membership::kZoneBytesMax));
    }
    if (!is_visible_text(cluster.client_address, records::kClientAddressBytesMax)) {
      report("client_address", "must be one NAME:PORT");
    }
    if (!storage::rocks::id_from_text(cluster.id)) {
      report("id",
             "must have 32 hexadecimal digits, the same on all nodes; `openssl rand -hex 16` draws "
             "some");
    }
    if (cluster.is_edge()) {
      check_edge();
    } else if (!config_.storage.enabled) {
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
    if (!is_well || different.size() != membership::kSeeds ||
        members_.size() != membership::kSeeds) {
      report("members",
             "must name three nodes, each as NAME:PORT, parted by blanks. Each further "
             "node has the same list, and its own name in cluster.self");
    }
  }

  void check_edge() {
    if (std::ranges::count(members_, config_.cluster.self) > 0) {
      report("self",
             "is one of cluster.members, which are storage nodes. An edge node needs its own "
             "NAME:PORT, and is not in that list");
    }
    for (const ListenerKind& kind : kListenerKinds) {
      const std::vector<ListenerConfig>& listeners = config_.listeners.*kind.list;
      for (std::size_t index = 0; index < listeners.size(); ++index) {
        if (listeners[index].durability == Durability::kMemory) {
          problems_.push_back(Error{fmt::format(
              "{}: an edge node may vanish at any time, so it acknowledges only what is on the "
              "disks of storage nodes; leave it out, or use this listener on a storage node",
              origins_.place(fmt::format("{}.durability", kind.section), index))});
        }
      }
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
    const bool is_local =
        std::ranges::all_of(members_, peer::is_loopback) &&
        (peer::host_of(cluster.self).empty() || peer::is_loopback(cluster.self)) && addresses &&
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
  } else if (config.cluster.is_edge()) {
    problems.push_back(
        Error{fmt::format("{}: an edge node needs a cluster. Set cluster.members and cluster.id as "
                          "on the storage nodes, and cluster.self to its own NAME:PORT",
                          origins.place("cluster.role"))});
  }
}

}  // namespace godwit::config
