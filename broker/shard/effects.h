// Effects are the results of an entry. The leader's node executes them; other replicas drop them.
//
// Events come first, in order, and then deliveries, in order. Effects are values, but their views
// are valid only until the next entry.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "base/bytes.h"
#include "broker/records/peers/outage.h"
#include "broker/records/session_event.h"
#include "broker/session/tracing/traces.h"

namespace godwit::shard {

using records::ConnectionLost;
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
  records::LaneSequence last;           // Last accepted sequence of the process's lane.
  records::LaneSequence first_message;  // See AttachmentRow.
};

// The shard has accepted all messages of the lane up to `last` (P-2).
struct LaneTaken {
  records::LaneId lane;
  records::LaneSequence last;
};
// The shard has rejected a batch: the lane has no row, or the next sequence must be `expected`.
struct LaneRefused {
  records::LaneId lane;
  records::LaneSequence expected;
  bool unknown = false;
  records::Cutoffs cutoffs = {};  // If there are any, the process has to apply them first (P-27).
};

// A session has begun or ceased to subscribe to this filter at QoS 1 or 2. While it subscribes,
// matching publishes must come to this shard.
struct RouteChanged {
  TenantId tenant;
  std::string filter;
  bool add = true;
  records::SessionNumber session = {};
};

// The record is the new retained message of its topic. An empty payload means that there is none.
struct RetainedStored {
  std::string record;
};

// A message must be sent on this shard's lane to a destination. `sequence` is its position there.
struct OutboxAdded {
  records::Destination destination;
  records::LaneSequence sequence;
};
// A will is due. The leader has to find its destinations and propose WillFire.
struct WillDue {
  records::SessionNumber session;
  records::WillNumber will;
};
struct SessionEnded {
  records::SessionNumber session;
};

using Event = std::variant<Attached, Opened, OpenRefused, Fence, LaneTaken, LaneRefused,
                           RouteChanged, RetainedStored, Qos2Received, Qos2Completed, SendPubrel,
                           WrongAck, ShareFreed, OutboxAdded, WillDue, SessionEnded, ConnectionLost,
                           records::Cutoff, records::Parked>;

// Dropped counts the messages that were dropped for sessions, by reason.
struct Dropped {
  std::uint64_t queue_full = 0;
  std::uint64_t expired = 0;
  std::uint64_t session_ended = 0;
  std::uint64_t not_authorized = 0;
  std::uint64_t cleared = 0;
};

struct Effects {
  std::vector<Event> events;
  std::vector<Delivery> deliveries;
  std::vector<records::SessionNumber> regranted;  // These sessions have another grant now.
  Dropped dropped;
  std::uint64_t returned = 0;  // Messages that came straight to a member and went to its group.
  std::uint64_t dead_letters = 0;
  std::uint64_t dead_letters_lost = 0;  // They could not be made, or a queue had no room for them.
  std::uint64_t sessions_expired = 0;
  std::uint64_t sessions_abandoned = 0;  // Sessions ended because their user cannot log in.
  bool had_verdict = false;              // See records::has_verdict.
  bool wants_deliveries = true;          // A follower sends none. `clear` keeps this.
  // The owner sets this while an operator traces; `clear` keeps it. The traces hear of each drop.
  std::shared_ptr<const session::Traces> traces;

  void clear() {
    events.clear();
    deliveries.clear();
    regranted.clear();
    dropped = {};
    returned = 0;
    dead_letters = 0;
    dead_letters_lost = 0;
    sessions_expired = 0;
    sessions_abandoned = 0;
    had_verdict = false;
  }
};

}  // namespace godwit::shard
