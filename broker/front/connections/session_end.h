// SessionEnd removes a session from this front when its connection ends. A clean session is over
// then. Of any other session and of a will, the shard decides what happens next (broker/shard).
//
// Thread: the front's. Pure.
#pragma once

#include <set>
#include <unordered_map>

#include "broker/front/connections/client_ids.h"
#include "broker/front/fanout/subscriptions.h"
#include "broker/front/retained/retained.h"
#include "broker/front/shards/pending_acks.h"
#include "broker/front/shards/pending_retained.h"
#include "broker/front/shards/shard_link.h"
#include "broker/front/state/client_events.h"

namespace godwit::front {

class SessionEnd {
 public:
  struct Needs {
    SessionTable& sessions;
    ClientIds& client_ids;
    Subscriptions& subscriptions;
    Delivery& delivery;
    SharedSubscriptions& shared;
    Retained& retained;
    ShardLink& link;
    PendingAcks& pending_acks;
    PendingRetained& pending_retained;
    FrontProbe& probe;
    ClientEvents& events;
  };
  explicit SessionEnd(const Needs& needs) : needs_(needs) {}

  // Separates the session from its connection, tells its shard, and destroys the slot.
  void end(SessionSlot& slot);
  // Sends a Close or Fenced to the session's shard, but only after the connection's publishes and
  // client events are safe. The client may move to another node, and its publishes there must not
  // overtake these (P-22). And the shard must know the connection until its end is published.
  void close_behind_publishes(ShardId shard, records::Command end, ShardWaiter waiter = {});
  // Sends a Close that waits only for its client event, so that the next Open does not overtake it.
  void close_now(const session::SessionKey& key);

  // Remembers that a connection's DISCONNECT has discarded its will. The calls are counted, and
  // each needs its own `forget_goodbye`.
  void remember_goodbye(records::ConnectionNumber number) { takes_will_back_.insert(number); }
  void forget_goodbye(records::ConnectionNumber number);
  // Returns true if the client's DISCONNECT has discarded the will and the shard may not know yet.
  [[nodiscard]] bool takes_will_back(records::ConnectionNumber number) const {
    return takes_will_back_.contains(number);
  }

  // Ends a connection in its shard that was opened for nobody, or too late.
  void undo_open(ShardId shard, const records::Owner& owner);
  // Ends a session that was opened for a client who will be refused, and drops the will.
  void end_unused(ShardId shard, const records::Owner& owner) {
    close_behind_publishes(shard, records::Close{{owner.session, owner.epoch}, false, 0});
  }

 private:
  void after_publishes(std::function<void()> next);
  struct Closing {
    ShardId shard;
    records::Close close;
    ShardWaiter waiter;
  };

  void close_behind_event(const session::SessionKey& key, const Closing& closing);
  // `is_publishing` means that some publishes of the connection are not safe yet.
  void close_in_shard(SessionSlot& slot, bool is_publishing);

  Needs needs_;
  std::unordered_map<session::SessionKey, Closing, session::SessionKeyHash> behind_event_;
  std::multiset<records::ConnectionNumber> takes_will_back_;
};

}  // namespace godwit::front
