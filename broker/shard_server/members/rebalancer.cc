#include "broker/shard_server/members/rebalancer.h"

#include <algorithm>
#include <utility>

namespace godwit::shard_server {
namespace {

using records::NodeStatus;

// All nodes have the order before the first client moves. Otherwise one could be moved twice.
constexpr Duration kOrderTravels = std::chrono::seconds(3);
constexpr Duration kOrderLasts = std::chrono::seconds(5);
constexpr std::uint32_t kVainRoundsMax = 2;
// After a pause of this thread, no more than the clients of this time move at once.
constexpr Duration kBurstMax = std::chrono::seconds(1);

// Returns how many clients each node has too many, or too few. The fullest keep the remainder.
std::map<NodeId, std::int64_t> excesses_of(std::span<const NodeStatus> serving,
                                           std::uint64_t total) {
  std::vector<std::pair<std::uint64_t, NodeId>> by_clients;
  for (const NodeStatus& status : serving) {
    by_clients.emplace_back(status.clients, status.node);
  }
  std::ranges::sort(by_clients, std::greater());
  std::map<NodeId, std::int64_t> excesses;
  for (const auto& [clients, node] : by_clients) {
    const std::uint64_t share =
        total / serving.size() + (excesses.size() < total % serving.size() ? 1 : 0);
    excesses[node] = static_cast<std::int64_t>(clients - share);
  }
  return excesses;
}

}  // namespace

bool is_balanced(std::uint64_t lowest, std::uint64_t highest) {
  return highest - lowest <= std::max<std::uint64_t>(1, lowest / 10);
}

void Rebalancer::order(const records::RebalanceOrder& order, Instant now) {
  given_ = order;
  given_until_ = now + kOrderLasts;
  begin(order, now);
}

void Rebalancer::begin(const records::RebalanceOrder& order, Instant now) {
  if (order.rate == 0) {
    run_.reset();
  } else if (run_) {
    run_->order.rate = order.rate;  // The clients that were moved stay where they are.
  } else {
    run_ = Run{order, now + kOrderTravels, now + kOrderTravels + 2 * kSettling};
  }
}

std::optional<Rebalancer::Move> Rebalancer::look(std::span<const NodeStatus> serving, NodeId self,
                                                 Instant now) {
  given_ = now < given_until_ ? given_ : records::RebalanceOrder();
  std::map<NodeId, std::uint64_t> heard;
  for (const NodeStatus& status : serving) {
    const records::RebalanceOrder& order = status.rebalancing.order;
    if (status.node != self && order.id != 0 &&
        (heard[status.node] = order.id) != heard_[status.node]) {
      begin(order, now);
    }
  }
  heard_ = std::move(heard);
  if (!run_) {
    return std::nullopt;
  }
  const auto moves = [](const NodeStatus& status) { return status.rebalancing.moves_clients; };
  if (status().moves_clients || std::ranges::any_of(serving, moves)) {
    run_->ends = std::max(run_->ends, now + 2 * kSettling);
  }
  std::erase_if(run_->shares, [&](const Share& share) {
    return std::ranges::count(serving, share.node, &NodeStatus::node) == 0;
  });
  if (now >= run_->ends || std::ranges::count(serving, self, &NodeStatus::node) == 0) {
    run_.reset();
  } else if (run_->shares.empty() && now >= run_->next_round) {
    plan_round(serving, self, now);
  }
  return run_ && !run_->shares.empty() ? next_move(now) : std::nullopt;
}

void Rebalancer::plan_round(std::span<const NodeStatus> serving, NodeId self, Instant now) {
  const auto [lowest, highest] = std::ranges::minmax_element(serving, {}, &NodeStatus::clients);
  if (is_balanced(lowest->clients, highest->clients)) {
    run_.reset();
    return;
  }
  std::uint64_t total = 0;
  for (const NodeStatus& status : serving) {
    total += status.clients;
  }
  run_->clients = std::max(run_->clients, total);
  const std::map<NodeId, std::int64_t> excesses = excesses_of(serving, run_->clients);
  const auto excess = static_cast<std::uint64_t>(std::max<std::int64_t>(0, excesses.at(self)));
  const std::uint64_t before = std::exchange(run_->excess, excess);
  if (before > 0) {
    run_->vain_rounds = 10 * excess > 9 * before ? run_->vain_rounds + 1 : 0;
  }
  run_->next_round = now + std::chrono::seconds(1);
  if (excess == 0 || run_->vain_rounds >= kVainRoundsMax) {
    run_->excess = 0;
    return;
  }
  // Each node gets a part of the excess that is as large as its part of all that is lacking.
  std::uint64_t lacking = 0;
  for (const auto& [node, its] : excesses) {
    lacking += static_cast<std::uint64_t>(std::max<std::int64_t>(0, -its));
  }
  std::uint64_t left = excess;
  for (const NodeStatus& status : serving) {
    if (const std::int64_t its = excesses.at(status.node); its < 0) {
      const auto lacks = static_cast<std::uint64_t>(-its);
      const std::uint64_t part = (left * lacks + lacking / 2) / lacking;
      run_->shares.push_back({status.node, status.rebalancing.client_address, part});
      left -= part;
      lacking -= lacks;
    }
  }
  run_->paid_until = before == 0 ? now + kProbing : now;
}

std::optional<Rebalancer::Move> Rebalancer::next_move(Instant now) {
  if (now < run_->paid_until) {
    return std::nullopt;
  }
  const Duration each = Duration(std::chrono::seconds(1)) / run_->order.rate;
  run_->paid_until = std::max(run_->paid_until, now - std::max(kBurstMax, each));
  Share& share = *std::ranges::max_element(run_->shares, {}, &Share::left);
  const auto allowed = static_cast<std::uint64_t>((now - run_->paid_until) / each);
  Move move{static_cast<std::uint32_t>(std::min(allowed, share.left)), share.client_address};
  share.left -= move.count;
  run_->paid_until += each * move.count;
  if (std::ranges::all_of(run_->shares, [](const Share& one) { return one.left == 0; })) {
    run_->shares.clear();
    run_->next_round = now + kSettling;
  }
  return move.count > 0 ? std::optional(std::move(move)) : std::nullopt;
}

records::Rebalancing Rebalancer::status() const {
  return {.order = given_, .moves_clients = run_ && run_->excess > 0};
}

}  // namespace godwit::shard_server
