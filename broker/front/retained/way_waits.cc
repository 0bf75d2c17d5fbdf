#include "broker/front/retained/way_waits.h"

#include "base/telemetry/rare_branch.h"
#include "broker/front/common/mutant.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {

WayWaits::Key WayWaits::key_of(const Write& write) const {
  return {session::hash_of(settings_.hash_key, write.tenant, write.topic.text()), write.through};
}

bool WayWaits::may_route(const Write& write) {
  if (settings_.shards.is_clustered) {
    return true;
  }
  const Key key = key_of(write);
  return !waiting_.contains(key) && enter(key);
}

bool WayWaits::enter(const Key& key) {
  if (has_stopped_ || planted(Mutant::kTwoWaysAtOnce)) {
    return true;
  }
  const TopicWays::Entry entry = ways().enter(key.first, {settings_.self, key.second});
  if (entry == TopicWays::Entry::kFirst && ++undrained_ >= kUndrainedMax) {
    drain();
  }
  return entry != TopicWays::Entry::kWaits;
}

void WayWaits::wait(const Write& write, std::function<void()> route) {
  rare_branch<"a retained topic changes its way">();
  waiting_[key_of(write)].push_back(std::move(route));
  drain();
}

// PublishFlow refuses a malformed packet.
bool WayWaits::holds_retained(Connection& connection, const mqtt::Frame& frame) {
  const SessionSlot* slot = connection.slot();
  const auto publish =
      slot == nullptr ? std::nullopt : peek_publish(connection, frame, settings_.limits.codec);
  if (!publish) {
    return false;
  }
  Write write{slot->session.key.tenant, publish->topic};
  if (publish->qos == mqtt::Qos::kExactlyOnce && slot->is_durable()) {
    write.through = slot->in_shard->shard;
  }
  if (may_route(write)) {
    return false;
  }
  connection.waits_for_drain = connection.has_held_packet = true;
  wait(write, [this, id = connection.id] { wire_.resume_after_shards(connections_.find(id)); });
  return true;
}

void WayWaits::widen(TenantId tenant, mqtt::TopicName topic,
                     std::vector<routing::Destination>& to) {
  if (!settings_.shards.is_clustered &&
      ways().widen(key_of({tenant, topic}).first, settings_.self, to)) {
    drain();
  }
}

void WayWaits::drain() {
  if (std::exchange(is_draining_, true)) {
    return;
  }
  undrained_ = 0;
  link_.after_drain([this, mark = ways().mark()] {
    is_draining_ = false;
    ways().drained(mark);
    release();
  });
}

void WayWaits::release() {
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    if (!enter(next->first)) {
      ++next;
      continue;
    }
    const auto entered = waiting_.extract(next++);
    std::ranges::for_each(entered.mapped(), [](const auto& route) { route(); });
  }
  if (!waiting_.empty()) {
    due_ = Instant::min();  // A drain could end in this turn, before the released input is read.
  }
}

void WayWaits::stop() {
  has_stopped_ = true;
  release();
}

}  // namespace godwit::front
