// What a front knows of a session that lives in a shard (broker/shard): where it is, and under
// which ownership this connection speaks for it.
//
// Thread: the front's.
#pragma once

#include <map>
#include <optional>

#include "base/time.h"
#include "broker/front/pending_connect.h"
#include "broker/mqtt/reason_code.h"
#include "broker/records/command.h"
#include "broker/session/packet_id_set.h"

namespace godwit::front {

struct InShard {
  ShardId shard;
  // In front of every command (P-8). Session 0: only the shard's leader knows this client (P-12).
  records::Owned by;
  records::ConnectionNumber connection;
  Instant opened{};  // Here. What was published before, its client had elsewhere, or not at all.
  // Of its queue, what has come here last: a leader may say what it has said before (P-8).
  records::QueueSequence taken;
  // QoS 2 publishes whose PUBLISH or PUBREL waits for its answer. A shard may have been asked
  // twice, and answers twice.
  session::PacketIdSet unanswered;
  // Repeats of such that were refused: why, as their PUBREC will say when the shard has let go of
  // what it had.
  std::map<mqtt::PacketId, mqtt::ReasonCode> refused;
  // Of messages to the client: their PUBREL went out on this connection, and nothing came back yet.
  // A shard may say it twice, and a client is told once (MQTT-4.4.0-1).
  session::PacketIdSet released;
  // False: only the will of a clean session is there, so that it is published whatever becomes of
  // this process (P-5). True: subscriptions, queue, window and QoS 2 ids too, also of a session
  // that ends with its connection.
  bool holds_session = false;
  // False: its client has said goodbye, and the will goes with the connection (P-5).
  bool keeps_will = true;
  // The will that its shard keeps, for those who watch while this process stops.
  std::optional<ArmedWill> will;
  // Nothing more is to be said of it: it was closed, or another connection owns it.
  bool is_over = false;
  // Its client has said goodbye on this connection. In a cluster that is closed when the session's
  // shard knows: who waits for that and comes back at another node finds the session as it was
  // left.
  std::optional<records::ConnectionNumber> farewell;
  // Its connection has ended, and not all that it has published is safe.
  bool is_publishing = false;
  // Its client may see every topic but those that begin with '$': nothing to ask at delivery.
  bool all_topics_allowed = false;
  // SUBSCRIBEs and UNSUBSCRIBEs that its client has no answer to (subscribe_order.h).
  std::uint32_t open_subscribes = 0;
  // The next packet of its client waits for those answers, or for earlier publishes.
  bool is_held_in_order = false;
  // So many more of the messages that had waited for it count as the cost of its admission. One
  // client with a very long queue does not slow down the admission of all others.
  std::uint16_t backlog_uncounted = 2'000;
  // Retained messages are on their way to its queue; the next slice waits until that is empty.
  bool takes_retained = false;
  std::uint64_t retained_batches = 0;  // That were asked of its shard.
};

}  // namespace godwit::front
