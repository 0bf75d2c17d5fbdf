#include "broker/shard_server/peers/reads.h"

#include <algorithm>
#include <utility>

namespace godwit::shard_server {
namespace {

constexpr Duration kAsksAgain = std::chrono::milliseconds(100);

}  // namespace

std::vector<ShardId> Reads::to_ask(const std::vector<ShardId>& all, Instant now) {
  if (current_.empty() && !next_.empty()) {
    std::swap(current_, next_);
    ++number_;
    asks_at_ = now;
    indexes_.clear();
    for (const Reader& reader : current_) {
      const auto of = reader.is_second ? reader.barrier.of : std::nullopt;
      for (const ShardId shard : of ? std::vector{*of} : all) {
        indexes_.try_emplace(shard);
      }
    }
  }
  std::vector<ShardId> asked;
  if (current_.empty() || now < asks_at_) {
    return asked;
  }
  asks_at_ = now + kAsksAgain;
  for (const auto& [shard, index] : indexes_) {
    if (!index) {
      asked.push_back(shard);
    }
  }
  return asked;
}

records::ReadQuery::Behind Reads::behind() const {
  using Behind = records::ReadQuery::Behind;
  Behind most = Behind::kNothing;
  for (const Reader& reader : current_) {
    if (!reader.is_second) {
      most = std::max(most, reader.barrier.covers_queues ? Behind::kAll : Behind::kRetained);
    }
  }
  return most;
}

void Reads::answered(const records::ReadIndex& index) {
  const auto asked = indexes_.find(index.shard);
  if (index.number == number_ && asked != indexes_.end()) {
    asked->second = raft::LogIndex(index.index);
  }
}

void Reads::skip(ShardId shard) {
  if (indexes_.erase(shard) > 0) {
    std::ranges::for_each(current_, [&](Reader& reader) { reader.missed.push_back(shard); });
  }
}

std::vector<Reads::Reader> Reads::take_done(const std::function<raft::LogIndex(ShardId)>& applied) {
  const bool is_done = !current_.empty() && std::ranges::all_of(indexes_, [&](const auto& one) {
    return one.second && applied(one.first) >= *one.second;
  });
  return is_done ? std::exchange(current_, {}) : std::vector<Reader>();
}

Instant Reads::next_deadline() const {
  if (!current_.empty()) {
    return asks_at_;
  }
  return next_.empty() ? kNever : Instant::min();
}

}  // namespace godwit::shard_server
