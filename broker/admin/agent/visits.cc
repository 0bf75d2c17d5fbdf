#include "broker/admin/agent/visits.h"

#include <fmt/format.h>

#include <condition_variable>
#include <mutex>
#include <optional>
#include <thread>

#include "broker/front/connections/steering/directory.h"
#include "broker/front/connections/steering/steering.h"
#include "broker/session/session_key.h"
#include "broker/shard/maintenance/directory.h"

namespace godwit::admin {
namespace {

struct Appointment {
  std::mutex mutex;  // The visited thread holds it while the call runs.
  std::condition_variable kept;
  bool is_over = false;
};

// `post` hands a function to the other thread.
template <class Post, class... Arguments>
Outcome<void> keep_appointment(const Post& post, const std::function<void(Arguments...)>& call) {
  const auto appointment = std::make_shared<Appointment>();
  post([appointment, &call](Arguments... arguments) {
    const std::lock_guard lock(appointment->mutex);
    if (!std::exchange(appointment->is_over, true)) {
      call(std::forward<Arguments>(arguments)...);
      appointment->kept.notify_one();
    }
  });
  std::unique_lock lock(appointment->mutex);
  appointment->kept.wait_for(lock, Visits::kTurnDeadline, [&] { return appointment->is_over; });
  if (!std::exchange(appointment->is_over, true)) {
    return problem(kUnavailable, "A thread of the node is too busy to answer. Try again.");
  }
  return {};
}

Outcome<void> visit_replica(Host& host, ShardId shard,
                            const std::function<void(const ReplicaView&)>& call) {
  return keep_appointment([&](auto its) { host.on_shard(shard, std::move(its)); }, call);
}

}  // namespace

Outcome<void> Visits::front(ThreadIndex thread,
                            const std::function<void(front::Front&, front::Turn&)>& call) {
  return keep_appointment([&](auto its) { host_.on_front(thread, std::move(its)); }, call);
}

Outcome<void> Visits::fronts(const std::function<void(front::Front&, front::Turn&)>& call) {
  for (std::uint16_t thread = 0; thread < host_.shape().front_count; ++thread) {
    if (auto visited = front(ThreadIndex(thread), call); !visited) {
      return visited;
    }
  }
  return {};
}

Outcome<void> Visits::shard(ShardId shard, const std::function<void(const ReplicaView&)>& call) {
  bool is_here = false;
  auto visited = visit_replica(host_, shard, [&](const ReplicaView& view) {
    is_here = view.shard != nullptr;
    if (is_here) {
      call(view);
    }
  });
  if (visited && !is_here) {
    return problem(kUnavailable, "It has no complete replica of the shard.");
  }
  return visited;
}

Outcome<void> Visits::shard_server(const std::function<void()>& call) {
  return visit_replica(host_, ShardId(), [&](const ReplicaView& /*view*/) { call(); });
}

Outcome<std::uint64_t> Visits::applied(ShardId shard) {
  std::uint64_t index = 0;
  const auto visited =
      visit_replica(host_, shard, [&](const ReplicaView& view) { index = view.applied; });
  return after(visited, index);
}

Outcome<void> Visits::service(const std::function<void()>& call) {
  return keep_appointment([&](auto its) { host_.on_service(std::move(its)); }, call);
}

Outcome<std::vector<ShardFacts>> Visits::describe_shards() {
  std::vector<ShardFacts> all;
  const auto visited = keep_appointment(
      [&](auto its) { host_.describe_shards(std::move(its)); },
      std::function([&](std::vector<ShardFacts> described) { all = std::move(described); }));
  if (!visited) {
    return fail(visited.error());
  }
  return all;
}

Outcome<LostShards> Visits::exclude(const std::vector<std::uint16_t>& shards) {
  LostShards found;
  auto visited = keep_appointment([&](auto its) { host_.exclude(shards, std::move(its)); },
                                  std::function([&](LostShards told) { found = std::move(told); }));
  // The turn between two visits tells the fronts.
  visited = visited ? shard_server([] {}) : visited;
  return after(visited ? fronts([](front::Front& /*front*/, front::Turn& /*turn*/) {}) : visited,
               found);
}

Outcome<void> Visits::catch_up(Instant until, std::optional<ShardId> only) {
  std::optional<std::uint64_t> ticket;
  bool is_reached = false;
  std::vector<ShardId> missed;  // They may be those of a later barrier, which covers this one.
  const auto look = [&](front::Front& its, front::Turn& turn) {
    if (!ticket) {
      ticket = its.steering(turn).catch_up();
    }
    is_reached = its.steering(turn).has_reached(*ticket);
    missed = its.steering(turn).missed_shards();
  };
  while (!front(ThreadIndex(0), look) || !is_reached) {
    if (!pause(until)) {
      return problem(kUnavailable, "It is behind, or reaches no majority.");
    }
  }
  std::vector<std::uint16_t> needed;
  for (const ShardId one : missed) {
    if (one == only.value_or(one)) {
      needed.push_back(one.value());
    }
  }
  if (!needed.empty()) {
    return problem(kUnavailable, fmt::format("It reaches no majority of these shards: {}.",
                                             fmt::join(needed, ", ")));
  }
  // Each thread takes its mail in order, and the fronts hand records on to the service thread.
  const auto visited = fronts([](front::Front& /*front*/, front::Turn& /*turn*/) {});
  return visited ? service([] {}) : visited;
}

std::uint32_t Visits::part_count() const {
  return std::uint32_t{host_.shape().shard_count} + host_.shape().front_count;
}

Outcome<void> Visits::part(std::uint32_t part, const PartCall& call) {
  const std::uint16_t shards = host_.shape().shard_count;
  if (part >= shards) {
    return front(ThreadIndex(static_cast<std::uint16_t>(part - shards)),
                 [&](front::Front& its, front::Turn& turn) { call(its.directory(turn), 0); });
  }
  return shard(ShardId(static_cast<std::uint16_t>(part)), [&](const ReplicaView& view) {
    shard::Directory directory(*view.shard, view.now);
    call(directory, view.copy);
  });
}

std::uint64_t Visits::hash_of(std::string_view name) const {
  return session::hash_of(host_.shape().placement_key, TenantId(), name);
}

ShardId Visits::shard_of(std::string_view name) const {
  return ShardId(static_cast<std::uint16_t>(hash_of(name) % host_.shape().shard_count));
}

ThreadIndex Visits::home_of(std::string_view topic) const {
  return records::home_of(shard_of(topic), host_.shape().front_count);
}

bool Visits::pause(Instant until) const {
  std::this_thread::sleep_for(std::chrono::milliseconds(2));
  return !is_stopping_ && host_.now() < until;
}

}  // namespace godwit::admin
