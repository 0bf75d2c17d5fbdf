#include "broker/shard/state/wills.h"

#include <algorithm>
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

bool is_delayed(const DueWillRow& will) { return will.delayed != records::Delayed::kNo; }
bool is_of_client(const DueWillRow& will) {
  return !is_delayed(will) && !records::is_dead_letter(will);
}

std::size_t delayed_cost(const DueWillRow& will) {
  if (!is_delayed(will)) {
    return 0;
  }
  return records::kDelayedListedBytes + will.client_id.size() + will.user_name.size() +
         will.grant.encoded().size() + records::whole_size(as_bytes(will.message));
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
    (is_delayed(will) ? delayed_ : waiting_).emplace(will.due, number);
  }
  letter_bytes_ += letter_cost(will);
  delayed_use_.add({is_delayed(will) ? 1U : 0U, delayed_cost(will)});
  if (is_of_client(will)) {
    by_session_.emplace(will.session, number);
    clients_.insert(client_of(will));
  }
  wills_.emplace(number, std::move(will));
}

void Wills::stop_waiting(WillNumber number, const DueWillRow& will) {
  waiting_.erase({will.due, number});  // A restart puts a due will into `waiting_` again.
  delayed_.erase({will.due, number});
  delayed_due_.erase(number);
}

void Wills::forget(WillNumber number) {
  const auto found = wills_.find(number);
  bytes_ -= bytes_of(found->second);
  grants_.release(found->second.grant);
  stop_waiting(number, found->second);
  delayed_use_.messages -= is_delayed(found->second) ? 1 : 0;
  delayed_use_.bytes -= delayed_cost(found->second);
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
          is_of_client(will) ? std::nullopt : records::ref_in(as_bytes(will.message))) {
    payloads_.add(Table::kShard, keys_.due_will(number), *ref);
  }
  if (!planted(Mutant::kWillNotWritten)) {
    writer_.put_new(Table::kShard, keys_.due_will(number), records::encode(will));
  }
  insert(number, std::move(will));
}

void Wills::delay(WillNumber number, records::MessageRecord message, ShardTime now) {
  const auto delay = records::Delay::from(std::exchange(message.delay, {}));
  if (std::exchange(message.was_qos0, false)) {
    message.qos = mqtt::Qos::kAtMostOnce;
  }
  // The time of an entry is rounded down.
  add(number, {.message = std::string(records::shared_record(message).view()),
               .due = now + std::chrono::seconds(delay.seconds) + std::chrono::milliseconds(1),
               .client_id = std::string(delay.client_id),
               .user_name = std::string(delay.user_name),
               .tenant = message.tenant,
               .by_password = delay.by_password,
               .grant = access::Grant::decode(delay.grant),
               .delayed = delay.kind});
}

void Wills::cancel_delayed(WillNumber number, ShardTime now) {
  if (const DueWillRow* will = find(number);
      will != nullptr && is_delayed(*will) && will->due > now) {
    payloads_.remove(Table::kShard, keys_.due_will(number));
    forget(number);
  }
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
  while (delayed_due_.size() < kDelayedDueMax && !delayed_.empty() &&
         delayed_.begin()->first <= now) {
    due.push_back({{}, delayed_.extract(delayed_.begin()).value().second});
    delayed_due_.insert(due.back().will);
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
  delayed_use_.bytes -= delayed_cost(will);
  std::string().swap(will.message);
  letter_bytes_ += letter_cost(will);
  delayed_use_.bytes += delayed_cost(will);
  stop_waiting(number, will);
  payloads_.remove(Table::kShard, keys_.due_will(number));
  will.places = places;
  will.receipt_from = receipt_from;
  if (receipt_from) {
    by_receipt_.emplace(*receipt_from, number);
  }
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
  std::optional<ShardTime> next;
  if (!waiting_.empty()) {
    next = waiting_.begin()->first;
  }
  if (!delayed_.empty() && delayed_due_.size() < kDelayedDueMax) {
    next = std::min(next.value_or(ShardTime::max()), delayed_.begin()->first);
  }
  return next;
}

std::vector<WillDue> Wills::due() const {
  std::vector<WillDue> due;
  for (const auto& [number, will] : wills_) {
    if (will.places == 0 &&
        !(is_delayed(will) ? delayed_ : waiting_).contains({will.due, number})) {
      due.push_back({will.session, number});
    }
  }
  return due;
}

void Wills::load() {
  reader_.read_all(Table::kShard, keys_.due_wills(), &records::decode_due_will,
                   [&](ByteView key, DueWillRow will) {
                     if (is_delayed(will) && planted(Mutant::kDelayedComesEarly)) {
                       will.due = {};
                     }
                     insert(records::will_of(key), std::move(will));
                   });
}

}  // namespace godwit::shard
