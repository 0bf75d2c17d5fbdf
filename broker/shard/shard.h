// A data shard: the deterministic state machine behind one Raft group. Entries of the log go in;
// rows and effects come out.
//
//   entry ──► apply ──► Effects (the leader's node does them)
//                └────► what has changed in memory ──► flush ──► one batch of rows
//
// Two replicas that have applied the same entries hold the same state, whenever each of them was
// flushed or restarted: nothing depends on a clock, on chance, or on what lies in memory.
//
// Owned by a shard thread, used on it. Pure.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "base/result.h"
#include "broker/records/command.h"
#include "broker/records/member_news.h"
#include "broker/records/message_record.h"
#include "broker/shard/courier.h"
#include "broker/shard/lanes.h"
#include "broker/shard/outboxes.h"
#include "broker/shard/retained_sweep.h"
#include "broker/shard/wills.h"

namespace godwit::shard {

// So many epochs a leader may give by itself between two entries (P-12).
inline constexpr std::uint64_t kEpochsAnEntry = std::uint64_t{1} << 20U;

struct ShardSetup {
  ShardId shard;
  std::uint32_t generation = 0;  // Of the state (P-15).
  HashKey hash_key;              // Of this process.
  // Of several nodes: what is retained is told (Kept), and groups know their members.
  bool is_clustered = false;
  std::uint16_t shard_count = 1;  // Of the cluster.
  BodyLimits bodies;
  // What one entry may do beside its commands: messages of ended sessions that it gives back, and
  // sessions that it lets expire. The next entry goes on.
  std::size_t take_back_max = 4096;
  std::size_t expire_max = 256;
};

// The replica cannot go on: what it has read or is told to apply is damaged, or of a later version.
// Nothing of it may be written any more.
struct ApplyError {
  std::string text;
};

class Shard {
 public:
  // `reader` shows what was flushed, also what is not written yet; it outlives the shard.
  Shard(const ShardSetup& setup, const storage::Reader& reader);

  // Once, before anything else.
  Result<void, ApplyError> load();

  // The next entry of the log: its index, and the bytes of records::Entry.
  Result<void, ApplyError> apply(std::uint64_t index, ByteView entry, Effects& effects);

  // Everything that has changed since the last one, as rows. From here on `reader` must show them.
  [[nodiscard]] storage::Batch flush();
  // How much that is, about (P-15 bounds it).
  [[nodiscard]] std::size_t unwritten_bytes() const;

  // The retained messages of this shard's topics, in no order: each record, and the time from which
  // its lifetime counts. Those whose lifetime is over are among them.
  using VisitRetained = std::function<void(records::ShardTime time, ByteView record)>;
  Result<void, ApplyError> for_each_retained(const VisitRetained& visit);

  // --- looking, for whoever leads --------------------------------------------------------------

  [[nodiscard]] ShardId id() const { return setup_.shard; }
  [[nodiscard]] records::ShardTime time() const { return counters_.time; }
  // An entry with a time at or after this has something to do; nothing: none has (P-14).
  [[nodiscard]] std::optional<records::ShardTime> next_deadline() const;
  // What was told of the sessions of a process, and may be lost: which former connections have to
  // end, and what is in flight. Changes nothing; views in it live until the next entry.
  void tell_again(records::Attachment attachment, Effects& effects);
  [[nodiscard]] const Lanes& lanes() const { return lanes_; }
  // The newest ownership that an entry has given.
  [[nodiscard]] records::Epoch last_epoch() const { return counters_.last_epoch; }
  [[nodiscard]] const Outboxes& outboxes() const { return outboxes_; }
  [[nodiscard]] const Wills& wills() const { return wills_; }
  // What clients keep here without being connected, in bytes of memory and without queues, about.
  [[nodiscard]] std::size_t session_bytes() const { return sessions_.bytes() + wills_.bytes(); }
  [[nodiscard]] Sessions& sessions() { return sessions_; }

 private:
  // One a command, in shard_*.cc.
  void operator()(const records::Attach& attach);
  void operator()(const records::Open& open);
  void operator()(const records::Fenced& fenced);
  void operator()(const records::Close& close);
  void operator()(const records::Subscribe& subscribe);
  void operator()(const records::Unsubscribe& unsubscribe);
  void operator()(const records::PublishBatch& batch);
  void operator()(const records::Qos2Receive& receive);
  void operator()(const records::Qos2Release& release);
  void operator()(const records::Acks& acks);
  void operator()(const records::WillSet& set);
  void operator()(const records::WillFire& fire);
  void operator()(const records::OutboxDone& done);
  void operator()(const records::OwnerLost& lost);
  void operator()(const records::RetainedBatch& batch);
  void operator()(const records::GroupAssign& assign);

