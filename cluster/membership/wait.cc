#include "cluster/membership/wait.h"

#include <array>

namespace godwit::membership {

namespace {

struct ObstacleText {
  std::string_view name;
  std::string_view after_address;
};

constexpr std::array<ObstacleText, kObstacles> kObstacleTexts{{
    {"silent",
     " does not answer. Start it; if it runs, `peer_unreachable` in the log says why it is not "
     "reached."},
    {"refuses",
     " answers, but the streams to it are refused. `peer_unreachable` in the log says why, and "
     "what to do."},
    {"outdated",
     " runs an earlier version of Godwit, which does not know this change. Upgrade it."},
    {"empty",
     " has an empty directory too, so no majority has the data. Start each empty node with "
     "the volume that it had. If those are lost, follow \"Recover from a lost majority\" in "
     "docs/operations/backup.md."},
    {"incomplete",
     " lacks a replica too, so a shard has no majority. If that lasts, start one of these nodes "
     "with its directory as it was before the damage. Otherwise follow \"Recover from a lost "
     "majority\" in docs/operations/backup.md."},
    {"still_runs",
     " is the name of two processes: one has an empty directory, and the other is the running "
     "member. Stop one of them, or correct cluster.self and the DNS record."},
    {"replaced_disk",
     " has started with the disk of a node that was replaced or removed. Start it with the disk "
     "of the new node, or with a new, empty directory."},
    {"other_cluster",
     " has the disk of another cluster than one of the other nodes, with the same cluster.id. "
     "Delete nothing. Start the node that has the wrong volume with its own, or with a new, empty "
     "directory."},
    {"remains",
     " has the remains of a damaged store, so no new cluster is founded. Start the other nodes "
     "with the volumes that they had; to begin without the data, empty that directory."},
    {"behind",
     " has not caught up yet, so no majority is known to have everything. The change follows "
     "when it has."},
    {"full",
     " is not admitted, because a cluster has at most five nodes while each has a copy of "
     "everything. Upgrade all nodes and run `godwit cluster copies 3`, or make room with "
     "`godwit cluster remove`; a node that is down counts until it is removed."},
    {"lacks_space", " has a disk that is nearly full, so it gets nothing new. Make room there."},
    {"unreached",
     " and a new node do not reach each other. `peer_unreachable` in their logs says why."},
    {"has_data",
     " has the data of a node that ran alone, and another node has data too. Two stores cannot be "
     "merged. Delete nothing; start one of the two with a new, empty directory."},
    {"only_vote",
     " has lost the only replica that votes. Start it with the directory that it had. If that is "
     "lost, follow \"Recover from a lost majority\" in docs/operations/backup.md."},
    {"edges_full",
     " is not admitted, because a cluster has at most 32 edge nodes. Stop it or another one; an "
     "edge node that was killed counts for a minute."},
    {"low_level",
     " is an edge node, which needs feature level 3. Upgrade all storage nodes, and then run "
     "`godwit cluster raise-level`."},
    {"storage_address",
     " is the address of a storage node, but an edge node runs there. Correct its cluster.role or "
     "its cluster.self."},
    {"ring_full",
     " is not admitted, because a cluster has at most 32 storage nodes. Stop it, or make room with "
     "`godwit cluster remove`; a node that is down counts until it is removed."},
    {"founding_forbidden",
     " has cluster.may_found = false, and all nodes of cluster.members are empty. Start them with "
     "the volumes that they had, or restore a backup. To begin without any data, set "
     "cluster.may_found = true."},
    {"older_cluster",
     " belongs to an older cluster with the same cluster.id. This one was founded from empty "
     "directories, and serves no client meanwhile. Delete nothing. Start the nodes of "
     "cluster.members with the volumes that they had. If the new cluster is the right one, stop "
     "that node, or set cluster.may_found = false on all nodes of the new one."},
}};

}  // namespace

std::optional<Obstacle> obstacle_of(Contact contact) {
  switch (contact) {
    case Contact::kSilent:
      return Obstacle::kSilent;
    case Contact::kRefuses:
      return Obstacle::kRefuses;
    case Contact::kOutdated:
      return Obstacle::kOutdated;
    case Contact::kReports:
      break;
  }
  return std::nullopt;
}

std::string_view name_of(Obstacle obstacle) {
  return kObstacleTexts.at(static_cast<std::size_t>(obstacle)).name;
}

std::string describe(Obstacle obstacle, std::string_view address) {
  return std::string(address).append(
      kObstacleTexts.at(static_cast<std::size_t>(obstacle)).after_address);
}

}  // namespace godwit::membership
