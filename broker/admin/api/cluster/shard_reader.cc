#include "broker/admin/api/cluster/shard_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace godwit::admin {

std::uint32_t ShardReader::parts_with_state() const {
  const HostShape& shape = call_.host().shape();
  return shape.is_clustered ? shape.shard_count : call_.visits().part_count();
}

Outcome<void> ShardReader::ask_holders(std::uint32_t part, const Attempt& attempt) {
  const ShardId shard(static_cast<std::uint16_t>(part));
  const auto unreadable = [&](const std::vector<Missing>& why) {
    return problem(kUnavailable,
                   fmt::format("Shard {} cannot be read now.{}", part, sentences_about(why)));
  };
  std::uint64_t& applied = applied_[shard];
  for (const Instant until = call_.host().now() + kAnswerTime; has_caught_up_ && applied == 0;) {
    applied = call_.visits().applied(shard).value_or(0U);
    if (applied == 0 && !call_.visits().pause(until)) {
      return unreadable({{call_.own_name(), "It does not know how far the log goes. Try again."}});
    }
  }
  std::vector<std::string> holders = call_.host().holders_of(shard);
  const std::string preferred = std::exchange(preferred_, {});
  std::ranges::stable_sort(holders, {}, [&](const std::string& node) {
    return std::pair(failed_.contains(node), node != preferred);
  });
  std::vector<Missing> missing;
  for (const std::string& node : holders) {
    const Instant asked = call_.host().now();
    std::string reason =
        silent_.contains(node) ? "It does not answer in time." : attempt(node, applied);
    if (reason.empty()) {
      source_ = node;
      return {};
    }
    failed_.insert(node);
    if (call_.host().now() >= asked + kAnswerTime) {
      silent_.insert(node);
    }
    missing.push_back({node, std::move(reason)});
  }
  return unreadable(missing);
}

}  // namespace godwit::admin
