// InShard is a front's state for a session that lives in a shard (broker/shard): the shard, and the
// ownership under which this connection acts for the session.
//
// Thread: the front's.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "base/containers/fifo.h"
#include "base/time.h"
#include "broker/front/state/pending_connect.h"
#include "broker/mqtt/types/reason_code.h"
#include "broker/records/commands/command.h"
#include "broker/records/shard_mail.h"
#include "broker/session/packet_id_set.h"

namespace godwit::front {

struct InShard {
  ShardId shard;
  // Every command starts with this ownership (P-8). Session 0 means that only the shard's leader
  // knows this client (P-12).
  records::Owned by;
  records::ConnectionNumber connection;
  // The time at which the session was opened on this front. The client got earlier messages
  // elsewhere, or not at all.
  Instant opened{};
  std::uint64_t serial = 0;                 // That of records::Presence.
  std::uint32_t opened_expiry_seconds = 0;  // The Session Expiry Interval that the shard knows.
  // The last queue sequence number that has arrived here; a leader may resend messages (P-8).
  records::QueueSequence taken;
  // The packet ids whose QoS 2 PUBLISH or PUBREL has no reply yet. A shard that gets a request
  // twice replies twice, and only the first reply goes to the client.
  session::PacketIdSet unanswered;
  // MQTT-4.6.0-3: the ids of unanswered QoS 2 publishes in their order, and those of them that the
  // shard has decided. If a reply is lost between nodes, later ones come before its repeat.
  Fifo<mqtt::PacketId> pubrec_order;
  session::PacketIdSet decided;
  // These resent QoS 2 publishes were refused. The PUBREC carries the reason code once the shard
  // has released its state for the packet id.
  std::map<mqtt::PacketId, mqtt::ReasonCode> refused;
  // The packet ids whose PUBREC has no PUBREL yet.
  session::PacketIdSet unreleased;
  // The packet ids whose PUBREL was sent before the first message arrived from the shard.
  session::PacketIdSet released_at_start;
  // If false, the shard holds only the will and the presence of a clean session, which must outlast
  // this process (P-5). If true, it also holds subscriptions, queue, window and QoS 2 ids,
  // even for a session that ends with its connection.
  bool holds_session = false;
  bool acks_have_time = false;  // The last delivery has said so.
  bool is_counted = false;      // The shard wants to know why a message was not accepted.
  records::QueuedQos0 queued_qos0 = records::QueuedQos0::kNone;
  bool is_renewed = false;  // The login is newer than that in the Open of a registered client.
  // If false, the client's DISCONNECT has discarded the will, so the shard drops it too (P-5).
  bool keeps_will = true;
  std::uint32_t open_receives = 0;  // So many QoS 2 publishes and releases have no outcome yet.
  // A copy of the will that the shard holds. Connected subscribers get it when this process stops.
  std::optional<ArmedWill> will;
  // Another connection owns the session, so the front sends no more commands for it.
  bool is_fenced = false;
  // The client has sent DISCONNECT, or is moved. The connection is closed only when the session's
  // shard has committed that. So a client that waits for the close finds the session as it left it,
  // also at another node or after a crash.
  bool said_farewell = false;
  // The client may see all topics except those that begin with '$', so delivery needs no check.
  bool all_topics_allowed = false;
  // Number of the client's SUBSCRIBEs and UNSUBSCRIBEs without a reply yet
  // (packets/subscribe/subscribe_order.h).
  std::uint32_t open_subscribes = 0;
  // The session's QoS 2 publishes before this count of packets/publish_order.h have reached their
  // destinations; 0 means that those of an earlier connection may not have.
  std::uint64_t arrived_before = 0;
  // This request waits until the messages on the shard's way have arrived (fanout/way_change.h).
  std::unique_ptr<records::Request> deferred;
  bool has_retained = false;  // The client has published with RETAIN on this connection.
  bool changes_way = false;
  bool keeps_no_local = false;  // QoS 0 publishes wait for this change of way too.
  bool has_had_direct = false;  // The session has had a filter at QoS 0 during this connection.
  // The client's next packet waits for those replies, or for earlier publishes.
  bool is_held_in_order = false;
  // The number of queued messages that may still be counted as the cost of the session's admission.
  // The limit keeps one client with a very long queue from slowing the admission of all others.
  std::uint16_t backlog_uncounted = 2'000;
  std::uint16_t last_event = 0;  // The place of the last client event within this connection.
  // Retained messages are going to the session's queue. The next slice waits for an empty queue.
  bool takes_retained = false;
  std::uint64_t retained_batches = 0;  // Number of retained batches sent to the shard.
};

}  // namespace godwit::front
