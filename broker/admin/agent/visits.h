// Visits lets a thread of the administration run code on the thread that owns some state, and wait
// for it. The code may thus use the caller's variables. If its turn does not come in time, it never
// runs. It must be short, because clients wait meanwhile.
//
// Only threads that may block call it.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "broker/admin/agent/host.h"
#include "broker/admin/agent/problem.h"
#include "broker/session/facts.h"

namespace godwit::admin {

class Visits {
 public:
  static constexpr Duration kTurnDeadline = std::chrono::seconds(2);

  explicit Visits(Host& host) : host_(host) {}

  Outcome<void> front(ThreadIndex thread,
                      const std::function<void(front::Front&, front::Turn&)>& call);
  // Visits one front after the other.
  Outcome<void> fronts(const std::function<void(front::Front&, front::Turn&)>& call);
  // Fails if this node has no replica that can be read.
  Outcome<void> shard(ShardId shard, const std::function<void(const ReplicaView&)>& call);
  // Runs `call` on the shard server's thread, whichever replicas that has.
  Outcome<void> shard_server(const std::function<void()>& call);
  // Returns ReplicaView::applied.
  [[nodiscard]] Outcome<std::uint64_t> applied(ShardId shard);
  Outcome<void> service(const std::function<void()>& call);
  [[nodiscard]] Outcome<std::vector<ShardFacts>> describe_shards();
  // See Host::exclude. The fronts know the result.
  [[nodiscard]] Outcome<LostShards> exclude(const std::vector<std::uint16_t>& shards);
  // Returns when the shards, the retained messages and Host::access of this node have all that any
  // node had acknowledged before the call; with `only`, all in that shard. It fails at once if a
  // shard that counts is down, and else at `until`. The problem has a sentence that says why.
  [[nodiscard]] Outcome<void> catch_up(Instant until, std::optional<ShardId> only = {});

  // The parts of a node are its shards, and then its fronts.
  [[nodiscard]] std::uint32_t part_count() const;
  // `copy` is ReplicaView::copy, or 0 in a front.
  using PartCall = std::function<void(session::SessionDirectory&, std::uint64_t copy)>;
  Outcome<void> part(std::uint32_t part, const PartCall& call);

  // Returns the shard of a client's session, of a retained message, or of a shared group.
  [[nodiscard]] ShardId shard_of(std::string_view name) const;
  // Returns the front that holds the retained message of a topic.
  [[nodiscard]] ThreadIndex home_of(std::string_view topic) const;
  // Returns the hash that is the id of a shared group.
  [[nodiscard]] std::uint64_t hash_of(std::string_view name) const;

  // Lets a little time pass before a caller looks again. Returns false if it should give up.
  [[nodiscard]] bool pause(Instant until) const;
  // Makes all callers give up soon. Any thread may call it.
  void stop() { is_stopping_ = true; }
  [[nodiscard]] bool is_stopping() const { return is_stopping_; }

 private:
  Host& host_;
  std::atomic<bool> is_stopping_ = false;
};

// Returns `value` if the visit that has filled it in took place.
template <class T>
[[nodiscard]] Outcome<T> after(const Outcome<void>& visit, T& value) {
  if (!visit) {
    return fail(visit.error());
  }
  return std::move(value);
}

}  // namespace godwit::admin
