// The fronts of one process send each other these messages. A turn's mail to one thread is one
// batch: first the publishes, as records in one byte buffer (no allocation per message), then the
// control messages, which are rare.
//
// The order matters: a turn's publishes to all threads are sent before any of its control messages.
// A thread that confirms a route, asks for retained messages or gives up a client id must first
// have handed over everything that it has routed, to all threads. Otherwise a publish that is sent
// in reaction to the control message could overtake the earlier publishes.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"
#include "broker/front/common/ids.h"
#include "broker/mqtt/types/types.h"
#include "broker/routing/shared_group.h"
#include "broker/session/session_key.h"

namespace godwit::front {

// P-12: every CONNECT asks the home of its client id which thread owns that id.
struct OpenRequest {
  session::SessionKey key;
  ConnectionId connection;
  ThreadIndex from;
};
struct OpenAnswer {
  session::SessionKey key;
  ConnectionId connection;
  ThreadIndex owner;        // If this is another thread, the connection moves there.
  std::uint64_t epoch = 0;  // Epoch of the ownership, if the asking thread is the owner.
};
// Reports that the session is gone. The home ignores it if the epoch is not the current one.
struct ClientGone {
  session::SessionKey key;
  std::uint64_t epoch = 0;
};

// Reports that `from` has one more (or one less) local subscription to this filter.
struct RouteChange {
  TenantId tenant;
  std::string filter;
  ThreadIndex from;
  bool add = true;
};
// The receiver confirms a barrier once it knows all earlier route changes and has handed over
// everything that it routed without them.
struct RouteBarrier {
  ThreadIndex from;
  std::uint64_t barrier = 0;
};
struct RouteConfirmed {
  std::uint64_t barrier = 0;
};

// Asks a thread for its retained messages that match the filter. They come in slices.
struct RetainedQuery {
  std::uint64_t query = 0;
  ThreadIndex from;
  TenantId tenant;
  std::string filter;
  std::string after;
  // If true, the query asks only whether a message exists. The filter must have no wildcards. The
  // reply is an empty slice whose `more` gives the answer.
  bool only_whether = false;
  std::vector<ShardId> skipped = {};  // The reader wants no message of these shards.
};
struct RetainedSlice {
  std::uint64_t query = 0;
  ThreadIndex from;
  Bytes records;  // In the format of MailBatch::publishes.
  std::string after;
  bool more = false;
  bool only_whether = false;
};

// The home of a topic says whether there is a place for a message that is to be retained.
enum class Place : std::uint8_t {
  kReplaces,  // The message takes the place of the topic's previous one.
  kFree,
  kFull,
};
// Asks for a place. A publish of `client` on thread `from` waits for the answer
// (retained/retained_quota.h).
struct PlaceQuery {
  ConnectionId client;
  ThreadIndex from;
  TenantId tenant;
  std::string topic;
  std::size_t bytes = 0;
  std::size_t tenant_bytes_left = SIZE_MAX;  // The store may grow by so much for this client.
};
struct PlaceAnswer {
  ConnectionId client;
  Place place = Place::kFree;
};

// A member's front sends this to the home of a shared group (P-11). A group is identified
// by the keyed 64-bit hash of its tenant and filter; only kJoin carries these two in full.
struct ShareUpdate {
  enum class Kind : std::uint8_t {
    kJoin,
    kKeep,  // The member is a persistent session, so shards must store the group's messages.
    kLeave,
    kConnected,   // The member takes messages from now on.
    kPassedOver,  // The member takes no messages, although its client is connected.
    kFull,        // The member has no room, and is only a last resort.
    kDisconnected,
    kCredit,
    kDebit,   // The member has got a message that has not passed the home.
    kRights,  // The member's rights to see messages have changed.
    kRefuse,  // The member asks that the full queue refuses publishes.
    kDropOldest
  };
  Kind kind = Kind::kJoin;
  std::uint64_t group = 0;
  routing::SharedMember member;
  std::uint16_t window = 0;  // kConnected: most messages that the member takes at a time.
  std::uint16_t count = 0;   // kConnected: messages it holds. kCredit: messages it has finished.
  // Only kJoin sets these fields.
  TenantId tenant;
  std::string filter;
};
// Gives a group's home the messages back that a member was assigned and has not delivered.
struct ShareReturned {
  std::uint64_t group = 0;
  // If true, the member takes the messages, but the group's shard must remove them first
  // (GroupStorage::settle_first).
  bool is_claimed = false;
  Bytes records;  // In the format of MailBatch::publishes.
};
// Reports on a message of a stored group, by its packet id in the group's shard. Without a client
// id, the member has finished with the message. With a client id, the member is a persistent
// session that gets the message from its own shard.
struct ShareSettled {
  std::uint64_t group = 0;
  mqtt::PacketId packet_id;
  std::string client_id;
};

// Tells all fronts to start or stop naming a stored group in their publishes (see GroupStorage).
// The group's home sends it, and the fronts confirm a start with GroupKnown.
struct GroupNamed {
  std::uint64_t group = 0;
  std::uint64_t version = 0;
  TenantId tenant;
  std::string filter;  // "$share/…".
  ThreadIndex from;
  bool add = true;
};
struct GroupKnown {
  std::uint64_t group = 0;
  std::uint64_t version = 0;
};
// Asks the home whether all fronts name the group. The reply is RouteConfirmed.
struct GroupBarrier {
  std::uint64_t group = 0;
  ThreadIndex from;
  std::uint64_t barrier = 0;
};

// The sender stops, and has handed over all that it has routed before this round.
struct StopRound {
  std::uint8_t round = 0;
};

// Tells the first front that the sender has answered this call of a drain (shards/drain_calls.h).
struct DrainCalled {
  ThreadIndex from;
  std::uint64_t call = 0;
};

using ControlMail =
    std::variant<OpenRequest, OpenAnswer, ClientGone, RouteChange, RouteBarrier, RouteConfirmed,
                 RetainedQuery, RetainedSlice, PlaceQuery, PlaceAnswer, ShareUpdate, ShareReturned,
                 ShareSettled, GroupNamed, GroupKnown, GroupBarrier, StopRound, DrainCalled>;

struct MailBatch {
  ThreadIndex from;
  Bytes publishes;
  std::vector<ControlMail> control;

  [[nodiscard]] bool empty() const { return publishes.empty() && control.empty(); }
};

}  // namespace godwit::front
