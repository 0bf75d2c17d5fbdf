// A data shard is the deterministic state machine behind one Raft group. Entries of the log go in;
// rows and effects come out.
//
//   entry ──► apply ──► Effects (the leader's node does them)
//                └────► what has changed in memory ──► flush ──► one batch of rows
//
// Two replicas that have applied the same entries hold the same state, no matter when each was
// flushed or restarted. Nothing depends on a clock, on chance, or on what is cached in memory.
//
// A shard thread owns the shard, and only that thread uses it. The class is pure.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>

#include "base/result.h"
#include "broker/records/commands/command.h"
#include "broker/records/member_report.h"
#include "broker/records/message_record.h"
#include "broker/shard/delivery/groups.h"
#include "broker/shard/delivery/session_delivery.h"
#include "broker/shard/state/lanes.h"
#include "broker/shard/state/outboxes.h"
#include "broker/shard/state/retained/retained_sweep.h"
#include "broker/shard/state/wills.h"

namespace godwit::shard {

// The replica cannot continue: a row or an entry is damaged, or comes from a later version. The
// state of the replica must not be written any more.
struct ApplyError {
  std::string text;
};

class Shard {
 public:
  // `reader` shows all flushed rows, even those that are not written yet. It outlives the shard.
  Shard(const ShardSetup& setup, const storage::Reader& reader);

  // Loads the state. Call it once, before any other method.
  Result<void, ApplyError> load();

  // Applies the next entry of the log. `entry` is an encoded records::Entry.
  Result<void, ApplyError> apply(std::uint64_t index, ByteView entry, Effects& effects);

  // Returns all changes since the last flush as rows. From now on `reader` must show these rows.
  [[nodiscard]] storage::Batch flush();
  // Returns the approximate size of the changes that are not flushed yet (P-15 bounds it).
  [[nodiscard]] std::size_t unwritten_bytes() const;

  // Visits the retained messages of this shard's topics in no order, expired ones included. Each
  // record comes with the time from which its lifetime counts.
  using VisitRetained = std::function<void(records::ShardTime time, ByteView record)>;
  // With `steps`, a call reads only some rows. No entry may be applied between such calls.
  struct Steps {
    std::size_t rows_max = SIZE_MAX;
    // It is null at first, and again after the last step. One cursor lets the store read ahead.
    std::unique_ptr<storage::Cursor> cursor = nullptr;
  };
  Result<void, ApplyError> for_each_retained(const VisitRetained& visit, Steps* steps = nullptr);

  // --- queries for the leader --------------------------------------------------------------------

  [[nodiscard]] ShardId id() const { return setup_.shard; }
  [[nodiscard]] records::ShardTime time() const { return counters_.time; }
  // Returns the earliest time at which an entry has timed work to do, or nothing if there is no
  // such work (P-14).
  [[nodiscard]] std::optional<records::ShardTime> next_deadline() const;
  // Repeats the effects for the sessions of one process, because they may be lost: the fences of
  // former connections, and the messages in flight. The state does not change. Views in `effects`
  // are valid until the next entry.
  void tell_again(records::Attachment attachment, Effects& effects);
  [[nodiscard]] const Lanes& lanes() const { return lanes_; }
  // Returns the newest epoch that an entry has assigned.
  [[nodiscard]] records::Epoch last_epoch() const { return counters_.last_epoch; }
  [[nodiscard]] std::uint64_t last_version() const { return counters_.last_version; }
  [[nodiscard]] bool needs_level_4() const { return counters_.is_level_4 || last_version() > 0; }
  [[nodiscard]] const Outboxes& outboxes() const { return outboxes_; }
  [[nodiscard]] PayloadUses& payloads() { return payloads_; }
  [[nodiscard]] const Wills& wills() const { return wills_; }
  // Returns the approximate memory of sessions and wills, without queues. This memory stays in use
  // while the clients are not connected.
  [[nodiscard]] std::size_t session_bytes() const { return sessions_.bytes() + wills_.bytes(); }
  [[nodiscard]] Sessions& sessions() { return sessions_; }

 private:
  friend class Directory;  // It only reads.
  friend void forget_receipts(Shard& shard);

