// The events that a shard sends to the front that has a session's connection. They are plain
// values; in a cluster they travel from the shard's leader to the owner of the connection.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "base/bytes.h"
#include "broker/records/commands/command.h"

namespace godwit::records {

// The addressee of an event: the process that owns a session, and the epoch of that ownership.
struct Owner {
  Attachment attachment;
  ConnectionNumber connection;
  SessionNumber session;  // 0 means a registered client, which has no session in the shard.
  Epoch epoch;
  friend bool operator==(const Owner&, const Owner&) = default;
};

// CONNACK may go out: no former owner is left that could still act (P-9).
struct Opened {
  Owner owner;
  bool session_present = false;
  // The subscriptions of a resumed session. The leader looks them up.
  std::vector<Subscribe::One> subscriptions = {};
  std::uint64_t client_hash = 0;  // The hash in message records. The leader looks it up too.
  std::uint64_t serial = 0;       // That of the connection's Presence (rows/row.h).
  bool is_counted = false;        // The shard has accepted the QueueChoices of the Open.
  QueuedQos0 queued_qos0 = QueuedQos0::kNone;
};
enum class OpenRefusal : std::uint8_t {
  kAttachmentEnded,  // The node has to attach anew (P-7).
  kNotAuthorized,    // The session belongs to another principal (P-17): 0x85.
  kNoRoom,           // The session would be new, and sessions are at their memory limit: 0x89.
  kTakenOver,        // The registered client has a newer connection elsewhere: 0x8E.
  kTenantFull,       // The session would be new, and its tenant is at its quota: 0x97.
};
struct OpenRefused {
  Attachment attachment;
  ConnectionNumber connection;
  OpenRefusal reason = OpenRefusal::kAttachmentEnded;
};
// Tells the former owner to close its connection and then to send Fenced.
struct Fence {
  Owner former;
  Owner by;  // The new owner, which waits for the Fenced.
};

// PUBREC may go out.
struct Qos2Received {
  Owner owner;
  mqtt::PacketId packet_id;
};
// PUBCOMP may go out. If `known` is false, the packet id was not in use (0x92).
struct Qos2Completed {
  Owner owner;
  mqtt::PacketId packet_id;
  bool known = true;
};
// PUBREL is to be sent (again).
struct SendPubrel {
  Owner owner;
  mqtt::PacketId packet_id;
  bool known = true;  // False if the PUBREC matched no message in flight (0x92).
};
// The client has acknowledged a message with the wrong packet for its QoS: a protocol error.
struct WrongAck {
  Owner owner;
  mqtt::PacketId packet_id;
};

// A message that a shared group gave to this session is not delivered, because it has expired or
// the queue was full. The group may give the session another message.
struct ShareFreed {
  enum class Room : std::uint8_t {
    kForOne = 0,
    // The session's queue is full, so none of its groups gives it messages until kAgain (single
    // node only).
    kNone = 1,
    kAgain = 2
  };
  Owner owner;
  std::string filter;  // The session's subscription, "$share/…"; empty means all of them.
  Room room = Room::kForOne;
};

using SessionEvent = std::variant<Opened, OpenRefused, Fence, Qos2Received, Qos2Completed,
                                  SendPubrel, WrongAck, ShareFreed>;

// A connection with client events has ended with its node's attachment. This event goes to a front
// of the leader, which publishes what that node could not.
struct ConnectionLost {
  TenantId tenant;
  std::string client_id;
  std::string user_name;
  std::string address;
  NodeId node;
  ConnectionNumber connection;
  std::uint64_t serial = 0;
};

// A PUBLISH for a client. The message is already in the session's window.
struct Delivery {
  Owner owner;
  QueueSequence sequence;
  mqtt::PacketId packet_id;
  bool dup = false;
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;
  bool retain = false;
  std::vector<std::uint32_t> identifiers;  // Subscription Identifiers.
  ByteView record;                         // The message record.
  ShardTime time;                          // The record's lifetime counts from this time.
  bool acks_have_time = false;             // Nothing waits for room in the window.
  bool is_counted_by_group = false;        // This field is not sent to other nodes.
};

}  // namespace godwit::records
