// ProcessRoutes is the one route table of a process for shards and other nodes. The shard server's
// thread writes it, and every front reads it.
//
// Each reader has its own scratch space, cache and lock, so readers never wait for each other. A
// cached result needs no lock. The writer takes the locks of all readers. A single reader must be
// on the writer's thread, and then nobody locks.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "broker/routing/route_table.h"

namespace godwit::routing {

class ProcessRoutes {
 public:
  ProcessRoutes(HashKey key, std::uint16_t reader_count);
  ProcessRoutes(const ProcessRoutes&) = delete;
  ProcessRoutes& operator=(const ProcessRoutes&) = delete;
  ~ProcessRoutes();

  // Readers see all changes of a Writing at once, when it ends. It locks at its first use.
  class Writing {
   public:
    explicit Writing(ProcessRoutes& routes) : routes_(&routes) {}
    Writing(const Writing&) = delete;
    Writing& operator=(const Writing&) = delete;
    ~Writing();

    [[nodiscard]] RouteTable& table();

   private:
    ProcessRoutes* routes_;
    bool has_begun_ = false;
  };

  // Appends each interested destination once. Thread: that of `reader`.
  void lookup(ThreadIndex reader, TenantId tenant, mqtt::TopicName topic,
              std::vector<Destination>& out) const;

  [[nodiscard]] bool has_route(ThreadIndex reader, TenantId tenant, mqtt::TopicName topic) const;
  // Says whether a full queue refuses the messages of this topic. Thread: that of `reader`.
  [[nodiscard]] bool is_refused(ThreadIndex reader, TenantId tenant, mqtt::TopicName topic) const {
    return has_full_queues_.load(std::memory_order_acquire) &&
           has_route(reader, full_queues_of(tenant), topic);
  }

  // Any thread may call these.
  [[nodiscard]] bool has_qos0_queues() const {
    return has_qos0_queues_.load(std::memory_order_acquire);
  }
  [[nodiscard]] bool empty() const { return is_empty_.load(std::memory_order_acquire); }
  [[nodiscard]] std::size_t bytes() const { return bytes_.load(std::memory_order_relaxed); }
  [[nodiscard]] std::size_t bytes_per_reader() const {
    return bytes_per_reader_.load(std::memory_order_relaxed);
  }

 private:
  struct Reader;

  RouteTable table_;
  std::vector<std::unique_ptr<Reader>> readers_;
  // These describe the table at the end of the last Writing.
  std::atomic<std::uint64_t> version_ = 0;
  std::atomic<bool> is_empty_ = true;
  std::atomic<bool> has_full_queues_ = false;
  std::atomic<bool> has_qos0_queues_ = false;
  std::atomic<std::size_t> bytes_ = 0;
  std::atomic<std::size_t> bytes_per_reader_ = 0;
};

}  // namespace godwit::routing
