// These routes show what lost shards block, and let publishes go on without them (P-31).
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <numeric>

#include "base/encoding/split.h"
#include "broker/admin/api/cluster/shard_reader.h"

namespace godwit::admin {

struct Blocking {
  std::vector<std::uint16_t> shards;  // These are lost, and not excluded.
  std::uint64_t subscriptions = 0;
  std::vector<BlockingFilter> filters;
  std::vector<Missing> missing;
};
GODWIT_FIELDS(Blocking, shards, subscriptions, filters, missing);

namespace {

using ShardNumbers = std::vector<std::uint16_t>;

// `godwit cluster status` waits for the search, so no further shard is read after this time.
constexpr Duration kBlockersTime = std::chrono::seconds(1);

Outcome<Blocking> show_blocking(const Call& call) {
  const auto known = call.visits().exclude({});
  if (!known) {
    return fail(known.error());
  }
  Blocking blocking;
  std::ranges::set_difference(known->lost, known->excluded, std::back_inserter(blocking.shards));
  ShardNumbers order(blocking.shards.empty() ? 0U : call.host().shape().shard_count);
  std::iota(order.begin(), order.end(), std::uint16_t{0});
  std::stable_partition(order.begin(), order.end(),
                        [&](auto one) { return std::ranges::binary_search(blocking.shards, one); });
  ShardReader reader(call, false);
  Blockers all;
  const Instant until = call.host().now() + kBlockersTime;
  for (const std::uint16_t number : order) {
    if (call.host().now() >= until) {
      blocking.missing.push_back({call.own_name(), "Not all shards were read in time."});
      break;
    }
    const auto some = reader.ask(number, BlockersQuestion{blocking.shards});
    if (!some) {
      blocking.missing.push_back({call.own_name(), some.error().detail});
      continue;
    }
    blocking.subscriptions += some->subscriptions;
    for (const BlockingFilter& one : some->filters) {
      all.list(one);
    }
  }
  blocking.filters = std::move(all.filters);
  return blocking;
}

// The result is sorted.
Outcome<ShardNumbers> shards_to_exclude(const std::string& named, const ShardNumbers& lost) {
  if (lost.empty()) {
    return problem(kRefused,
                   "Nothing is changed. No shard is lost: this node and two other storage nodes "
                   "have to find that it is down.");
  }
  if (named == "all") {
    return lost;
  }
  const std::vector<std::string_view> words = split(named, ',');
  ShardNumbers chosen;
  std::ranges::copy_if(lost, std::back_inserter(chosen), [&](std::uint16_t one) {
    return std::ranges::count(words, std::string_view(std::to_string(one))) > 0;
  });
  if (chosen.empty() || chosen.size() != words.size()) {
    return problem(kRefused,
                   fmt::format("Nothing is changed. Name only lost shards, each once: {}.",
                               fmt::join(lost, ",")));
  }
  return chosen;
}

// Returns why the node has not confirmed it, or nothing. Its leases may end a moment later.
std::vector<Missing> exclude_at(const Call& call, const std::string& node,
                                const ShardNumbers& shards, Instant until) {
  while (call.visits().pause(until)) {
    const auto said = call.ask(ExcludeQuestion{shards}, node);
    if (said.replies.empty() ||
        std::ranges::includes(said.replies.front().second.excluded, shards)) {
      return said.missing;
    }
  }
  return {Missing{node, "It has not found these shards lost in time."}};
}

Outcome<Done> exclude_shards(const Call& call) {
  const std::string named = call.text("shards");
  if (named != "all" && named.find_first_not_of("0123456789,") != std::string::npos) {
    return problem(kInvalid, "`shards` must be `all`, or numbers with commas between them.");
  }
  if (!call.flag("accept_loss")) {
    return problem(
        kRefused,
        "Nothing is changed. The sessions and groups of an excluded shard miss acknowledged "
        "messages for good. Set `accept_loss` (--accept-loss) if that is meant.");
  }
  ClusterFacts page;
  auto checked = call.require(membership::Feature::kLostShards);
  if (checked) {
    checked = call.visits().service([&] { page = call.host().operations().cluster(); });
  }
  const auto known = checked ? call.visits().exclude({}) : fail(checked.error());
  const auto shards = known ? shards_to_exclude(named, known->lost) : fail(known.error());
  if (!shards) {
    return fail(shards.error());
  }
  const Instant until = call.host().now() + kChangeTime;
  std::vector<Missing> missing = exclude_at(call, call.own_name(), *shards, until);
  page.nodes.append_range(page.edge_nodes);
  for (const MemberFacts& node : page.nodes) {
    const bool is_down =
        node.state == "down" || (node.state == "being removed" && node.reaches.empty());
    if (node.id && !is_down && node.address != call.own_name()) {
      std::ranges::copy(exclude_at(call, node.address, *shards, until),
                        std::back_inserter(missing));
    }
  }
  if (!missing.empty()) {
    return problem(
        kUnconfirmed,
        "The exclusion has begun, but not all running nodes confirm it. Repeat the request." +
            sentences_about(missing));
  }
  return Done{fmt::format("Publishes leave out these shards until they serve again: {}.",
                          fmt::join(*shards, ", "))};
}

}  // namespace

std::vector<Route> outage_routes() {
  using enum Parameter::Type;
  return {
      {.method = "GET",
       .path = "cluster/blocking",
       .summary = "Show the filters for which publishes are refused, because their shard is lost",
       .handler = &kHandler<show_blocking>,
       .needs_storage = true},
      {.method = "POST",
       .path = "cluster/exclude",
       .role = Role::kAll,
       .summary = "Let publishes leave out the sessions and groups of lost shards",
       .parameters = {{"shards", kText, "Their numbers with commas between them, or `all`", true},
                      {"accept_loss", kFlag, "Agree that these miss acknowledged messages"}},
       .handler = &kHandler<exclude_shards>,
       .needs_storage = true},
  };
}

}  // namespace godwit::admin
