// Visits lets a thread of the administration run code on the thread that owns some state, and wait
// for it. The code may thus use the caller's variables. If its turn does not come in time, it never
// runs. It must be short, because clients wait meanwhile.
//
// Only threads that may block call it.
#pragma once

#include <atomic>
#include <functional>
#include <string_view>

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
  Outcome<void> shard(ShardId shard,
                      const std::function<void(shard::Shard&, records::ShardTime)>& call);
  Outcome<void> service(const std::function<void()>& call);
  [[nodiscard]] Outcome<std::vector<ShardFacts>> describe_shards();
  // Returns true when the shards, the retained messages and Host::access of this node have all that
  // any node had acknowledged before the call. Returns false if that is not confirmed by `until`.
  [[nodiscard]] bool catch_up(Instant until);

  // The parts of a node are its shards, and then its fronts.
  [[nodiscard]] std::uint32_t part_count() const;
  Outcome<void> part(std::uint32_t part,
                     const std::function<void(session::SessionDirectory&)>& call);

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

}  // namespace godwit::admin
