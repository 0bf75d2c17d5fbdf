#include "broker/shard/state/retained/retained_reads.h"

#include <utility>
#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::QueueSequence;

void RetainedReads::begin(std::string_view filter, QueueSequence since, Positions read) {
  reads_.try_emplace(std::string(filter), Read{since, {}}).first->second.read = std::move(read);
}

void RetainedReads::end(std::string_view filter) {
  const auto found = reads_.find(filter);
  if (found == reads_.end()) {
    return;
  }
  reads_.erase(found);
  if (reads_.empty()) {
    live_topics_.clear();
  }
}

QueueSequence RetainedReads::since(std::string_view filter) const {
  const auto found = reads_.find(filter);
  return found == reads_.end() ? QueueSequence() : found->second.since;
}

RetainedReads::Positions RetainedReads::read(std::string_view filter) const {
  const auto found = reads_.find(filter);
  return found == reads_.end() ? Positions() : found->second.read;
}

void RetainedReads::saw(const records::LiveTopic& live) {
  if (live_topics_.size() < kLiveTopicsMax || live_topics_.contains(live.hash)) {
    live_topics_[live.hash] = live;
  }
}

bool RetainedReads::is_outdated(std::string_view filter, std::uint64_t topic_hash,
                                std::uint64_t version) const {
  const auto live = live_topics_.find(topic_hash);
  return live != live_topics_.end() && live->second.sequence >= since(filter) &&
         (records::hides(live->second.version, version) || planted(Mutant::kOlderLiveHides));
}

}  // namespace godwit::shard
