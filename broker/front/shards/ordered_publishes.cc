#include "broker/front/shards/ordered_publishes.h"

#include <algorithm>
#include <utility>

#include "broker/front/common/mutant.h"
#include "broker/front/state/connect_packet.h"

namespace godwit::front {
namespace {

template <class Id>
void add_missing(std::vector<Id>& all, const std::vector<Id>& more) {
  for (const Id one : more) {
    if (std::ranges::find(all, one) == all.end()) {
      all.push_back(one);
    }
  }
}

}  // namespace

// `sends_pieces` stands for a cluster at feature level 3. A message without any lifetime is never
// kept, and would expire in the outbox.
bool is_ordered(const mqtt::Publish& publish, const ShardSettings& shards) {
  return publish.retain && publish.qos != mqtt::Qos::kAtMostOnce && shards.sends_pieces &&
         !shards.is_in_memory && publish.message_expiry_interval != 0U &&
         !is_broker_topic(publish.topic) && !planted(Mutant::kLiveBesideKept);
}

std::size_t OrderedPublishes::cost_of(const records::Destinations& to, std::size_t record_bytes) {
  constexpr std::size_t kRowBytes = 128;
  constexpr std::size_t kWaitBytes = 512;
  // An outbox holds only the reference of a larger payload.
  constexpr std::size_t kInlineBytesMax = std::size_t{32} << 10U;
  return kWaitBytes + (to.shards.size() + to.nodes.size()) *
                          (kRowBytes + std::min(record_bytes, kInlineBytesMax));
}

void OrderedPublishes::begin(std::uint64_t pending_ack, const records::Destinations& to,
                             std::size_t record_bytes) {
  const std::size_t bytes = cost_of(to, record_bytes);
  unstored_.emplace(pending_ack, Unstored{{to.shards, to.nodes, to.retained, {}}, bytes});
  bytes_ += bytes;
}

bool OrderedPublishes::follow(std::uint64_t pending_ack, Instant now,
                              const std::vector<ShardId>& further) {
  const auto found = unstored_.extract(pending_ack);
  if (found.empty()) {
    return false;
  }
  Unstored& one = found.mapped();
  add_missing(one.to.shards, further);
  if (one.to.shards.empty() && one.to.nodes.empty()) {
    bytes_ -= one.bytes;
    return false;
  }
  // The publishes of one lane batch share a request.
  std::vector<records::Request>& requests = link_->mail().requests;
  const auto last = waits_.find(last_);
  if (last == waits_.end() || last->second.pending_acks.empty() || requests.empty() ||
      requests.back().shard != one.to.retained ||
      requests.back().token != token_of({ShardWaiter::Kind::kArrival, last_})) {
    ask(*one.to.retained, {}, {.since = now});
  }
  auto& await = std::get<records::AwaitArrival>(requests.back().command);
  await.with_all_nodes = await.with_all_nodes || !further.empty();
  records::Destinations& all = await.outboxes;
  add_missing(all.shards, one.to.shards);
  add_missing(all.nodes, one.to.nodes);
  Wait& wait = waits_.at(last_);
  wait.bytes += one.bytes;
  wait.pending_acks.push_back(pending_ack);
  return true;
}

void OrderedPublishes::forget(std::uint64_t pending_ack) {
  if (const auto found = unstored_.extract(pending_ack)) {
    bytes_ -= found.mapped().bytes;
  }
}

void OrderedPublishes::ask(ShardId shard, records::AwaitArrival await, Wait wait) {
  bytes_ += wait.bytes;
  waits_.emplace(++last_, std::move(wait));
  link_->request(shard, std::move(await), {ShardWaiter::Kind::kArrival, last_});
}

OrderedPublishes::Wait OrderedPublishes::end(std::uint64_t number) {
  auto found = waits_.extract(number);
  if (found.empty()) {
    return {};
  }
  bytes_ -= found.mapped().bytes;
  return std::move(found.mapped());
}

std::optional<std::uint64_t> OrderedPublishes::begun_before(Instant time) const {
  for (auto one = waits_.begin(); one != waits_.end() && one->second.since < time; ++one) {
    if (!one->second.held) {
      return one->first;
    }
  }
  return std::nullopt;
}

}  // namespace godwit::front
