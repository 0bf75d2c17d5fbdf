// What follows from an entry. The leader's node does it; the other replicas throw it away.
//
// Events first, in order; then deliveries, in order. Values; views live until the next entry.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "base/bytes.h"
#include "broker/records/session_event.h"

namespace godwit::shard {

using records::Delivery;
using records::Fence;
using records::Opened;
using records::OpenRefusal;
using records::OpenRefused;
using records::Owner;
using records::Qos2Completed;
using records::Qos2Received;
using records::SendPubrel;
using records::ShareFreed;
using records::WrongAck;

// A process may own sessions of this shard from now on.
struct Attached {
  records::Attachment attachment;
  records::LaneId process;
  records::LaneSequence last;           // Of its lane.
  records::LaneSequence first_message;  // See AttachmentRow.
};

// Everything of the lane up to here is taken (P-2).
struct LaneTaken {
  records::LaneId lane;
  records::LaneSequence last;
};
// Nothing was changed: the lane has no row, or `expected` is the next it takes.
struct LaneRefused {
  records::LaneId lane;
  records::LaneSequence expected;
  bool unknown = false;
};

// A session subscribes to this filter at QoS 1 or 2 from now on, or does so no more: publishes that
// match have to come here.
struct RouteChanged {
  TenantId tenant;
  std::string filter;
  bool add = true;
  records::SessionNumber session = {};
};

// This is its topic's retained message from now on; with an empty payload the topic has none.
struct Kept {
  std::string record;
};

// To be sent to a destination by this shard's lane: `sequence` is its place there.
struct OutboxAdded {
  records::Destination destination;
  records::LaneSequence sequence;
};
// To be matched and proposed as WillFire.
struct WillDue {
  records::SessionNumber session;
  records::WillNumber will;
};
struct SessionEnded {
  records::SessionNumber session;
};

using Event = std::variant<Attached, Opened, OpenRefused, Fence, LaneTaken, LaneRefused,
                           RouteChanged, Kept, Qos2Received, Qos2Completed, SendPubrel, WrongAck,
                           ShareFreed, OutboxAdded, WillDue, SessionEnded>;

// Messages that were not kept for a session, by reason.
struct Dropped {
  std::uint64_t queue_full = 0;
  std::uint64_t expired = 0;
  std::uint64_t session_ended = 0;
  std::uint64_t not_authorized = 0;
};

struct Effects {
  std::vector<Event> events;
  std::vector<Delivery> deliveries;
  Dropped dropped;
  std::uint64_t sessions_expired = 0;
  std::uint64_t sessions_abandoned = 0;  // Their owners could no longer log in.

  void clear() {
    events.clear();
    deliveries.clear();
    dropped = {};
    sessions_expired = 0;
    sessions_abandoned = 0;
  }
};

}  // namespace godwit::shard
