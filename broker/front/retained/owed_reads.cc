// A read leaves out the shards that are down, and gets a further pass when one of them serves.
#include <algorithm>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/front/retained/retained.h"

namespace godwit::front {

bool Retained::Read::plan_pass(const ShardLink& link) {
  const std::vector<ShardId> before = std::exchange(owed, records::down_in(versions));
  if (const auto parsed = mqtt::TopicFilter::from_checked(filter); !parsed.has_wildcard()) {
    if (!owed.empty()) {
      owed = {link.shard_of(tenant, parsed.pattern())};
    }
    return owed.empty();
  }
  is_partial = !before.empty() || !owed.empty();
  if (before.empty()) {
    return true;
  }
  const auto is_done = [&](ShardId shard) { return !std::ranges::binary_search(before, shard); };
  std::erase_if(owed, is_done);
  for (std::uint16_t shard = 0; shard < link.shard_count(); ++shard) {
    if (is_done(ShardId(shard))) {
      versions.at(shard) = records::ReadBegins::kDown;
    }
  }
  return owed != before;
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
