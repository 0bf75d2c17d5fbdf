#include "broker/shard/state/lanes.h"

#include <algorithm>

#include "broker/records/rows/row_codec.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::Attachment;
using records::LaneId;
using records::LaneSequence;
using records::Witnessing;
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
  if (!lanes_.contains(row.process)) {
    change(row.process).used = now;
  }
  change(row.process).node = row.node;
  change(row.process).is_enrolled = enrolled_.contains(row.node);
  change(row.process).witnessing = witnessing_of(row.node);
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
    change(attachments_.at(attachment).process).opened = number;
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
  if (const auto ended = attachments_.extract(attachment)) {
    writer_.remove(Table::kShard, keys_.attachment(attachment));
    lost_[attachment] = ended.mapped().node;
    if (!planted(Mutant::kLostOwnerForgotten)) {
      writer_.put_new(Table::kShard, keys_.lost_attachment(attachment),
                      records::encode(ended.mapped()));
    }
  }
}

void Lanes::forget_lost(Attachment attachment) {
  lost_.erase(attachment);
  writer_.remove(Table::kShard, keys_.lost_attachment(attachment));
}

std::vector<NodeId> Lanes::nodes() const {
  std::vector<NodeId> all;
  for (const auto& [id, lane] : lanes_) {
    if (lane.node != NodeId()) {
      all.push_back(lane.node);
    }
  }
  return all;
}

Witnessing Lanes::witnessing_of(NodeId node) const {
  if (!witnesses_.contains(node)) {
    return Witnessing::kNo;
  }
  return dismissed_.contains(node) ? Witnessing::kDismissed : Witnessing::kAppointed;
}

bool Lanes::may_vouch(NodeId node) const {
  return witnessing_of(node) == Witnessing::kAppointed && is_attached(node);
}

std::vector<NodeId> Lanes::witnesses_for(NodeId node) const {
  std::vector<NodeId> all;
  if (enrolled_.contains(node) && is_attached(node)) {
    std::ranges::copy_if(witnesses_, std::back_inserter(all),
                         [this](NodeId witness) { return may_vouch(witness); });
  }
  return all;
}

void Lanes::set_enrolled(NodeId node, bool is_enrolled, Witnessing witnessing) {
  for (const auto& [id, lane] : lanes_) {
    if (lane.node == node) {
      change(id).is_enrolled = is_enrolled;
      change(id).witnessing = witnessing;
      note_enrolment(lane);
    }
  }
}

void Lanes::note_enrolment(const records::LaneRow& row) {
  const auto note = [&](std::set<NodeId>& nodes, bool belongs) {
    if (belongs) {
      nodes.insert(row.node);
    } else {
      nodes.erase(row.node);
    }
  };
  note(enrolled_, row.is_enrolled);
  note(witnesses_, row.witnessing != Witnessing::kNo);
  note(dismissed_, row.witnessing == Witnessing::kDismissed);
}

void Lanes::forget(NodeId node) {
  remove_former_lanes({.node = node});
  for (const records::Cutoff& one : cutoffs_.of(node)) {
    writer_.remove(Table::kShard, keys_.cutoff(node, one.shard));
  }
  cutoffs_.forget(node);
}

bool Lanes::raise(const records::Cutoff& cutoff) {
  const bool is_new = cutoffs_.raise(cutoff);
  if (is_new) {
    writer_.put(Table::kShard, keys_.cutoff(cutoff.node, cutoff.shard),
                records::encode(cutoffs_.find(cutoff.node, cutoff.shard)));
  }
  return is_new;
}

records::Cutoffs Lanes::missed_by(const records::PublishBatch& batch) const {
  const auto lane = lanes_.find(batch.lane);
  const bool has_missed = lane != lanes_.end() && !records::is_shard_lane(batch.lane) &&
                          cutoffs_.sum_of(lane->second.node) != batch.cutoffs_sum &&
                          !planted(Mutant::kTakesCutOff);
  return has_missed ? cutoffs_.of(lane->second.node) : records::Cutoffs();
}

std::optional<LaneSequence> Lanes::last(const LaneId& lane) const {
  const auto found = lanes_.find(lane);
  if (found != lanes_.end()) {
    return found->second.last;
  }
  return records::is_shard_lane(lane) ? std::optional(LaneSequence(0)) : std::nullopt;
}

records::SessionNumber Lanes::served(const LaneId& lane) const {
  const auto found = lanes_.find(lane);
  return found == lanes_.end() ? records::SessionNumber() : found->second.served;
}

bool Lanes::has_slices_left() const {
  return !lost_.empty() || std::ranges::any_of(lanes_, [](const auto& lane) {
    return lane.second.served != records::SessionNumber();
  });
}

records::LaneRow& Lanes::change(const LaneId& lane) {
  Lane& changed = lanes_[lane];
  changed.dirty = true;
  return changed;
}

void Lanes::flush() {
  for (auto& [id, lane] : lanes_) {
    if (std::exchange(lane.dirty, false) && !planted(Mutant::kLaneNotWritten)) {
      writer_.put(Table::kShard, keys_.lane(id), records::encode(lane));
    }
  }
}

void Lanes::take(const LaneId& lane, LaneSequence last, records::ShardTime now) {
  records::LaneRow& row = change(lane);
  if (std::exchange(row.last, last) != last) {
    row.served = {};
  }
  row.used = now;
}

void Lanes::load() {
  reader_.read_all(Table::kShard, keys_.cutoffs(), &records::decode_cutoff,
                   [&](ByteView /*key*/, const records::Cutoff& row) { cutoffs_.raise(row); });
  reader_.read_all(Table::kShard, keys_.attachments(), &records::decode_attachment,
                   [&](ByteView key, const records::AttachmentRow& row) {
                     attachments_[records::attachment_of(key)] = row;
                   });
  reader_.read_all(Table::kShard, keys_.lanes(), &records::decode_lane,
                   [&](ByteView key, const records::LaneRow& row) {
                     lanes_[records::lane_of(key)] = {row};
                     note_enrolment(row);
                   });
  reader_.read_all(Table::kShard, keys_.lost_attachments(), &records::decode_attachment,
                   [&](ByteView key, const records::AttachmentRow& row) {
                     lost_[records::attachment_of(key)] = row.node;
                   });
}

}  // namespace godwit::shard
