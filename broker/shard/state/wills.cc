#include "broker/shard/state/wills.h"

#include <utility>

#include "broker/records/rows/row_codec.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::DueWillRow;
using records::SessionNumber;
using records::ShardTime;
using records::WillNumber;
using storage::Table;

namespace {

std::size_t letter_cost(const DueWillRow& will) {
  constexpr std::size_t kListedBytes = 512;
  if (!records::is_dead_letter(will)) {
    return 0;
  }
  return kListedBytes + will.client_id.size() +
         (will.message.empty() ? 0 : records::whole_size(as_bytes(will.message)));
}

}  // namespace

void Wills::save(WillNumber number, const DueWillRow& will) {
  writer_.put(Table::kShard, keys_.due_will(number), records::encode(will));
}

std::size_t Wills::bytes_of(const DueWillRow& will) {
  constexpr std::size_t kListedBytes = 300;
  return kListedBytes + will.message.size() + 2 * will.client_id.size() + will.user_name.size();
}

void Wills::insert(WillNumber number, DueWillRow will) {
  bytes_ += bytes_of(will);
  grants_.hold(will.grant);
  if (will.receipt_from) {
    by_receipt_.emplace(*will.receipt_from, number);
  }
  if (will.places == 0) {
    waiting_.emplace(will.due, number);
  }
  letter_bytes_ += letter_cost(will);
  if (!records::is_dead_letter(will)) {
    by_session_.emplace(will.session, number);
    clients_.insert(client_of(will));
  }
  wills_.emplace(number, std::move(will));
}

void Wills::forget(WillNumber number) {
  const auto found = wills_.find(number);
  bytes_ -= bytes_of(found->second);
  grants_.release(found->second.grant);
  waiting_.erase({found->second.due, number});
  by_receipt_.erase({found->second.receipt_from.value_or(ShardId()), number});
  letter_bytes_ -= letter_cost(found->second);
  if (by_session_.erase({found->second.session, number}) > 0) {
    clients_.erase(clients_.find(client_of(found->second)));
  }
  wills_.erase(found);
  writer_.remove(Table::kShard, keys_.due_will(number));
}

void Wills::add(WillNumber number, DueWillRow will) {
  if (const auto ref =
          records::is_dead_letter(will) ? records::ref_in(as_bytes(will.message)) : std::nullopt) {
    payloads_.add(Table::kShard, keys_.due_will(number), *ref);
  }
  if (!planted(Mutant::kWillNotWritten)) {
    writer_.put_new(Table::kShard, keys_.due_will(number), records::encode(will));
  }
  insert(number, std::move(will));
}

std::vector<WillNumber> Wills::not_due(SessionNumber session, ShardTime now) const {
  std::vector<WillNumber> numbers;
  for (auto at = by_session_.lower_bound({session, WillNumber()});
       at != by_session_.end() && at->first == session; ++at) {
    if (wills_.at(at->second).due > now) {
      numbers.push_back(at->second);
    }
  }
  return numbers;
}

void Wills::cancel(SessionNumber session, ShardTime now) {
  for (const WillNumber number : not_due(session, now)) {
    forget(number);
  }
}

void Wills::make_due(WillNumber number, ShardTime now) {
  DueWillRow& will = wills_.at(number);
  waiting_.erase({will.due, number});
  will.due = now;
  waiting_.emplace(now, number);
  save(number, will);
}

void Wills::hasten(SessionNumber session, ShardTime now) {
  for (const WillNumber number : not_due(session, now)) {
    make_due(number, now);
  }
}

std::vector<WillDue> Wills::take_due(ShardTime now) {
  std::vector<WillDue> due;
  while (!waiting_.empty() && waiting_.begin()->first <= now) {
    const WillNumber number = waiting_.begin()->second;
    waiting_.erase(waiting_.begin());
    due.push_back({wills_.at(number).session, number});
  }
  return due;
}

const DueWillRow* Wills::to_publish(WillNumber number, ShardTime now) const {
  const DueWillRow* will = find(number);
  return will != nullptr && will->due <= now && will->places == 0 ? will : nullptr;
}

void Wills::published(WillNumber number, std::uint32_t places,
                      std::optional<ShardId> receipt_from) {
  DueWillRow& will = wills_.at(number);
  bytes_ -= will.message.size();
  letter_bytes_ -= letter_cost(will);
  std::string().swap(will.message);
  letter_bytes_ += letter_cost(will);
  payloads_.remove(Table::kShard, keys_.due_will(number));
  will.places = places;
  will.receipt_from = receipt_from;
  if (receipt_from) {
    by_receipt_.emplace(*receipt_from, number);
  }
  waiting_.erase({will.due, number});  // A restart puts a due will into `waiting_` again.
  save(number, will);
}

std::optional<DueWillRow> Wills::arrived(WillNumber number) {
  const auto found = wills_.find(number);
  if (found == wills_.end() || found->second.places == 0) {
    return std::nullopt;
  }
  if (--found->second.places > 0) {
    save(number, found->second);
    return std::nullopt;
  }
  DueWillRow will = found->second;
  forget(number);
  return will;
}

std::vector<WillNumber> Wills::left_to(ShardId shard) const {
  std::vector<WillNumber> numbers;
  for (auto at = by_receipt_.lower_bound({shard, {}});
       at != by_receipt_.end() && at->first == shard; ++at) {
    if (wills_.at(at->second).places == 1) {
      numbers.push_back(at->second);
    }
  }
  return numbers;
}

bool Wills::has_any_of(TenantId tenant, const std::string& client_id) const {
  return clients_.contains({tenant, client_id});
}

const DueWillRow* Wills::find(WillNumber number) const {
  const auto found = wills_.find(number);
  return found == wills_.end() ? nullptr : &found->second;
}

std::optional<ShardTime> Wills::next_due() const {
  return waiting_.empty() ? std::nullopt : std::optional(waiting_.begin()->first);
}

std::vector<WillDue> Wills::due() const {
  std::vector<WillDue> due;
  for (const auto& [number, will] : wills_) {
    if (will.places == 0 && !waiting_.contains({will.due, number})) {
      due.push_back({will.session, number});
    }
  }
  return due;
}

void Wills::load() {
  reader_.read_all(
      Table::kShard, keys_.due_wills(), &records::decode_due_will,
      [&](ByteView key, DueWillRow will) { insert(records::will_of(key), std::move(will)); });
}

}  // namespace godwit::shard
