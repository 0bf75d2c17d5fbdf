#include "broker/front/connections/session_end.h"

#include <utility>

namespace godwit::front {

void SessionEnd::end(SessionSlot& slot) {
  Connection& connection = *std::exchange(slot.connection, nullptr);
  const bool is_publishing =
      needs_.pending_acks.may_be_unsafe(connection) ||
      (slot.in_shard != nullptr && slot.in_shard->has_retained && !needs_.pending_retained.empty());
  if (is_publishing) {
    needs_.pending_acks.hurry();  // P-22: neither its will nor its next connection may overtake.
  }
  connection.state = Closed{};
  needs_.pending_acks.forget_fanout(connection);
  if (slot.in_shard != nullptr) {
    needs_.link.send_deferred(*slot.in_shard);
  }
  if (slot.in_shard != nullptr && !slot.in_shard->is_fenced) {
    close_in_shard(slot, is_publishing);
  }
  needs_.shared.session_ends(slot);
  needs_.subscriptions.remove_all(slot);
  needs_.retained.cancel(slot);
  needs_.delivery.forget(slot);
  needs_.client_ids.give_back(slot.session.key, slot.session.epoch);
  if (slot.in_shard == nullptr || slot.is_registered()) {
    needs_.probe.session_ended();
  }
  needs_.sessions.remove(slot);
}

void SessionEnd::close_in_shard(SessionSlot& slot, bool is_publishing) {
  const InShard& its = *slot.in_shard;
  if (slot.is_registered()) {
    const auto leave = [&link = needs_.link, shard = its.shard, connection = its.connection] {
      link.leave(shard, connection);
    };
    // The client's next connection waits until this connection's publishes are safe.
    is_publishing ? after_publishes(leave) : leave();
    return;
  }
  const records::Close close{its.by, its.keeps_will, slot.session.expiry_interval_seconds};
  ShardWaiter waiter;
  if (its.said_farewell) {
    waiter = {ShardWaiter::Kind::kFarewell, its.connection.value()};
    if (its.will && !its.keeps_will) {
      remember_goodbye(its.connection);
    }
  }
  const bool waits_for_publishes = is_publishing && needs_.link.is_clustered();
  // An expiry interval that the DISCONNECT has changed matters more than the event.
  const bool waits_for_event = its.serial != 0 && !needs_.events.is_full() &&
                               close.expiry_interval_seconds == its.opened_expiry_seconds;
  if ((waits_for_publishes || waits_for_event) && its.will && !its.keeps_will) {
    needs_.link.request(its.shard, records::WillSet{its.by, std::nullopt});
  }
  if (waits_for_publishes) {
    close_behind_publishes(its.shard, close, waiter);
  } else if (waits_for_event) {
    close_behind_event(slot.session.key, {its.shard, close, waiter});
  } else {
    needs_.link.request(its.shard, close, waiter);
  }
}

void SessionEnd::close_behind_event(const session::SessionKey& key, const Closing& closing) {
  close_now(key);
  behind_event_.emplace(key, closing);
  const auto close = [this, key, by = closing.close.by] {
    if (const auto found = behind_event_.find(key);
        found != behind_event_.end() && found->second.close.by == by) {
      close_now(key);
    }
  };
  needs_.events.then([this, close] { needs_.pending_acks.then(close); });
}

void SessionEnd::close_now(const session::SessionKey& key) {
  if (const auto one = behind_event_.extract(key)) {
    needs_.link.request(one.mapped().shard, one.mapped().close, one.mapped().waiter);
  }
}

// A retained message at QoS 0 has no acknowledgement, but must not replace a later one either.
void SessionEnd::after_publishes(std::function<void()> next) {
  needs_.pending_acks.then([this, next = std::move(next)] { needs_.pending_retained.then(next); });
}

void SessionEnd::close_behind_publishes(ShardId shard, records::Command end, ShardWaiter waiter) {
  needs_.events.then([this, shard, end = std::move(end), waiter] {
    after_publishes([this, shard, end, waiter] { needs_.link.request(shard, end, waiter); });
  });
}

// A registered client may have published under this connection before.
void SessionEnd::undo_open(ShardId shard, const records::Owner& owner) {
  if (owner.session == records::SessionNumber()) {
    after_publishes([this, shard, owner] { needs_.link.leave(shard, owner.connection); });
  } else {
    close_behind_publishes(shard,
                           records::Close{.by = {owner.session, owner.epoch}, .keeps_will = true});
  }
}

void SessionEnd::forget_goodbye(records::ConnectionNumber number) {
  if (const auto one = takes_will_back_.find(number); one != takes_will_back_.end()) {
    takes_will_back_.erase(one);
  }
}

}  // namespace godwit::front
