// Lanes records which processes may own sessions of this shard, and how far the shard has accepted
// the messages of each lane (P-2, P-7).
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "broker/records/rows/keys.h"
#include "broker/records/rows/row.h"
#include "broker/shard/effects.h"
#include "broker/shard/store/state_reader.h"
#include "broker/shard/store/state_writer.h"

namespace godwit::shard {

class Lanes {
 public:
  Lanes(const records::Keys& keys, StateReader& reader, StateWriter& writer)
      : keys_(keys), reader_(reader), writer_(writer) {}
  void load();
  // Gives the writer the lanes that have changed.
  void flush();

  // Gives the process an attachment and a lane. Returns the attachments that this ends: the earlier
  // ones of the same node or process.
  [[nodiscard]] std::vector<records::Attachment> attach(records::Attachment attachment,
                                                        const records::AttachmentRow& row,
                                                        records::ShardTime now);
  // Ends an attachment. The lane stays until the node has a newer process: earlier messages may
  // still be resent (P-2), and the process continues the lane when it returns, however late.
  void detach(records::Attachment attachment);
  // Returns the ended attachments whose sessions may still count as connected, with their nodes.
  [[nodiscard]] const std::map<records::Attachment, NodeId>& lost() const { return lost_; }
  void forget_lost(records::Attachment attachment);
  [[nodiscard]] bool attached(records::Attachment attachment) const {
    return attachments_.contains(attachment);
  }
  // Says whether a process of this node is attached.
  [[nodiscard]] bool is_attached(NodeId node) const;
  // Returns false if the process has sent this Open before; its connection may have ended since.
  [[nodiscard]] bool may_open(records::Attachment attachment, std::uint64_t number) const;
  void opened(records::Attachment attachment, std::uint64_t number);
  // Returns the attachment and lane position of a process, or nothing if it is not attached.
  [[nodiscard]] std::optional<Attached> find(const records::LaneId& process) const;
  [[nodiscard]] const std::map<records::Attachment, records::AttachmentRow>& attachments() const {
    return attachments_;
  }

  // Returns the nodes that have a lane, attached or not.
  [[nodiscard]] std::vector<NodeId> nodes() const;
  // Removes the node's lane and cutoffs.
  void forget(NodeId node);
  // An enrolment outlasts the node's attachments and processes (records::Enrolment).
  [[nodiscard]] const std::set<NodeId>& enrolled() const { return enrolled_; }
  // Returns the enrolled nodes that some node may take for witnesses.
  [[nodiscard]] const std::set<NodeId>& witnesses() const { return witnesses_; }
  // A SUBACK may need all witnesses but two, so a further one would be a further risk.
  [[nodiscard]] bool has_room_for_witness() const { return witnesses_.size() < kWitnessesMax; }
  [[nodiscard]] records::Witnessing witnessing_of(NodeId node) const;
  // Returns whether the node is an attached witness, and not dismissed.
  [[nodiscard]] bool may_vouch(NodeId node) const;
  // Returns all such witnesses if `node` is attached and enrolled, and otherwise none.
  [[nodiscard]] std::vector<NodeId> witnesses_for(NodeId node) const;
  void set_enrolled(NodeId node, bool is_enrolled, records::Witnessing witnessing);

  // The cutoffs of a node outlast its processes (P-27).
  [[nodiscard]] const records::CutoffTable& cutoffs() const { return cutoffs_; }
  // Returns whether the cutoff is new.
  bool raise(const records::Cutoff& cutoff);
  // Returns the cutoffs of the batch's node, unless its process has applied them all.
  [[nodiscard]] records::Cutoffs missed_by(const records::PublishBatch& batch) const;

  // Returns the last accepted sequence of a lane, or nothing if the lane has no row. A shard needs
  // no attachment: its lane begins with its first message.
  [[nodiscard]] std::optional<records::LaneSequence> last(const records::LaneId& lane) const;
  void take(const records::LaneId& lane, records::LaneSequence last, records::ShardTime now);
  // The sessions up to this one have the lane's next message already (records::PublishSlice).
  [[nodiscard]] records::SessionNumber served(const records::LaneId& lane) const;
  void serve(const records::LaneId& lane, records::SessionNumber last) {
    change(lane).served = last;
  }

  [[nodiscard]] records::LaneSequence last_extended(const records::LaneId& lane) const {
    const auto found = lanes_.find(lane);
    return found == lanes_.end() ? records::LaneSequence() : found->second.last_extended;
  }
  void note_extended(const records::LaneId& lane, records::LaneSequence sequence) {
    change(lane).last_extended = sequence;
  }
  // Returns whether a broadcast or the end of an attachment has begun and is not finished.
  [[nodiscard]] bool has_slices_left() const;

 private:
  static constexpr std::size_t kWitnessesMax = 5;

  struct Lane : records::LaneRow {
    bool dirty = false;
  };

  // Returns the row of a lane, which may be new, and has it written at the next flush.
  [[nodiscard]] records::LaneRow& change(const records::LaneId& lane);
  void remove_former_lanes(const records::AttachmentRow& attaching);
  void note_enrolment(const records::LaneRow& row);

  const records::Keys& keys_;
  StateReader& reader_;
  StateWriter& writer_;
  std::map<records::Attachment, records::AttachmentRow> attachments_;
  std::map<records::Attachment, NodeId> lost_;
  std::map<records::LaneId, Lane> lanes_;
  records::CutoffTable cutoffs_;
  std::set<NodeId> enrolled_;
  std::set<NodeId> witnesses_;
  std::set<NodeId> dismissed_;
};

}  // namespace godwit::shard
