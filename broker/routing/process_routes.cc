#include "broker/routing/process_routes.h"

#include <mutex>
#include <utility>

#include "base/check.h"

namespace godwit::routing {

// No two locks share a cache line.
struct alignas(64) ProcessRoutes::Reader {
  explicit Reader(const RouteTable& table) : own(table) {}

  std::mutex mutex;
  RouteTable::Reader own;
};

ProcessRoutes::ProcessRoutes(HashKey key, std::uint16_t reader_count) : table_(key) {
  CHECK(reader_count > 0);
  while (readers_.size() < reader_count) {
    readers_.push_back(std::make_unique<Reader>(table_));
  }
}

ProcessRoutes::~ProcessRoutes() = default;

RouteTable& ProcessRoutes::Writing::table() {
  if (!std::exchange(has_begun_, true) && routes_->readers_.size() > 1) {
    for (const auto& reader : routes_->readers_) {
      reader->mutex.lock();
    }
  }
  return routes_->table_;
}

ProcessRoutes::Writing::~Writing() {
  if (!has_begun_) {
    return;
  }
  const RouteTable& written = routes_->table_;
  const std::size_t size = written.bytes();
  routes_->version_.store(written.version(), std::memory_order_release);
  routes_->is_empty_.store(written.empty(), std::memory_order_release);
  routes_->has_full_queues_.store(written.has_full_queues(), std::memory_order_release);
  routes_->has_qos0_queues_.store(written.has_qos0_queues(), std::memory_order_release);
  routes_->bytes_.store(size, std::memory_order_relaxed);
  routes_->bytes_per_reader_.store(size / routes_->readers_.size(), std::memory_order_relaxed);
  if (routes_->readers_.size() > 1) {
    for (const auto& reader : routes_->readers_) {
      reader->mutex.unlock();
    }
  }
}

void ProcessRoutes::lookup(ThreadIndex reader, TenantId tenant, mqtt::TopicName topic,
                           std::vector<Destination>& out) const {
  Reader& its = *readers_[reader.value()];
  if (empty() || its.own.recall(tenant, topic, version_.load(std::memory_order_acquire), out)) {
    return;
  }
  std::unique_lock lock(its.mutex, std::defer_lock);
  if (readers_.size() > 1) {
    lock.lock();
  }
  its.own.search(tenant, topic, out);
}

bool ProcessRoutes::has_route(ThreadIndex reader, TenantId tenant, mqtt::TopicName topic) const {
  std::vector<Destination> found;
  lookup(reader, tenant, topic, found);
  return !found.empty();
}

}  // namespace godwit::routing
