#include "broker/shard_server/backup/backup_cut.h"

#include "base/encoding/big_endian.h"

namespace godwit::shard_server {
namespace {

void put_lane_ends(Bytes& to, const LaneEnds& ends) {
  for (const records::LaneSequence one : {ends.done, ends.sent, ends.taken}) {
    put_big_endian(to, one.value(), 8);
  }
  put_big_endian(to, ends.is_taking ? 1 : 0, 1);
}

LaneEnds take_lane_ends(BigEndianReader& from) {
  const auto sequence = [&] { return records::LaneSequence(from.number(8)); };
  return {sequence(), sequence(), sequence(), from.number(1) != 0};
}

// Leaves out the last entry that has changed a lane. Returns false if there is none.
bool step_back(LaneHistory& history) {
  if (history.steps.empty()) {
    return false;
  }
  const raft::LogIndex entry = history.steps.back().entry;
  for (; !history.steps.empty() && history.steps.back().entry == entry; history.steps.pop_back()) {
    history.lanes[history.steps.back().other.value()] = history.steps.back().before;
  }
  history.last = raft::previous(entry);
  return true;
}

// Returns the end of a lane that has an effect whose cause the other end lacks, or null.
LaneHistory* end_ahead(std::vector<LaneHistory>& all, std::size_t sender, std::size_t receiver) {
  const LaneEnds& outbox = all[sender].lanes[receiver];
  const LaneEnds& lane = all[receiver].lanes[sender];
  if (is_sender_ahead(outbox, lane)) {
    return &all[sender];
  }
  return is_receiver_ahead(outbox, lane) ? &all[receiver] : nullptr;
}

}  // namespace

Bytes encode_history(const LaneHistory& history) {
  Bytes bytes;
  put_big_endian(bytes, history.last.value(), 8);
  for (const LaneEnds& ends : history.lanes) {
    put_lane_ends(bytes, ends);
  }
  for (const LaneHistory::Step& step : history.steps) {
    put_big_endian(bytes, step.entry.value(), 8);
    put_big_endian(bytes, step.other.value(), 2);
    put_lane_ends(bytes, step.before);
  }
  return bytes;
}

std::optional<LaneHistory> decode_history(ByteView bytes, std::uint16_t shard_count) {
  BigEndianReader reader(bytes);
  LaneHistory history{raft::LogIndex(reader.number(8)), {}};
  while (history.lanes.size() < shard_count) {
    history.lanes.push_back(take_lane_ends(reader));
  }
  while (reader.left() > 0) {
    const raft::LogIndex entry(reader.number(8));
    const ShardId other(static_cast<std::uint16_t>(reader.number(2)));
    if (other.value() >= shard_count || entry == raft::LogIndex() || entry > history.last) {
      return std::nullopt;
    }
    history.steps.push_back({entry, other, take_lane_ends(reader)});
  }
  return reader.ok() ? std::optional(std::move(history)) : std::nullopt;
}

// All sequences only rise. So no consistent cut has an entry that is left out here.
std::optional<std::vector<raft::LogIndex>> newest_cut(std::vector<LaneHistory> all) {
  const std::size_t pairs = all.size() * all.size();
  for (std::size_t pair = 0, fitting = 0; fitting < pairs; pair = (pair + 1) % pairs, ++fitting) {
    while (LaneHistory* ahead = end_ahead(all, pair / all.size(), pair % all.size())) {
      if (!step_back(*ahead)) {
        return std::nullopt;
      }
      fitting = 0;  // All other pairs have to be looked at again.
    }
  }
  std::vector<raft::LogIndex> cut;
  cut.reserve(all.size());
  for (const LaneHistory& one : all) {
    cut.push_back(one.last);
  }
  return cut;
}

}  // namespace godwit::shard_server
