#include "broker/front/shards/shard_link.h"

namespace godwit::front {

ShardId ShardLink::shard_of(TenantId tenant, std::string_view name) const {
  return shard_of(session::hash_of(settings_->shards.placement_key, tenant, name));
}

std::uint64_t client_hash(const session::SessionKey& key, const FrontSettings& settings) {
  const std::uint64_t hash =
      session::hash_of(settings.shards.placement_key, key.tenant, key.client_id.view());
  return hash == 0 ? 1 : hash;
}

void ShardLink::request(ShardId shard, records::Command command, ShardWaiter waiter,
                        Instant until) {
  mail_.requests.push_back({settings_->self, shard, token_of(waiter), std::move(command), until});
}

void ShardLink::send_deferred(InShard& session) {
  if (const auto request = std::move(session.deferred)) {
    mail_.requests.push_back(std::move(*request));
  }
}

void ShardLink::acknowledge(const InShard& session, records::Ack ack, ShardWaiter waiter) {
  const bool has_time = session.acks_have_time && ack.kind == records::AckKind::kPuback;
  if (!mail_.requests.empty() && mail_.requests.back().shard == session.shard) {
    auto* last = std::get_if<records::Acks>(&mail_.requests.back().command);
    if (last != nullptr && last->by == session.by) {
      last->acks.push_back(ack);
      mail_.requests.back().has_time &= has_time;
      return;
    }
  }
  request(session.shard, records::Acks{session.by, {ack}}, waiter);
  mail_.requests.back().has_time = has_time;
}

void ShardLink::tell_nodes(TenantId tenant, std::string_view filter, mqtt::Qos granted, bool add) {
  if (settings_->shards.is_clustered) {
    const bool takes_all = granted == mqtt::Qos::kAtMostOnce;  // QoS 1 and 2 go via shards.
    mail_.node_routes.push_back({tenant, std::string(filter), takes_all, add});
  }
}

void ShardLink::enqueue(ShardId shard, SharedText record, ShardWaiter waiter, Instant received) {
  mail_.publishes.push_back({settings_->self,
                             shard,
                             token_of(waiter),
                             std::move(record),
                             received,
                             {},
                             waiter.kind == ShardWaiter::Kind::kEarly});
}

std::uint64_t ShardLink::catch_up() {
  if (has_reached(last_ticket_)) {
    await_all();
    last_ticket_ = reached_ + 1;
  } else {
    last_ticket_ = reached_ + 2;  // The barrier on its way has begun too early for this caller.
  }
  return last_ticket_;
}

void ShardLink::caught_up(std::vector<ShardId> missed) {
  missed_ = std::move(missed);
  if (++reached_ < last_ticket_) {
    await_all();
  }
}

void ShardLink::await_all() {
  mail_.retained_barriers.push_back({.from = settings_->self,
                                     .token = token_of({ShardWaiter::Kind::kCatchUp}),
                                     .of = std::nullopt,
                                     .covers_queues = true,
                                     .skips_down = true});
}

}  // namespace godwit::front
