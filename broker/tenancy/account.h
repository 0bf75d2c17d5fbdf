// An Account holds what one tenant uses at this node, and what the other nodes have last reported.
// It is only in memory.
//
// Thread: any. A connect and the end of a connection take its lock; a message does not.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <unordered_map>

#include "broker/tenancy/definition.h"

namespace godwit::tenancy {

class Account {
 public:
  // `client` is a keyed hash of the client id. Returns false if the tenant has `connections_max`
  // other clients. So a client can always take over its own connection at this node.
  [[nodiscard]] bool enter(std::uint64_t client, const Quotas& quotas);
  void leave(std::uint64_t client);
  [[nodiscard]] std::uint32_t connections() const { return connections_; }

  // Only the thread of the shard server calls these two. A session that is admitted counts until
  // the next `set_sessions`. The other nodes lead at least `followed` sessions, whatever they have
  // reported.
  [[nodiscard]] bool admit_session(const Quotas& quotas, std::uint32_t followed);
  void set_sessions(std::uint32_t count);
  [[nodiscard]] std::uint32_t sessions() const { return sessions_; }

  // Returns how much is used of the fullest quota that is no rate.
  [[nodiscard]] std::uint64_t used_percent(const Quotas& quotas) const;

  std::atomic<std::uint32_t> connections_elsewhere = 0;
  std::atomic<std::uint32_t> sessions_elsewhere = 0;
  // This node may use so much of each rate. 0 stands for all of it.
  std::atomic<std::uint32_t> messages_share = 0;
  std::atomic<std::uint32_t> bytes_share = 0;
  std::atomic<std::int64_t> retained_bytes = 0;

  // These count since the start of the process.
  std::atomic<std::uint64_t> received = 0;
  std::atomic<std::uint64_t> metered_bytes = 0;  // Bytes count only under a rate.
  std::atomic<std::uint64_t> sent = 0;
  std::atomic<std::uint64_t> refused_connections = 0;
  std::atomic<std::uint64_t> refused_sessions = 0;
  std::atomic<std::uint64_t> refused_retained = 0;
  std::atomic<std::uint64_t> rate_delays = 0;

 private:
  std::atomic<std::uint32_t> connections_ = 0;
  std::atomic<std::uint32_t> sessions_ = 0;  // These are in the shards that this node leads.

  std::mutex mutex_;
  std::unordered_map<std::uint64_t, std::uint32_t> connections_of_client_;  // Guarded by mutex_.
};

}  // namespace godwit::tenancy
