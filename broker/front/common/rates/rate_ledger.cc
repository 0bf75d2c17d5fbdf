#include "broker/front/common/rates/rate_ledger.h"

#include <algorithm>

namespace godwit::front {
namespace {

// Returns the state before the change.
template <class Change>
Instant change_bucket(std::atomic<Instant>& full_at, const Change& change) {
  Instant before = full_at.load();
  while (!full_at.compare_exchange_weak(before, change(before))) {
  }
  return before;
}

Instant pay_into(std::atomic<Instant>& full_at, const Rate& rate, std::uint32_t count,
                 Instant now) {
  if (!rate.is_set()) {
    return now;
  }
  return rate.due(change_bucket(full_at, [&](Instant at) { return rate.after(at, count, now); }),
                  count);
}

void refund_to(std::atomic<Instant>& full_at, Duration time) {
  change_bucket(full_at, [&](Instant at) { return std::max(at - time, Instant()); });
}

}  // namespace

Instant RateAccount::due(const PublishRates& rates, std::uint32_t bytes) const {
  return std::max(rates.messages.due(messages_full_at_, 1), rates.bytes.due(bytes_full_at_, bytes));
}

Instant RateAccount::pay(const PublishRates& rates, std::uint32_t bytes, Instant now) {
  return std::max(pay_into(messages_full_at_, rates.messages, 1, now),
                  pay_into(bytes_full_at_, rates.bytes, bytes, now));
}

void RateAccount::refund(const PublishRates& rates, std::uint32_t bytes) {
  refund_to(messages_full_at_, rates.messages.time_of(1));
  refund_to(bytes_full_at_, rates.bytes.time_of(bytes));
}

RateAccount* RateLedger::enter(const Holder& holder, std::uint32_t clients_max, Instant now) {
  const std::lock_guard lock(mutex_);
  RateAccount& account = accounts_[holder.account];
  if (const auto* earlier = absent_.find(holder.account, now)) {
    account.messages_full_at_ = earlier->value.first;
    account.bytes_full_at_ = earlier->value.second;
  }
  absent_.erase(holder.account);
  if (holder.client != 0) {
    const std::pair key(holder.account, holder.client);
    if (!connections_of_holder_.contains(key)) {
      if (clients_max != 0 && account.clients_ >= clients_max) {
        return nullptr;
      }
      ++account.clients_;
    }
    ++connections_of_holder_[key];
  }
  ++account.holders_;
  return &account;
}

void RateLedger::leave(const Holder& holder, Instant now) {
  const std::lock_guard lock(mutex_);
  RateAccount& account = accounts_.at(holder.account);
  const std::pair key(holder.account, holder.client);
  if (holder.client != 0 && --connections_of_holder_.at(key) == 0) {
    connections_of_holder_.erase(key);
    --account.clients_;
  }
  if (--account.holders_ == 0) {
    const Instant messages = account.messages_full_at_;
    const Instant bytes = account.bytes_full_at_;
    dropped_ += absent_.put(holder.account, {std::max(messages, bytes), {messages, bytes}}, now);
    accounts_.erase(holder.account);
  }
}

bool RateLedger::take_connect(std::uint64_t source, const Rate& rate, Instant now) {
  const std::lock_guard lock(mutex_);
  const auto* known = sources_.find(source, now);
  const Instant full_at = known == nullptr ? now : known->until;
  if (rate.due(full_at, 1) > now) {
    return false;
  }
  dropped_ += sources_.put(source, {rate.after(full_at, 1, now)}, now);
  return true;
}

// --- flapping ------------------------------------------------------------------------------------

void RateLedger::count_connection(std::uint64_t key, const FlappingRule& rule, Instant now) {
  const std::lock_guard lock(mutex_);
  const auto* known = flaps_.find(key, now);
  dropped_ += known == nullptr ? flaps_.put(key, {now + rule.window, 1}, now)
                               : flaps_.put(key, {known->until, known->value + 1}, now);
}

RateLedger::Standing RateLedger::judge(std::uint64_t key, const Flapper& who,
                                       const FlappingRule& rule, Instant now) {
  const std::lock_guard lock(mutex_);
  if (bans_.find(who, now) != nullptr) {
    return Standing::kBanned;
  }
  const auto* known = flaps_.find(key, now);
  if (known == nullptr || known->value < rule.connects_max) {
    return Standing::kFree;
  }
  flaps_.erase(key);
  dropped_ += bans_.put(who, {now + rule.ban}, now);
  return Standing::kNewlyBanned;
}

std::map<RateLedger::Flapper, Instant> RateLedger::bans(const Flapper& after, std::size_t count,
                                                        Instant now) const {
  const std::lock_guard lock(mutex_);
  std::map<Flapper, Instant> found;
  const auto& all = bans_.all();
  for (auto one = all.upper_bound(after); one != all.end() && found.size() < count; ++one) {
    if (one->second.until > now) {
      found.emplace(one->first, one->second.until);
    }
  }
  return found;
}

bool RateLedger::lift(const std::string& client_id, Instant now) {
  const std::lock_guard lock(mutex_);
  bool was_banned = false;
  const auto& all = bans_.all();
  for (auto one = all.lower_bound({client_id, ""});
       one != all.end() && one->first.first == client_id;) {
    was_banned = was_banned || one->second.until > now;
    bans_.erase((one++)->first);
  }
  return was_banned;
}

void RateLedger::forget_flapping() {
  const std::lock_guard lock(mutex_);
  flaps_.clear();
  bans_.clear();
}

}  // namespace godwit::front
