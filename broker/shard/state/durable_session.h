// A DurableSession is a persistent session in its shard, including where its client is connected.
//
// The shard's Sessions object owns it and uses it on the shard's thread.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/containers/fifo.h"
#include "broker/mqtt/text/connector_names.h"
#include "broker/mqtt/text/gateway_names.h"
#include "broker/records/rows/row.h"
#include "broker/routing/route_table.h"
#include "broker/routing/topic_index.h"
#include "broker/session/subscription_list.h"
#include "broker/shard/effects.h"
#include "broker/shard/mutant.h"
#include "broker/shard/state/members.h"
#include "broker/shard/state/queue.h"
#include "broker/shard/state/retained/retained_reads.h"

namespace godwit::shard {

struct InFlight {
  records::QueueSequence sequence;
  records::WindowRow row;
  // The value of DurableSession::issued when this packet id was assigned; 0 if the message was
  // loaded from the store. It shows without a search that the next packet id is free.
  std::uint64_t issue = 0;
  bool stored = false;  // The store has a row for this message.
  bool dirty = true;    // The row in the store is missing or out of date.
};

struct ReceivedQos2 : records::Qos2Row {
  std::optional<records::Qos2Row> stored = {};  // The row as the store has it.
};

// Returns true if `open` comes from another user than `owner`, a session's row or an Open (P-17).
// The subject of an authenticator is not the user who has proven the same name by a password.
template <class Owning>
[[nodiscard]] bool is_stranger_to(const Owning& owner, const records::Open& open) {
  return owner.user_name != open.user_name ||
         (!open.login.grant.empty() && owner.login.grant.empty() && owner.by_certificate != true);
}

// No front asks for a counted session of this user on behalf of a client.
[[nodiscard]] inline bool is_of_connector(const records::Open& open) {
  return open.choices.is_counted && open.user_name == mqtt::kConnectorUser;
}

struct DurableSession {
  records::SessionNumber number;
  records::SessionRow row;
  routing::Subscriber slot;  // The session's id in the topic index.
  FilterId group_filter;     // Filter in the index of groups, once the group has had a member.
  session::SubscriptionList subscriptions;
  Fifo<InFlight> window;      // Messages in flight, ordered by sequence.
  std::uint32_t used = 0;     // Part of the Receive Maximum that this connection uses.
  std::size_t to_resend = 0;  // Messages in the window not yet sent on this connection.
  std::uint64_t issued = 0;   // Number of packet ids assigned since the state was loaded.
  Queue queue;
  std::uint64_t window_bytes = 0;  // Total size of the messages in the window.
  std::map<mqtt::PacketId, ReceivedQos2> received_qos2;
  RetainedReads reads;
  // The members, if this is the session of a shared group in a cluster. It is null for a client,
  // and for a group on a single node, whose home keeps track of the members.
  std::unique_ptr<Members> members;
  // A group on a single node has this second session for messages that no present member may see.
  // It is null until there is such a message.
  DurableSession* aside = nullptr;
  // Shared subscriptions, by filter. Their messages come through the groups, not by a match here.
  // A group that has been asked to refuse has its own filter here, at QoS 0.
  std::map<std::string, records::SubscriptionRecord, std::less<>> shared;
  // StraightMessages::count has seen the window before this sequence. That only saves work.
  records::QueueSequence counted_before;
  // True while wills of the connected client are due or in transit (state/wills.h).
  bool awaits_wills = false;
  bool counts_for_tenant = false;  // See TenantSessions::count.
  bool stored = false;
  bool dirty = false;

  [[nodiscard]] bool connected() const { return row.attachment != records::Attachment(); }
  // Says whether the client is connected, no former owner can still act for the session (P-9), and
  // no earlier will of the client is still due or in transit (P-22).
  [[nodiscard]] bool deliverable() const {
    return connected() && (row.formers.empty() || planted(Mutant::kOpensBeforeFenced)) &&
           !awaits_wills;
  }
  // Returns the end of the window if no message has this id. Clients acknowledge in order, so the
  // first one nearly always has it.
  [[nodiscard]] Fifo<InFlight>::iterator in_flight(mqtt::PacketId id) {
    return std::ranges::find(window, id, [](const InFlight& one) { return one.row.packet_id; });
  }
  // Says whether shared groups may give messages to the session.
  [[nodiscard]] bool takes_shares() const { return deliverable() && !row.is_crowded; }
  // Says whether a member holds so much that it should get nothing more straight. The rest of its
  // window takes what a node sends until it hears of that, which is the allowance of two hints.
  [[nodiscard]] bool is_behind() const {
    return used >= records::kMemberWindowMax &&
           used + 2U * records::kMemberWindowMax >= row.receive_maximum;
  }
  // Says whether the session has ended with its connection but still has former owners. The next
  // connection has to wait for them too (P-9).
  [[nodiscard]] bool waits_for_formers() const {
    return !connected() && row.expiry_interval_seconds == 0 && !row.formers.empty();
  }
  // The session is a part of a group, but not the first.
  [[nodiscard]] bool is_further_part() const {
    return row.part.index > 0 && row.client_id.starts_with('\0');
  }
  // These two concern a further part of a group (delivery/bare_parts.cc).
  [[nodiscard]] bool is_bare_part() const {
    return is_further_part() && (members == nullptr || members->empty());
  }
  [[nodiscard]] bool awaits_first_part() const {
    return is_further_part() && row.asked_before != records::QueueSequence();
  }
  [[nodiscard]] bool is_connector() const {
    return row.is_counted && row.user_name == mqtt::kConnectorUser;
  }
  [[nodiscard]] bool is_history() const { return row.history.keep_seconds != 0; }
  // The sequences of a history have no gaps.
  [[nodiscard]] std::uint64_t first_kept() const {
    return row.next_sequence.value() - queue.size();
  }
  // Returns whether the client's QoS 2 message with this id, or any, is still on its way.
  [[nodiscard]] bool has_under_way(mqtt::PacketId id = mqtt::kNoPacketId) const {
    const auto [first, end] = id == mqtt::kNoPacketId
                                  ? std::pair(received_qos2.begin(), received_qos2.end())
                                  : received_qos2.equal_range(id);
    return std::any_of(first, end, [](const auto& one) { return one.second.waiting > 0; });
  }
  // The session of an HTTP key never gets to its PUBCOMP. So its PUBREC waits until the message has
  // reached all destinations, or the sender's next message could overtake it (ADR 0035).
  [[nodiscard]] bool withholds_pubrec(mqtt::PacketId id) const {
    return mqtt::is_of_http_key(row.client_id) && has_under_way(id);
  }
  // A group outlives its clean members, so their routes stay plain.
  [[nodiscard]] TenantId tenant_of_route(std::string_view filter,
                                         const records::SubscriptionRecord& options) const {
    if (mqtt::TopicFilter::from_checked(filter).is_shared()) {
      return routing::with_part(row.tenant,
                                {0, options.group ? options.group->parts : std::uint8_t{1}});
    }
    return routing::with_part(row.has_clean_routes ? routing::toggle_clean(row.tenant) : row.tenant,
                              row.part);
  }
  [[nodiscard]] Owner owner() const { return {row.attachment, row.connection, number, row.epoch}; }
  [[nodiscard]] Fence fence_of(const records::Former& former) const {
    return {{former.attachment, former.connection, number, former.epoch}, owner()};
  }
};

}  // namespace godwit::shard
