#include "broker/shard_server/leader/batches/slices.h"

#include <algorithm>

#include "broker/records/message_record.h"

namespace godwit::shard_server {
namespace {

records::PublishBatch part_of(const records::PublishBatch& batch, records::LaneSequence first,
                              std::size_t begin, std::size_t end) {
  return {batch.lane, first, batch.messages.substr(begin, end - begin), batch.cutoffs_sum,
          batch.rank};
}

void add_slices(const records::PublishBatch& message, const std::vector<shard::Receiver>& receivers,
                std::size_t sessions_max, std::vector<records::Command>& commands) {
  std::vector<records::SessionNumber> numbers;
  numbers.reserve(receivers.size());
  for (const shard::Receiver& receiver : receivers) {
    numbers.push_back(receiver.session->number);
  }
  std::sort(numbers.begin(), numbers.end());
  records::SessionNumber reached;
  for (std::span<const records::SessionNumber> left(numbers); !left.empty();) {
    const auto slice = left.first(std::min(left.size(), sessions_max));
    left = left.subspan(slice.size());
    commands.emplace_back(records::PublishSlice{
        message, std::exchange(reached, slice.back()), {slice.begin(), slice.end()}, left.empty()});
  }
}

}  // namespace

std::vector<records::Command> cut_broadcast(const records::PublishBatch& batch, shard::Shard& shard,
                                            std::size_t sessions_max) {
  std::vector<records::Command> commands;
  const auto taken = shard.lanes().last(batch.lane).value_or(records::LaneSequence());
  BigEndianReader reader(as_bytes(batch.messages));
  for (records::LaneSequence sequence = batch.first; reader.left() > 0;
       sequence = records::after(sequence)) {
    const std::size_t begin = reader.offset();
    const records::MessageRecord message = records::take_record(reader).value();
    if (sequence <= taken || !message.is_for_subscribers()) {
      continue;
    }
    const auto& receivers =
        shard.sessions().match(message.tenant, message.topic, message.publisher);
    if (receivers.size() <= sessions_max) {
      continue;
    }
    const std::size_t end = reader.offset();
    if (begin > 0) {
      commands.emplace_back(part_of(batch, batch.first, 0, begin));
    }
    add_slices(part_of(batch, sequence, begin, end), receivers, sessions_max, commands);
    if (reader.left() > 0) {
      commands.emplace_back(part_of(batch, records::after(sequence), end, batch.messages.size()));
    }
    break;
  }
  return commands;
}

std::vector<records::PublishBatch> cut_by_receivers(const records::PublishBatch& batch,
                                                    shard::Shard& shard, std::size_t copies_max) {
  std::vector<records::PublishBatch> parts;
  BigEndianReader reader(as_bytes(batch.messages));
  for (records::LaneSequence first = batch.first; reader.left() > 0;) {
    const std::size_t begin = reader.offset();
    const records::MessageRecord message = records::take_record(reader).value();
    const std::size_t receivers =
        reader.left() == 0 || !message.is_for_subscribers()
            ? 0
            : shard.sessions().match(message.tenant, message.topic, message.publisher).size();
    std::size_t count = 1;
    for (; reader.left() > 0 && (count + 1) * receivers <= copies_max; ++count) {
      static_cast<void>(records::take_record(reader).value());
    }
    if (begin > 0 || reader.left() > 0) {
      parts.push_back(part_of(batch, first, begin, reader.offset()));
    }
    first = records::after(first, count);
  }
  return parts;
}

}  // namespace godwit::shard_server
