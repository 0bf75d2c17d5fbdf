#include "broker/shard_server/peers/raft_sender.h"

#include <algorithm>
#include <iterator>

#include "base/check.h"
#include "broker/records/commands/command_codec.h"
#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/peers/incoming_snapshots.h"
#include "cluster/membership/state.h"

namespace godwit::shard_server {

void RaftSender::met(NodeId node, bool knows_verdicts) {
  if (knows_verdicts) {
    ignoring_verdicts_.erase(node);
  } else {
    ignoring_verdicts_.insert(node);
  }
}

void RaftSender::keep_only(std::span<const NodeId> nodes) {
  std::erase_if(ignoring_verdicts_,
                [&](NodeId node) { return std::ranges::count(nodes, node) == 0; });
}

bool RaftSender::may_send(NodeId to, raft::GroupId group,
                          std::span<const raft::Entry> entries) const {
  if (!ignoring_verdicts_.contains(to) || group == membership::kMetaGroup ||
      planted(Mutant::kSendsVerdictsToAll)) {
    return true;
  }
  return std::ranges::none_of(entries, [](const raft::Entry& entry) {
    if (entry.kind != raft::EntryKind::kCommand) {
      return false;
    }
    const auto decoded = records::decode_entry(entry.bytes());
    return decoded && records::has_verdict(*decoded);
  });
}

void RaftSender::send(NodeId to, replica::Frame frame) {
  std::vector<raft::Message>& messages = output_.frames[to].messages;
  if (messages.empty()) {
    messages = std::move(frame.messages);
    return;
  }
  messages.insert(messages.end(), std::make_move_iterator(frame.messages.begin()),
                  std::make_move_iterator(frame.messages.end()));
}

Result<std::optional<raft::InstallSnapshot>, storage::StorageError> RaftSender::open_snapshot(
    const storage::Store& store, raft::GroupId group) {
  auto stored = replica::open_state(store, group);
  if (!stored) {
    return fail(std::move(stored.error()));
  }
  opened_ = *std::move(stored);
  return opened_ ? std::optional(raft::InstallSnapshot{.meta = opened_->state.applied})
                 : std::nullopt;
}

void RaftSender::send_snapshot(NodeId to, raft::Message message) {
  const replica::SnapshotId id(random_.next_u64());
  const auto last = std::get<raft::InstallSnapshot>(message.body).meta.last;
  CHECK(opened_);
  sending_[{message.group, message.to}] = id;
  output_.snapshots.push_back(
      {id, to, message.group, message.to, last,
       std::make_unique<replica::SnapshotSource>(id, message, *std::exchange(opened_, {}),
                                                 &prefix_of, chunk_bytes_)});
  output_.snapshots.back().chunks->count_fetched(&payload_bytes_of);
}

bool RaftSender::end_snapshot(replica::SnapshotId id, raft::GroupId group, raft::ReplicaId to) {
  const auto newest = sending_.find({group, to});
  if (newest == sending_.end() || newest->second != id) {
    return false;
  }
  sending_.erase(newest);
  return true;
}

}  // namespace godwit::shard_server
