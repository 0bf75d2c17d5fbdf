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
#include <set>
#include <string>

#include "base/result.h"
#include "broker/records/commands/command.h"
#include "broker/records/member_report.h"
#include "broker/records/message_record.h"
#include "broker/shard/delivery/session_delivery.h"
#include "broker/shard/state/lanes.h"
#include "broker/shard/state/outboxes.h"
#include "broker/shard/state/retained_sweep.h"
#include "broker/shard/state/wills.h"

namespace godwit::shard {

// A leader may assign this many epochs by itself between two entries (P-12).
inline constexpr std::uint64_t kEpochsAnEntry = std::uint64_t{1} << 20U;

struct ShardSetup {
  ShardId shard;
  std::uint32_t generation = 0;  // Generation of the state (P-15).
  HashKey hash_key;              // Hash key of this process.
  // In a cluster the shard reports RetainedStored events, and groups know their members.
  bool is_clustered = false;
  std::uint16_t shard_count = 1;  // Number of shards in the cluster.
  BodyLimits bodies;
  // These limits bound the work that one entry does in addition to its commands: the number of
  // messages of ended sessions that it releases, and the number of sessions that it expires. The
  // next entry continues the work.
  std::size_t take_back_max = 4096;
  std::size_t expire_max = 256;
};

// The replica cannot continue: a row or an entry is damaged, or comes from a later version. The
// state of the replica must not be written any more.
struct ApplyError {
  std::string text;
};

// Says whether a shared group may give messages to this member.
[[nodiscard]] records::MemberReport::Kind standing_of(const DurableSession& session);
// On a single node, tells the homes of a session's groups whether its queue has room. The event
// reaches them through the session's front.
void tell_room(const DurableSession& session, const ShardSetup& setup, Effects& effects);
// Records a live message that arrives while retained messages are read for the session. The older
// retained message of its topic is then skipped.
void note_live(const records::MessageRecord& message, DurableSession& session);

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
  Result<void, ApplyError> for_each_retained(const VisitRetained& visit);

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
  void operator()(const records::GroupAssign& assign);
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
  // Tells a shared group that a subscription to it was made, changed or removed.
  void change_member(const DurableSession& session, std::string_view filter,
                     const std::optional<records::SubscriptionRecord>& before,
                     const std::optional<records::SubscriptionRecord>& after);
  // Gives the session a new epoch, because its ownership changes (P-8).
  void raise_epoch(DurableSession& session);
  // Removes the former owners for which `has_ended` is true, and returns their number. With
  // `keeps_will`, their wills become due now.
  using HasEnded = std::function<bool(const records::Former&)>;
  std::size_t end_formers(DurableSession& session, const HasEnded& has_ended,
                          bool keeps_will = true);
  void stop_expiry(DurableSession& session);
  // Shortens the expiry interval of disconnected sessions, counted from the disconnection.
  void limit_expiry(std::uint32_t seconds_max);
  // Ends the connections of ended attachments, as many as this entry may (P-7).
  void end_lost_connections();
  void lose_owner(DurableSession& session, records::Attachment attachment);
  // `message` is the decoded `record`. The subscribers up to `served` have it already.
  void apply_publish(ByteView record, const records::MessageRecord& message,
                     records::SessionNumber served = {});
  // Gives a message to this session only. `copy` holds the options of the subscription.
  void give(DurableSession& session, ByteView record, records::QueuedMessage copy);
  // Stores the message as the retained message of its topic.
  void store_retained(ByteView record, const records::MessageRecord& message);

  // Gives the session those retained messages of the batch that are not outdated for it.
  void give_retained(DurableSession& session, const records::RetainedBatch& batch,
                     const records::SubscriptionRecord& options);

  // A message that is being published. Its body is stored once, and only if a session gets it.
  struct Published {
    ByteView record;
    std::optional<records::BodyRef> body;
    records::SessionNumber served = {};
  };
  void give_copy(Published& published, DurableSession& session, records::QueuedMessage copy);
  void give_to_subscribers(const records::MessageRecord& message, Published& published,
                           std::vector<Receiver>& receivers);
  // Gives the message to each group that it names, if the group's session is in this shard.
  void give_to_groups(const records::MessageRecord& message, Published& published);
  // Gives a group's message to its target member, or back to the group if that member cannot take
  // it. With `is_straight`, the message has not passed the group's shard.
  void give_to_member(ByteView record, const records::MessageRecord& message,
                      bool is_straight = false);
  // Tells the group that the target member does not get this message and can take another. Returns
  // the member's session, or null if that session is no longer a member.
  const DurableSession* free_member(const records::MessageRecord& message);
  void give_back(const Bodies::View& body, bool later = false);
  // Returns the message without its groups, and with its lifetime reduced by the time that it has
  // waited here. An expired message has QoS 0 (grow_older). Returns nothing, and the replica fails,
  // if the record cannot be read.
  [[nodiscard]] std::optional<records::MessageRecord> age(const Bodies::View& body);
  // Works like age(), but also returns nothing if the message has expired.
  [[nodiscard]] std::optional<records::MessageRecord> take_waited(const Bodies::View& body);
  // Passes the message to the shard `to`, which may be this shard.
  void pass_on(const records::MessageRecord& message, ShardId to, bool later = false);
  // The following methods (commands/members.cc) implement the shared groups of a cluster.
  void tell_groups(const DurableSession& session, records::MemberReport::Kind kind);
  // Informs the groups of each session whose queue has become full or is empty again, or whose
  // straight messages have begun to count.
  void tell_crowding();
  void tell_group(const DurableSession& session, std::string_view filter,
                  const records::SubscriptionRecord& options, records::MemberReport news,
                  bool later = false);
  // With `later`, a group gets the report in the next entry at the earliest, even in this shard.
  void tell_finished(bool later);
  void hear_of_member(const records::MessageRecord& message);
  [[nodiscard]] DurableSession& group_session(TenantId tenant, records::GroupId id);
  // Gives the group's queued messages to its members, as far as they have room.
  void serve(DurableSession& group);
  // Releases a message that its session no longer needs. A message of a shared group may return to
  // the group, and the result says whether it has; `later` works as in tell_group.
  bool let_go(const records::QueuedMessage& message, bool in_flight, bool later = false);

  // Reads the next message. Returns nothing, and the replica fails, if it cannot be read.
  [[nodiscard]] std::optional<records::MessageRecord> take_message(BigEndianReader& from);
  void send(const records::Destinations& destinations, const records::OutboxRow& row,
            std::uint32_t& waiting);
  // Stores a message that has an itinerary and sends its live copies, or takes a receipt (P-24).
  void follow_itinerary(const records::MessageRecord& message);
  // Tells the QoS 2 exchange or will of a row that one of its destinations has the message.
  void arrived(const records::OutboxRow& row);
  void complete_qos2(DurableSession& session, mqtt::PacketId packet_id);
  void fail_with(std::string text);
  void tell(Event event);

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
  DeadLetters letters_;
  SessionDelivery delivery_;
  RetainedSweep retained_sweep_;
  std::set<std::pair<records::ShardTime, records::SessionNumber>> expiries_;
  std::set<records::SessionNumber> taken_over_;  // The sessions that have former owners.
  std::uint32_t expiry_seconds_max_ = 0;         // No client has a longer expiry interval.
  std::size_t lost_left_ = 0;             // This entry may end so many more lost connections.
  std::uint64_t index_ = 0;               // Index of the entry that is being applied.
  Effects* effects_ = nullptr;            // Effects of the entry that is being applied.
  std::vector<records::Denial> denials_;  // Denials of the entry that is being applied.
  std::string error_;
};

}  // namespace godwit::shard
