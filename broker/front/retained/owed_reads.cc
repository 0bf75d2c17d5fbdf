#include "broker/front/retained/owed_reads.h"

#include <algorithm>

#include "base/telemetry/rare_branch.h"
#include "broker/front/retained/retained.h"

namespace godwit::front {

bool Retained::plan_pass(Read& read) const {
  const std::vector<ShardId> before = std::exchange(read.owed, records::down_in(read.versions));
  if (const auto filter = mqtt::TopicFilter::from_checked(read.filter); !filter.has_wildcard()) {
    if (!read.owed.empty()) {
      read.owed = {link_->shard_of(read.tenant, filter.pattern())};
    }
    return read.owed.empty();
  }
  read.is_partial = !before.empty() || !read.owed.empty();
  if (before.empty()) {
    return true;
  }
  const auto is_done = [&](ShardId shard) { return !std::ranges::binary_search(before, shard); };
  std::erase_if(read.owed, is_done);
  for (std::uint16_t shard = 0; shard < link_->shard_count(); ++shard) {
    if (is_done(ShardId(shard))) {
      read.versions.at(shard) = records::ReadBegins::kDown;
    }
  }
  return read.owed != before;
}

void Retained::put_off(std::uint64_t number, Read& read, SessionSlot& slot) {
  rare_branch<"a read is put off for a lost shard">();
  read.begun = false;
  read.home = 0;
  for (const ShardId shard : read.owed) {
    put_off_.emplace(shard, number);
  }
  leave_line(number, slot);
}

void Retained::stop_awaiting(std::uint64_t number, const Read& read) {
  for (const ShardId shard : read.owed) {
    put_off_.erase({shard, number});
  }
}

void Retained::shard_serves(ShardId shard) {
  for (auto next = put_off_.lower_bound({shard, 0});
       next != put_off_.end() && next->first == shard;) {
    const std::uint64_t number = next->second;
    const Read& read = reads_.at(number);
    stop_awaiting(number, read);
    sessions_->at(read.subscriber).retained_reads->numbers.insert(number);
    begin(number, read.behind);
    next = put_off_.lower_bound({shard, number});
  }
}

}  // namespace godwit::front
