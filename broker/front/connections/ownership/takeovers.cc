#include "broker/front/connections/ownership/takeovers.h"

#include <utility>

#include "broker/front/common/mutant.h"

namespace godwit::front {

SessionSlot* Takeovers::former(const records::Fence& fence) const {
  const Connection* connection = needs_.connections.find(fence.former.connection);
  SessionSlot* slot = connection == nullptr ? nullptr : connection->slot();
  // Only the epoch is compared, because a clean start creates another session, while the epoch
  // still identifies the former owner. A registered client may not know its session yet.
  const bool is_it = slot != nullptr && slot->in_shard != nullptr &&
                     (slot->in_shard->by.epoch == fence.former.epoch || slot->is_registered());
  return is_it ? slot : nullptr;
}

void Takeovers::hear(ShardId shard, const records::Fence& fence) {
  if (const SessionSlot* slot = former(fence)) {
    slot->connection->silenced = true;
  }
  heard_.push_back({shard, fence, remembers_goodbye(fence)});
}

// The DISCONNECT stays remembered until the shard has the reply to this fence. The client may
// reconnect elsewhere before that, and the shard then fences the same connection again.
bool Takeovers::remembers_goodbye(const records::Fence& fence) {
  const bool said_goodbye = needs_.session_end.takes_will_back(fence.former.connection);
  if (said_goodbye) {
    needs_.session_end.remember_goodbye(fence.former.connection);
  }
  return said_goodbye;
}

// A suspended connection may have a DISCONNECT in its socket, so its last turn comes when it
// resumes.
void Takeovers::advance_fences() {
  // A DISCONNECT is forgotten when its Close is answered, which may be before the next drain ends.
  for (Heard& heard : delayed_) {
    heard.said_goodbye = heard.said_goodbye || remembers_goodbye(heard.fence);
  }
  for (const Heard& heard : std::exchange(due_, {})) {
    const auto is_held = [this, heard] {
      const SessionSlot* slot = former(heard.fence);
      return slot != nullptr && slot->connection->delays_takeover();
    };
    if (is_held()) {
      needs_.link.after_held_input(is_held, [this, at = delayed_.insert(delayed_.end(), heard)] {
        carry_out(*at);
        delayed_.erase(at);
      });
    } else {
      carry_out(heard);
    }
  }
  for (std::vector<Heard>* fences : {&suspended_, &heard_}) {
    for (const Heard& heard : std::exchange(*fences, {})) {
      const SessionSlot* slot = former(heard.fence);
      (slot != nullptr && slot->connection->is_suspended ? suspended_ : due_).push_back(heard);
    }
  }
}

void Takeovers::carry_out(const Heard& heard) {
  const records::Fence& fence = heard.fence;
  if (SessionSlot* slot = former(fence)) {
    needs_.lifecycle.fence(*slot);
  }
  // The former connection may not have its CONNACK yet, if several connected at once.
  needs_.session_opens.refused(fence.former.connection, mqtt::ReasonCode::kServerBusy);
  const bool said_goodbye = heard.said_goodbye || remembers_goodbye(fence);
  const records::Fenced fenced{.by = {fence.by.session, fence.by.epoch},
                               .former_epoch = fence.former.epoch,
                               .said_goodbye = said_goodbye && !planted(Mutant::kForgetsGoodbye)};
  const ShardWaiter waiter =
      said_goodbye ? ShardWaiter{ShardWaiter::Kind::kFenced, fence.former.connection.value()}
                   : ShardWaiter();
  needs_.session_end.close_behind_publishes(heard.shard, fenced, waiter);
}

}  // namespace godwit::front
