#include "broker/shard/state/outboxes.h"

#include <algorithm>
#include <utility>

#include "broker/records/message_record.h"
#include "broker/records/rows/row_codec.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::Destination;
using records::LaneSequence;
using records::OutboxRow;
using storage::Table;

LaneSequence Outboxes::add(const Destination& destination, OutboxRow row) {
  Box& box = boxes_[destination];
  const LaneSequence sequence = records::after(box.first, box.rows.size());
  if (const auto ref = records::ref_in(as_bytes(row.message))) {
    payloads_.add(Table::kShard, keys_.outbox(destination, sequence), *ref);
  }
  if (row.origin) {
    origins_.insert(origin_of(row));
  }
  unwritten_bytes_ += row.message.size();
  bytes_ += row.message.size();
  box.rows.push_back(std::move(row));
  return sequence;
}

std::vector<OutboxRow> Outboxes::done(const records::OutboxDone& done) {
  std::vector<OutboxRow> rows;
  const auto found = boxes_.find(done.destination);
  if (found == boxes_.end()) {
    return rows;
  }
  Box& box = found->second;
  while (!box.rows.empty() && box.first <= done.sequence) {
    if (box.first <= box.written) {
      writer_.remove(Table::kShard, keys_.outbox(done.destination, box.first));
    }
    if (!payloads_.empty()) {
      payloads_.remove(Table::kShard, keys_.outbox(done.destination, box.first));
    }
    if (box.rows.front().origin) {
      origins_.erase(origins_.find(origin_of(box.rows.front())));
    }
    bytes_ -= box.rows.front().message.size();
    parked_bytes_ -= box.rows.front().is_parked ? box.rows.front().message.size() : 0;
    rows.push_back(std::move(box.rows.front()));
    box.rows.pop_front();
    box.first = records::after(box.first);
  }
  return rows;
}

std::vector<OutboxRow> Outboxes::park(const records::OutboxDone& done) {
  std::vector<OutboxRow> rows;
  while (is_awaited(done.destination, std::min(done.sequence, last(done.destination)))) {
    Box& box = boxes_.at(done.destination);
    box.parked = std::max(box.first, records::after(box.parked));
    OutboxRow& row = box.rows[box.parked.value() - box.first.value()];
    if (row.origin) {
      origins_.erase(origins_.find(origin_of(row)));
    }
    parked_bytes_ += row.message.size();
    rows.push_back(std::exchange(row, {.message = std::exchange(row.message, {}),
                                       .time = row.time,
                                       .is_parked = true,
                                       .rank = done.rank}));
    if (box.parked <= box.written) {
      writer_.put(Table::kShard, keys_.outbox(done.destination, box.parked), records::encode(row));
    }
  }
  return rows;
}

void Outboxes::forget(const Destination& destination) {
  if (!waits(destination, last(destination)) && boxes_.erase(destination) > 0) {
    writer_.remove(Table::kShard, keys_.destination(destination));
  }
}

LaneSequence Outboxes::next(const Destination& destination) const {
  const auto found = boxes_.find(destination);
  return found == boxes_.end() ? LaneSequence(1)
                               : records::after(found->second.first, found->second.rows.size());
}

bool Outboxes::waits(const Destination& destination, LaneSequence until) const {
  const auto found = boxes_.find(destination);
  return found != boxes_.end() && !found->second.rows.empty() && found->second.first <= until;
}

const OutboxRow* Outboxes::find(const Destination& destination, LaneSequence sequence) const {
  const auto found = boxes_.find(destination);
  if (found == boxes_.end() || sequence < found->second.first) {
    return nullptr;
  }
  const std::uint64_t place = sequence.value() - found->second.first.value();
  return place < found->second.rows.size() ? &found->second.rows[place] : nullptr;
}

void Outboxes::load() {
  reader_.read_all(Table::kShard, keys_.destinations(), &records::decode_lane,
                   [&](ByteView key, const records::LaneRow& row) {
                     boxes_[records::destination_of(key)].first = planted(Mutant::kOutboxStartsAnew)
                                                                      ? LaneSequence(1)
                                                                      : records::after(row.last);
                   });
  reader_.read_all(Table::kShard, keys_.outbox(), &records::decode_outbox,
                   [&](ByteView key, OutboxRow row) {
                     Box& box = boxes_[records::destination_of(key)];
                     if (box.rows.empty()) {
                       box.first = records::outbox_sequence_of(key);
                     }
                     if (row.is_parked) {
                       box.parked = records::outbox_sequence_of(key);
                       parked_bytes_ += row.message.size();
                     }
                     if (row.origin) {
                       origins_.insert(origin_of(row));
                     }
                     bytes_ += row.message.size();
                     box.rows.push_back(std::move(row));
                   });
  for (auto& [destination, box] : boxes_) {
    box.written = last(destination);
  }
}

void Outboxes::flush() {
  for (auto& [destination, box] : boxes_) {
    const LaneSequence newest = last(destination);
    if (newest == box.written) {
      continue;
    }
    for (LaneSequence one = std::max(box.first, records::after(box.written));
         one <= newest && !planted(Mutant::kOutboxNotWritten); one = records::after(one)) {
      writer_.put(Table::kShard, keys_.outbox(destination, one),
                  records::encode(*find(destination, one)));
    }
    writer_.put(Table::kShard, keys_.destination(destination),
                records::encode(records::LaneRow{newest}));
    box.written = newest;
  }
  unwritten_bytes_ = 0;
}

bool Outboxes::has_ordered() const {
  bool has = !origins_.empty();
  for_each([&](const Destination& /*to*/, LaneSequence /*sequence*/, const OutboxRow& row) {
    BigEndianReader reader(as_bytes(row.message));
    const auto message = records::take_record(reader);
    has = has || (message && !message->itinerary.empty());
  });
  return has;
}

bool Outboxes::wait_for_shards() const {
  return std::ranges::any_of(boxes_, [](const auto& one) {
    return std::holds_alternative<ShardId>(one.first) && !one.second.rows.empty();
  });
}

std::map<records::Destination, records::LaneSequence> Outboxes::lasts() const {
  std::map<records::Destination, records::LaneSequence> all;
  for (const auto& [destination, box] : boxes_) {
    if (!box.rows.empty()) {
      all.emplace(destination, records::after(box.first, box.rows.size() - 1));
    }
  }
  return all;
}

}  // namespace godwit::shard