  void begin_entry(records::ShardTime time, std::size_t entry_bytes);
  // Gives a session to a connection.
  void connect(DurableSession& session, const records::Open& open);
  // The session that is opened: the one that is there, or a new one.
  DurableSession& session_for(const records::Open& open);
  // Ends the session of a user who can no longer log in, and returns a new one for `open` (P-17).
  DurableSession& replace_abandoned(DurableSession& there, records::Open open);
  // Nobody is left who could still act for it.
  void begin_connection(DurableSession& session);
  void end_connection(DurableSession& session, bool keeps_will);
  void arm_will(DurableSession& session, const std::optional<records::Will>& will);
  // The connection that brought it has ended, and not by its client's DISCONNECT.
  void leave_will(DurableSession& session, const records::WillRow& will, records::ShardTime due);
  // It has, at one of the places for which it was meant.
  void will_arrived(records::WillNumber number);
  // It has no former owners any more (P-9).
  void end_session(DurableSession& session);
  // Of a subscription that has changed, was made or has ended.
  void tell_route(const DurableSession& session, std::string_view filter,
                  const std::optional<records::SubscriptionRecord>& before,
                  const std::optional<records::SubscriptionRecord>& after);
  // The same, for the group of a shared one.
  void change_member(const DurableSession& session, std::string_view filter,
                     const std::optional<records::SubscriptionRecord>& before,
                     const std::optional<records::SubscriptionRecord>& after);
  // Another ownership begins (P-8).
  void raise_epoch(DurableSession& session);
  // Those of its former owners who speak for it no more. Returns how many. `keeps_will`: theirs are
  // due now.
  template <class Predicate>
  std::size_t end_formers(DurableSession& session, const Predicate& has_ended,
                          bool keeps_will = true);
  void stop_expiry(DurableSession& session);
  // Shortens the expiry interval of absent sessions, counted from when their clients left.
  void limit_expiry(std::uint32_t seconds_max);
  void end_attachment(records::Attachment attachment);
  // `message` is what `record` says.
  void publish(ByteView record, const records::MessageRecord& message);
  // Retained messages of its topic that are read for this session are older, if any are read.
  static void note_live(const records::MessageRecord& message, DurableSession& session);
  // For this session alone; `copy` says how it has subscribed.
  void give(DurableSession& session, ByteView record, records::QueuedMessage copy);
  // It is its topic's retained message from now on.
  void keep(ByteView record, const records::MessageRecord& message);

  // What of a batch is not too old for the session by now.
  void give_retained(DurableSession& session, const records::RetainedBatch& batch,
                     const records::SubscriptionRecord& options);

  // A message that is being published: its body is kept once, and only if somebody gets it.
  struct Published {
    ByteView record;
    std::optional<records::BodyRef> body;
  };
  void give_copy(Published& published, DurableSession& session, records::QueuedMessage copy);
  // Says whether the entry that is applied denies this topic to the session.
  [[nodiscard]] bool is_denied(std::string_view topic, records::SessionNumber session) const;
  void give_to_subscribers(const records::MessageRecord& message, Published& published);
  // To the sessions of those groups that it names and that are here.
  void give_to_groups(const records::MessageRecord& message, Published& published);
  // From a group's session to one of its members; back to the group if that cannot have it.
  void give_to_member(ByteView record, const records::MessageRecord& message);
  // It does not get it, and has room for another. Null: it is no member any more.
  const DurableSession* free_member(const records::MessageRecord& message);
  void give_back(const Bodies::View& body, bool later = false);
  // As it is after it has waited here, for nobody yet; at QoS 0 if its lifetime is over
  // (grow_older). Nothing: the replica fails.
  [[nodiscard]] std::optional<records::MessageRecord> age(const Bodies::View& body);
  // The same, but nothing also if its lifetime is over.
  [[nodiscard]] std::optional<records::MessageRecord> take_waited(const Bodies::View& body);
  // Its next home is that shard, which may be this one.
  void pass_on(const records::MessageRecord& message, ShardId to, bool later = false);
  // Of several nodes (shard_members.cc).
  [[nodiscard]] static records::MemberNews::Kind standing_of(const DurableSession& session);
  void tell_groups(const DurableSession& session, records::MemberNews::Kind kind);
  // Those of sessions whose queue was full or is empty again.
  void tell_crowding();
  // The same, of a node alone: homes of groups hear it by way of the session's front.
  void tell_room(const DurableSession& session);
  void tell_group(const DurableSession& session, std::string_view filter,
                  const records::SubscriptionRecord& options, records::MemberNews news,
                  bool later = false);
  // `later`: in the next entry at the soonest, also in this shard.
  void tell_finished(bool later);
  void hear_of_member(const records::MessageRecord& message);
  [[nodiscard]] DurableSession& group_session(TenantId tenant, records::GroupId id);
  // Its members get what waits, as far as they have room.
  void serve(DurableSession& group);
  // Its session has no use for it any more. `later`: as in tell_group.
  void let_go(const records::QueuedMessage& message, bool in_flight, bool later = false);

  // Nothing, and the replica fails: it cannot be read.
  [[nodiscard]] std::optional<records::MessageRecord> take_message(BigEndianReader& from);
  void send(const records::Destinations& destinations, const records::OutboxRow& row,
            std::uint32_t& waiting);
  void save_qos2(const DurableSession& session, mqtt::PacketId packet_id,
                 const records::Qos2Row& row);
  void complete_qos2(DurableSession& session, mqtt::PacketId packet_id);
  void fail_with(std::string text);
  void tell(Event event) { effects_->events.push_back(std::move(event)); }

  ShardSetup setup_;
  records::Keys keys_;
  StateReader reader_;
  StateWriter writer_;
  records::ShardRow counters_;
  Bodies bodies_;
  Sessions sessions_;
  Courier courier_;
  Lanes lanes_;
  Outboxes outboxes_;
  Wills wills_;
  RetainedSweep retained_sweep_;
  std::set<std::pair<records::ShardTime, records::SessionNumber>> expiries_;
  std::uint64_t index_ = 0;               // Of the entry that is applied.
  Effects* effects_ = nullptr;            // The same.
  std::vector<records::Denial> denials_;  // The same.
  std::string error_;
};

}  // namespace godwit::shard
