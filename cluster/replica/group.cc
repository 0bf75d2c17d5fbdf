#include "cluster/replica/group.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "cluster/replica/mutant.h"

namespace godwit::replica {
namespace {

constexpr std::size_t kAddressesMax = 32;

}  // namespace

Group::Group(const raft::Setup& setup, Instant now)
    : raft(setup, now),
      id(setup.identity.group),
      replica(setup.identity.replica),
      compacted(raft::previous(setup.recovered.log_first)),
      applied_(setup.recovered.applied.last.index),
      configuration_(setup.recovered.applied.configuration) {
  log_size.begin(setup.recovered.log_first, applied_, setup.recovered.old_log_bytes);
}

void Group::apply(EntryReceiver& machine, const std::vector<raft::Entry>& committed) {
  for (const raft::Entry& entry : committed) {
    CHECK(entry.index == next(applied_));
    if (entry.kind == raft::EntryKind::kConfiguration && !planted(Mutant::kAppliesUnconfigured)) {
      auto configuration = raft::Configuration::decode(entry.bytes());
      CHECK(configuration.has_value());
      configuration_ = *std::move(configuration);
    }
    machine.apply(id, entry, configuration_);
    applied_ = entry.index;
    log_size.add(entry.index, entry.size_bytes());
  }
}

std::optional<raft::ReadToken> Group::take_read() {
  if (reads_.empty() ||
      (reads_.front().index > applied_ && !planted(Mutant::kReadsBeforeApplied))) {
    return std::nullopt;
  }
  const raft::ReadToken token = reads_.front().token;
  reads_.pop_front();
  return token;
}

Group::Waiting Group::take_written(raft::PersistNumber number) {
  CHECK(!waiting_.empty() && waiting_.front().number == number);
  Waiting waiting = std::move(waiting_.front());
  waiting_.pop_front();
  return waiting;
}

void Group::installed(const raft::SnapshotMeta& meta) {
  CHECK(meta.last.index > applied_ || planted(raft::Mutant::kSnapshotGoesBack));
  applied_ = meta.last.index;
  configuration_ = meta.configuration;
  compacted = meta.last.index;
  log_size.remove(compacted);
}

void Group::hold_log(raft::ReplicaId follower, raft::LogIndex last) {
  release_log(follower);
  held_.push_back({follower, last});
}

void Group::release_log(raft::ReplicaId follower) {
  std::erase_if(held_, [&](const Held& held) { return held.follower == follower; });
}

raft::LogIndex Group::compactable(raft::LogIndex wanted, std::uint64_t held_max) {
  raft::LogIndex last = wanted;
  for (const Held& held : std::exchange(held_, {})) {
    const raft::Progress* peer = peer_of(held.follower);
    if (peer == nullptr) {
      continue;  // This replica is no longer the leader, or the follower has left.
    }
    const raft::LogIndex has = std::max(held.last, peer->match());
    const bool has_caught_up = peer->match() >= std::max(held.last, wanted);
    if (!has_caught_up && wanted.value() <= has.value() + held_max) {
      held_.push_back(held);
      // An AppendRequest names the entry before its first, so that entry stays too.
      last = std::min(last, raft::previous(has));
    }
  }
  return last;
}

const raft::Progress* Group::peer_of(raft::ReplicaId follower) const {
  if (raft.leader() == nullptr) {
    return nullptr;
  }
  const std::vector<raft::Progress>& peers = raft.leader()->peers();
  const auto found = std::find_if(peers.begin(), peers.end(), [&](const raft::Progress& peer) {
    return peer.replica() == follower;
  });
  return found == peers.end() ? nullptr : &*found;
}

void Group::note_address(raft::ReplicaId replica_there, NodeId node) {
  const auto known =
      std::find_if(addresses_.begin(), addresses_.end(),
                   [&](const Address& address) { return address.replica == replica_there; });
  if (known != addresses_.end()) {
    known->node = node;
    return;
  }
  if (addresses_.size() >= kAddressesMax) {
    addresses_.erase(addresses_.begin());
  }
  addresses_.push_back({replica_there, node});
}

std::optional<NodeId> Group::address_of(raft::ReplicaId replica_there) const {
  if (const auto node = raft.configuration().node_of(replica_there)) {
    return node;
  }
  for (const Address& address : addresses_) {
    if (address.replica == replica_there) {
      return address.node;
    }
  }
  return std::nullopt;
}

}  // namespace godwit::replica
