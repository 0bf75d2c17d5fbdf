#include "broker/shard_server/common/witnesses.h"

#include <algorithm>

#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

namespace {

constexpr std::uint64_t kLendsBit = std::uint64_t{1} << 63U;  // In the first stored number.

}  // namespace

// --- the witness ---------------------------------------------------------------------------------

records::WitnessReply Witness::answer(NodeId node, const records::WitnessQuery& query,
                                      Instant now) {
  constexpr Duration kMemory = std::chrono::minutes(10);
  if (!askers_.contains(node)) {
    std::erase_if(askers_, [&](const auto& one) { return now > one.second.asked + kMemory; });
    askers_[node] = {std::vector(shard_count_, ++last_epoch_), std::vector(shard_count_, started_),
                     now};
  }
  Asker& asker = askers_[node];
  asker.asked = now;
  for (const ShardId shard : query.shards) {
    asker.vouched.at(shard.value()) = now;
  }
  return {query.number, asker.epochs};
}

void Witness::revoke(NodeId leader, const records::Revocation& revocation) {
  Instant vouched = started_;
  if (const auto asker = askers_.find(revocation.node); asker != askers_.end()) {
    asker->second.epochs.at(revocation.shard.value()) = ++last_epoch_;
    vouched = asker->second.vouched.at(revocation.shard.value());
  }
  revoking_[{leader, revocation.shard, revocation.node}] = {
      revocation.number, vouched + with_margin(kLeaseFreshMax), last_epoch_};
}

std::vector<std::pair<NodeId, records::Revocation>> Witness::take_done(Instant now) {
  std::vector<std::pair<NodeId, records::Revocation>> done;
  std::erase_if(revoking_, [&](const auto& one) {
    const auto& [leader, shard, node] = one.first;
    const bool is_done = now >= one.second.done && (!stores_ || synced_ >= one.second.epoch ||
                                                    planted(Mutant::kRevokesBeforeSync));
    if (is_done) {
      done.emplace_back(leader, records::Revocation{shard, node, one.second.number, true});
    }
    return is_done;
  });
  return done;
}

void Witness::load(ByteView bytes) {
  BigEndianReader reader(bytes);
  if ((reader.number(8) & kLendsBit) != 0) {
    lends_since_ = last_epoch_;
  }
  while (reader.left() >= 8 * (shard_count_ + 1) && !planted(Mutant::kWitnessForgets)) {
    Asker& asker =
        askers_[NodeId(reader.number(8))] = {{}, std::vector(shard_count_, started_), started_};
    while (asker.epochs.size() < shard_count_) {
      asker.epochs.push_back(reader.number(8));
    }
  }
}

// An edge node borrows its right after a restart of this one, so only storage nodes are stored.
std::optional<Bytes> Witness::take_unstored() {
  constexpr std::size_t kBytesMax = std::size_t{512} << 10U;
  stores_ = true;
  if (std::exchange(encoded_, last_epoch_) == last_epoch_) {
    return std::nullopt;
  }
  Bytes bytes;
  put_big_endian(bytes, last_epoch_ | (lends() ? kLendsBit : 0), 8);
  for (const auto& [node, asker] : askers_) {
    if (!is_edge(node) && bytes.size() < kBytesMax) {
      put_big_endian(bytes, node.value(), 8);
      std::ranges::for_each(asker.epochs, [&](auto epoch) { put_big_endian(bytes, epoch, 8); });
    }
  }
  return bytes;
}

void Witness::synced(ByteView bytes) {
  if (const std::uint64_t epoch = BigEndianReader(bytes).number(8) & ~kLendsBit;
      epoch <= last_epoch_) {
    synced_ = std::max(synced_, epoch);
  }
}

bool Witness::note_lending(bool lends) {
  if (lends != lends_since_.has_value()) {
    ++last_epoch_;
    lends_since_ = lends ? std::optional(last_epoch_) : std::nullopt;
  }
  return lends && synced_ >= lends_since_;
}

void Witness::meet(NodeId leader) {
  std::erase_if(revoking_, [&](const auto& one) { return std::get<0>(one.first) == leader; });
}

// --- the node that relies on witnesses -----------------------------------------------------------

records::WitnessQuery Vouches::ask(const std::set<NodeId>& witnesses, std::vector<ShardId> shards,
                                   Instant now) {
  std::erase_if(heard_, [&](const auto& one) { return !witnesses.contains(one.first); });
  if (queries_.size() >= kLeaseRequestsMax) {
    queries_.pop_front();
  }
  queries_.push_back({{++last_query_, std::move(shards)}, now});
  return queries_.back().sent;
}

std::span<const ShardId> Vouches::hear(NodeId witness, const records::LaneId& process,
                                       const records::WitnessReply& reply, Instant now) {
  const auto query = std::ranges::find_if(
      queries_, [&](const Query& one) { return one.sent.number == reply.number; });
  if (query == queries_.end() || reply.epochs.size() != shard_count_) {
    return {};
  }
  Heard& its = heard_[witness];
  if (its.shards.empty() || (its.process != process && reply.epochs.front() < kUniqueEpochs)) {
    its = {process, std::vector<Vouch>(shard_count_)};
  }
  for (std::size_t shard = 0; shard < shard_count_; ++shard) {
    Vouch& vouch = its.shards[shard];
    if (vouch.epoch != reply.epochs[shard] &&
        (vouch.epoch == 0 || !planted(Mutant::kIgnoresRouteEpochs))) {
      vouch = {reply.epochs[shard], now};
    }
  }
  for (const ShardId shard : query->sent.shards) {
    its.shards[shard.value()].until = query->at + length_;
  }
  return query->sent.shards;
}

Instant Vouches::until(ShardId shard, std::span<const NodeId> witnesses, Instant leased) const {
  std::vector<Instant> ends;
  for (const auto& [witness, its] : heard_) {
    if (const Vouch& vouch = its.shards[shard.value()];
        vouch.since < leased && std::ranges::count(witnesses, witness) > 0) {
      ends.push_back(vouch.until);
    }
  }
  std::sort(ends.begin(), ends.end());
  return ends.size() < kVouchesMin ? Instant::min() : ends[ends.size() - kVouchesMin];
}

}  // namespace godwit::shard_server
