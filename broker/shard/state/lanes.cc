#include "broker/shard/state/lanes.h"

#include <algorithm>

#include "broker/records/rows/row_codec.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::Attachment;
using records::LaneId;
using records::LaneSequence;
using storage::Table;

std::vector<Attachment> Lanes::attach(Attachment attachment, const records::AttachmentRow& row,
                                      records::ShardTime now) {
  std::vector<Attachment> ended;
  for (const auto& [other, its] : attachments_) {
    // Skip the new attachment itself: two Attach commands in one entry have the same index.
    if (other != attachment && (its.node == row.node || its.process == row.process)) {
      ended.push_back(other);
    }
  }
  remove_former_lanes(row);
  attachments_[attachment] = row;
  writer_.put(Table::kShard, keys_.attachment(attachment), records::encode(row));
  const auto lane = lanes_.find(row.process);
  if (lane == lanes_.end()) {
    save(row.process, {LaneSequence(0), row.node, now, 0});
  } else if (lane->second.node != row.node) {
    records::LaneRow moved = lane->second;
    moved.node = row.node;
    save(row.process, moved);
  }
  return ended;
}

bool Lanes::is_attached(NodeId node) const {
  return std::ranges::any_of(attachments_,
                             [&](const auto& one) { return one.second.node == node; });
}

std::optional<Attached> Lanes::find(const LaneId& process) const {
  for (const auto& [attachment, row] : attachments_) {
    if (row.process == process) {
      return Attached{attachment, process, last(process).value(), row.first_message};
    }
  }
  return std::nullopt;
}

bool Lanes::may_open(Attachment attachment, std::uint64_t number) const {
  return number == 0 || number > lanes_.at(attachments_.at(attachment).process).opened ||
         planted(Mutant::kOpensAgain);
}

void Lanes::opened(Attachment attachment, std::uint64_t number) {
  if (number > 0) {
    const LaneId& lane = attachments_.at(attachment).process;
    records::LaneRow row = lanes_.at(lane);
    row.opened = number;
    save(lane, row);
  }
}

void Lanes::remove_former_lanes(const records::AttachmentRow& attaching) {
  std::erase_if(lanes_, [&](const auto& lane) {
    const auto& [id, row] = lane;
    const bool is_former = row.node == attaching.node && id != attaching.process;
    if (is_former) {
      writer_.remove(Table::kShard, keys_.lane(id));
    }
    return is_former;
  });
}

void Lanes::detach(Attachment attachment) {
  if (attachments_.erase(attachment) > 0) {
    writer_.remove(Table::kShard, keys_.attachment(attachment));
  }
}

std::optional<LaneSequence> Lanes::last(const LaneId& lane) const {
  const auto found = lanes_.find(lane);
  if (found != lanes_.end()) {
    return found->second.last;
  }
  return records::is_shard_lane(lane) ? std::optional(LaneSequence(0)) : std::nullopt;
}

void Lanes::save(const LaneId& lane, const records::LaneRow& row) {
  lanes_[lane] = row;
  if (!planted(Mutant::kLaneNotWritten)) {
    writer_.put(Table::kShard, keys_.lane(lane), records::encode(row));
  }
}

void Lanes::take(const LaneId& lane, LaneSequence last, records::ShardTime now) {
  const auto found = lanes_.find(lane);
  records::LaneRow row = found == lanes_.end() ? records::LaneRow() : found->second;
  row.last = last;
  row.used = now;
  save(lane, row);
}

void Lanes::load() {
  reader_.read_all(Table::kShard, keys_.attachments(), &records::decode_attachment,
                   [&](ByteView key, const records::AttachmentRow& row) {
                     attachments_[records::attachment_of(key)] = row;
                   });
  reader_.read_all(
      Table::kShard, keys_.lanes(), &records::decode_lane,
      [&](ByteView key, const records::LaneRow& row) { lanes_[records::lane_of(key)] = row; });
}

}  // namespace godwit::shard
