#include "broker/front/packets/history/operator_reads.h"

#include <utility>

namespace godwit::front {

std::uint64_t OperatorReads::begin(HistoryCursor::Order order) {
  while (!reads_.empty() && reads_.begin()->second.taken + kAbandoned < now_) {
    end(reads_.begin()->first);
  }
  const auto number =
      cursors_.open(std::move(order), [this](std::uint64_t its) { gather(its); }, now_);
  if (number) {
    reads_.emplace(*number, Read{.taken = now_});
  }
  return number.value_or(0);
}

void OperatorReads::gather(std::uint64_t number) {
  Read& read = reads_.at(number);
  HistoryCursor& cursor = cursors_.at(number);
  const HistoryCursor::MaySee all = [](mqtt::TopicName /*topic*/) { return true; };
  while (const auto message = read.bytes < kBatchBytesMax ? cursor.next(all) : std::nullopt) {
    read.items.push_back(
        {std::string(message->bytes), message->time, message->age, cursor.position().text()});
    read.bytes += sizeof(Item) + message->bytes.size() + read.items.back().position.size();
    cursors_.count_read();
  }
}

OperatorReads::Batch OperatorReads::take(std::uint64_t number) {
  const auto found = reads_.find(number);
  if (found == reads_.end()) {
    const HistoryFault fault = number == 0 ? HistoryFault::kTooMany : HistoryFault::kUnavailable;
    cursors_.count(fault);
    return {.items = {}, .position = {}, .fault = fault};
  }
  const HistoryCursor& cursor = cursors_.at(number);
  Batch batch{std::exchange(found->second, {.taken = now_}).items,
              cursor.has_position() ? cursor.position().text() : "", cursor.is_at_end(),
              cursor.fault(), cursor.began()};
  if (batch.fault) {
    cursors_.count(*batch.fault);
  }
  gather(number);
  cursors_.ask(number, now_);
  return batch;
}

void OperatorReads::end(std::uint64_t number) {
  if (reads_.erase(number) > 0) {
    cursors_.close(number);
  }
}

}  // namespace godwit::front
