// Groups is a shard's part in shared groups (P-11), as the shard of a group and as that of a
// member. groups.cc moves their messages, and group_members.cc the reports about their members.
// bare_parts.cc handles the parts that have none.
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <functional>

#include "broker/records/member_report.h"
#include "broker/shard/delivery/copies.h"
#include "broker/shard/delivery/itineraries.h"
#include "broker/shard/state/expiries.h"

namespace godwit::shard {

// Says whether a shared group may give messages to this member.
[[nodiscard]] records::MemberReport::Kind standing_of(const DurableSession& session);
// On a single node, tells the homes of a session's groups whether its queue has room. The event
// reaches them through the session's front.
void tell_room(const DurableSession& session, const ShardSetup& setup, Effects& effects);

class Groups {
 public:
  struct Needs {
    const ShardSetup& setup;
    const records::ShardRow& counters;
    CurrentEntry& entry;
    Sessions& sessions;
    Expiries& expiries;
    Bodies& bodies;
    SessionDelivery& delivery;
    Copies& copies;
    Itineraries& itineraries;
    std::function<void(DurableSession&)> end_session;
  };
  explicit Groups(Needs needs) : needs_(std::move(needs)) {}

  // --- in the shard of a member ------------------------------------------------------------------

  // Tells a shared group that a subscription to it was made, changed or removed.
  void change_member(const DurableSession& session, std::string_view filter,
                     const std::optional<records::SubscriptionRecord>& before,
                     const std::optional<records::SubscriptionRecord>& after);
  // Gives a group's message to its target member, or back to the group if that member cannot take
  // it. With `is_straight`, the message has not passed the group's shard.
  void give_to_member(ByteView record, const records::MessageRecord& message,
                      bool is_straight = false);
  // Tells the group that the target member does not get this message and can take another. Returns
  // the member's session, or null if that session is no longer a member.
  const DurableSession* free_member(const records::MessageRecord& message);
  void tell_groups(const DurableSession& session, records::MemberReport::Kind kind);
  // Informs the groups of each session whose queue has become full or is empty again, or whose
  // straight messages have begun to count.
  void tell_crowding();
  // With `later`, a group gets the report in the next entry at the earliest, even in this shard.
  void tell_finished(bool later);
  // Releases a message that its session no longer needs. A message of a shared group may return to
  // the group, and the result says whether it has; `later` works as above.
  bool let_go(const records::QueuedMessage& message, bool in_flight, bool later = false);

  // --- in the shard of a group -------------------------------------------------------------------

  void assign(const records::GroupAssign& assign);
  // Gives the message to each group that it names, if the group's session is in this shard.
  void give_to_groups(const records::MessageRecord& message, Published& published);
  // Makes the groups that a process's message names, because it may come before the first member's
  // report. A message that a shard gives back ends with its group instead.
  void expect(const records::MessageRecord& message);
  void hear(const records::MessageRecord& message);
  // A further part without members asks the first one whether their group goes on.
  void ask_first_part(DurableSession& part);

 private:
  [[nodiscard]] DurableSession& group_session(TenantId tenant, records::GroupId id);
  void tell_group(const DurableSession& session, const Share& share,
                  const records::SubscriptionRecord& options, records::MemberReport news,
                  bool later = false);
  void send(TenantId tenant, const records::Target& target, const records::MemberReport& news,
            bool later);
  void hear_of_member(const records::MessageRecord& message, records::MemberReport news);
  void give_back(const Bodies::View& body, bool later = false);
  void pass_to_group(records::MessageRecord message, records::GroupId group, ShardId shard,
                     bool later);

  void tell_part(TenantId tenant, records::GroupId to, const records::MemberReport& news);
  void answer_part(TenantId tenant, records::GroupId first, records::MemberReport news);
  void hear_first_part(TenantId tenant, records::GroupId id, const records::MemberReport& news);
  void ask_again_after(DurableSession& part, std::chrono::seconds pause);
  void stop_asking(DurableSession& part);
  // Hands over or drops some of the messages that were asked about. Returns whether none is left.
  bool give_up_some(DurableSession& part, const records::MemberReport& answer);

  // Returns the message without its groups, and with its lifetime reduced by the time that it has
  // waited here. An expired message has QoS 0 (grow_older). Returns nothing, and the replica fails,
  // if the record cannot be read.
  [[nodiscard]] std::optional<records::MessageRecord> age(const Bodies::View& body);
  // Works like age(), but also returns nothing if the message has expired.
  [[nodiscard]] std::optional<records::MessageRecord> take_waited(const Bodies::View& body);
  // Gives the group's queued messages to its members, as far as they have room.
  void serve(DurableSession& group);

  Needs needs_;
};

}  // namespace godwit::shard