  // Each command has one overload, in commands/.
  void operator()(const records::Attach& attach);
  void operator()(const records::Open& open);
  void operator()(const records::Fenced& fenced);
  void operator()(const records::Close& close);
  void operator()(const records::Subscribe& subscribe);
  void operator()(const records::Unsubscribe& unsubscribe);
  void operator()(const records::PublishBatch& batch);
  void operator()(const records::PublishSlice& slice);
  void operator()(const records::Qos2Receive& receive);
  void operator()(const records::Qos2Release& release);
  void operator()(const records::Acks& acks);
  void operator()(const records::WillSet& set);
  void operator()(const records::WillFire& fire);
  void operator()(const records::OutboxDone& done);
  void operator()(const records::AwaitArrival& /*await*/) const {}
  void operator()(const records::OwnerLost& lost);
  void operator()(const records::RetainedBatch& batch);
  void operator()(const records::GroupAssign& assign) { groups_.assign(assign); }
  void operator()(const records::Purge& purge);
  void operator()(const records::Enrolment& enrolment);
  void operator()(const records::Requeue& requeue);
  void operator()(const records::Renew& renew);

  void begin_entry(records::ShardTime time, std::size_t entry_bytes);
  // Makes the connection of `open` the owner of the session.
  void connect(DurableSession& session, const records::Open& open);
  // Returns the session that `open` opens: the existing session, or a new one.
  DurableSession& session_for(const records::Open& open);
  // Ends the session of a user who can no longer log in, and returns a new one for `open` (P-17).
  DurableSession& replace_abandoned(DurableSession& there, records::Open open);
  // Starts to serve the session's connection, once no former owner can act for the session.
  void begin_connection(DurableSession& session);
  void end_connection(DurableSession& session, bool keeps_will);
  // Schedules the will of a connection that has ended without a DISCONNECT from its client.
  void leave_will(DurableSession& session, const records::WillRow& will, const access::Grant& grant,
                  records::ShardTime due);
  // Notes that the will has arrived at one of its destinations.
  void will_arrived(records::WillNumber number);
  // Ends a session, which must have no former owners left (P-9).
  void end_session(DurableSession& session);
  // Drops a slice of the messages of stalled sessions and of ended ones.
  void drop_slice();
  // Gives the session a new epoch, because its ownership changes (P-8).
  void raise_epoch(DurableSession& session);
  // Removes the former owners for which `has_ended` is true, and returns their number. With
  // `keeps_will`, their wills become due now.
  using HasEnded = std::function<bool(const records::Former&)>;
  std::size_t end_formers(DurableSession& session, const HasEnded& has_ended,
                          bool keeps_will = true);
  // Shortens the expiry interval of disconnected sessions, counted from the disconnection.
  void limit_expiry(std::uint32_t seconds_max);
  [[nodiscard]] records::Epoch next_epoch() const;
  // Ends an attachment, and cuts off the publishes of its connections (P-27).
  void detach(records::Attachment attachment);
  void raise(const records::Cutoff& cutoff);
  // Ends the connections of ended attachments, as many as this entry may (P-7).
  void end_lost_connections();
  void lose_owner(DurableSession& session, records::Attachment attachment);
  // `message` is the decoded `record`. The subscribers up to `served` have it already.
  void apply_publish(ByteView record, const records::MessageRecord& message,
                     records::SessionNumber served = {});
  // Stores the message as the retained message of its topic.
  void store_retained(ByteView record, const records::MessageRecord& message);

  ShardSetup setup_;
  records::Keys keys_;
  StateReader reader_;
  StateWriter writer_;
  records::ShardRow counters_;
  PayloadUses payloads_;
  Bodies bodies_;
  Sessions sessions_;
  Lanes lanes_;
  Outboxes outboxes_;
  Wills wills_;
  Histories histories_;
  DeadLetters letters_;
  SessionDelivery delivery_;
  RetainedSweep retained_sweep_;
  Expiries expiries_;
  CurrentEntry entry_;
  Copies copies_;
  Itineraries itineraries_;
  Groups groups_;
  std::set<records::SessionNumber> taken_over_;  // The sessions that have former owners.
  std::uint32_t expiry_seconds_max_ = 0;         // No client has a longer expiry interval.
  std::size_t lost_left_ = 0;  // This entry may end so many more lost connections.
};

}  // namespace godwit::shard
