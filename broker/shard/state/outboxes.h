// Outboxes holds the messages that this shard has promised to deliver to shards and nodes. Each
// destination has one lane, and every leader resends a message with the same sequence (P-3).
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "broker/records/commands/itinerary.h"
#include "broker/records/rows/keys.h"
#include "broker/records/rows/row.h"
#include "broker/shard/effects.h"
#include "broker/shard/store/payload_uses.h"
#include "broker/shard/store/state_reader.h"
#include "broker/shard/store/state_writer.h"

namespace godwit::shard {

// Requires that the row has an origin.
[[nodiscard]] inline records::Origin origin_of(const records::OutboxRow& row) {
  return {*row.origin, row.session, row.packet_id, row.will};
}

class Outboxes {
 public:
  Outboxes(const records::Keys& keys, StateReader& reader, StateWriter& writer,
           PayloadUses& payloads)
      : keys_(keys), reader_(reader), writer_(writer), payloads_(payloads) {}
  void load();
  // Gives the writer the messages that still wait. Most leave before that, and never become a row.
  void flush();
  [[nodiscard]] std::size_t unwritten_bytes() const { return unwritten_bytes_; }

  // Adds a message and returns its sequence in the destination's lane.
  records::LaneSequence add(const records::Destination& destination, records::OutboxRow row);
  // Returns the sequence that the next message gets.
  [[nodiscard]] records::LaneSequence next(const records::Destination& destination) const;
  // Returns the sequence of the newest message, or 0 if there has been none.
  [[nodiscard]] records::LaneSequence last(const records::Destination& destination) const {
    return records::LaneSequence(next(destination).value() - 1);
  }
  // Returns the sequence of the newest message that has left the outbox, or 0.
  [[nodiscard]] records::LaneSequence last_done(const records::Destination& destination) const {
    const auto found = boxes_.find(destination);
    return records::LaneSequence(found == boxes_.end() ? 0 : found->second.first.value() - 1);
  }
  // Removes and returns the rows up to `done.sequence`, which the destination has acknowledged.
  [[nodiscard]] std::vector<records::OutboxRow> done(const records::OutboxDone& done);

  // Keeps the rows up to `done.sequence` as parked (P-30). Returns those that were not yet, as they
  // were but without their messages.
  [[nodiscard]] std::vector<records::OutboxRow> park(const records::OutboxDone& done);
  // Returns 0, or a sequence up to which all messages are parked or gone.
  [[nodiscard]] records::LaneSequence last_parked(const records::Destination& destination) const {
    const auto found = boxes_.find(destination);
    return found == boxes_.end() ? records::LaneSequence() : found->second.parked;
  }
  // Works as `waits`, but parked messages do not count.
  [[nodiscard]] bool is_awaited(const records::Destination& destination,
                                records::LaneSequence until) const {
    return waits(destination, until) && last_parked(destination) < until;
  }
  // Removes the position of a destination for which nothing waits.
  void forget(const records::Destination& destination);
  // Visits the messages that have to be sent or resent, in order.
  template <class Visit>
  void for_each(Visit visit) const {
    for (const auto& [destination, box] : boxes_) {
      records::LaneSequence sequence = box.first;
      for (const records::OutboxRow& row : box.rows) {
        visit(destination, sequence, row);
        sequence = records::after(sequence);
      }
    }
  }
  // Returns null if the message is not in the outbox.
  [[nodiscard]] const records::OutboxRow* find(const records::Destination& destination,
                                               records::LaneSequence sequence) const;
  // Says whether the outbox holds a message with a sequence up to `until`.
  [[nodiscard]] bool waits(const records::Destination& destination,
                           records::LaneSequence until) const;
  // Returns the sequence of the newest message of each outbox that has any.
  [[nodiscard]] std::map<records::Destination, records::LaneSequence> lasts() const;
  // Says whether a copy of the message of this origin waits (P-24).
  [[nodiscard]] bool has_copy_of(const records::Origin& origin) const {
    return origins_.contains(origin);
  }
  // Says whether a message waits that only feature level 3 knows.
  [[nodiscard]] bool has_ordered() const;
  // Says whether any message waits for a shard.
  [[nodiscard]] bool wait_for_shards() const;
  // Returns the total size of the waiting messages.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  [[nodiscard]] std::size_t parked_bytes() const { return parked_bytes_; }

 private:
  struct Box {
    records::LaneSequence first{1};  // Sequence of the first row; the others follow without gaps.
    std::deque<records::OutboxRow> rows;
    records::LaneSequence written;  // The last sequence at the last flush.
    records::LaneSequence parked;
  };

  const records::Keys& keys_;
  StateReader& reader_;
  StateWriter& writer_;
  PayloadUses& payloads_;
  std::map<records::Destination, Box> boxes_;
  std::multiset<records::Origin> origins_;  // One for each row that has an origin.
  std::size_t bytes_ = 0;
  std::size_t parked_bytes_ = 0;
  std::size_t unwritten_bytes_ = 0;
};

}  // namespace godwit::shard
