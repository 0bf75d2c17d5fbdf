#include "cluster/replica/disk/commit_queue.h"

#include <utility>

namespace godwit::replica {

void CommitQueue::write(WriteNumber number, std::vector<GroupWrite> writes) {
  // A CommitWork holds at most one write, because each write is confirmed by its number.
  if (gathered_.empty() || !gathered_.back().writes.empty()) {
    gathered_.emplace_back();
  }
  gathered_.back().number = number;
  gathered_.back().writes = std::move(writes);
}

void CommitQueue::fetch(raft::GroupId group, const raft::Fetch& fetch) {
  auto fetched = read_entries(store_, group, fetch);
  if (!fetched && fetched.error().kind == storage::ErrorKind::kDamaged) {
    fetched = raft::Fetched{.to = fetch.to};  // The entry is applied, so a snapshot replaces it.
  }
  fetched_.push_back({group, std::move(fetched)});
}

void CommitQueue::compact(raft::GroupId group, raft::LogIndex last) {
  newest().compactions.push_back({group, last});
}

void CommitQueue::mark(raft::GroupId group, raft::LogPosition durable) {
  newest().marks.push_back({group, durable});
}

void CommitQueue::save(StateWrite state) { newest().states.push_back(std::move(state)); }

void CommitQueue::stage(StagedRows rows) { newest().staged.push_back(std::move(rows)); }

std::vector<CommitWork> CommitQueue::take() { return std::exchange(gathered_, {}); }

CommitWork& CommitQueue::newest() {
  return gathered_.empty() ? gathered_.emplace_back() : gathered_.back();
}

std::vector<CommitQueue::Answer> CommitQueue::take_fetched() { return std::exchange(fetched_, {}); }

}  // namespace godwit::replica
