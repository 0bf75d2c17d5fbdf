// Local clients and gateways never destroy each other, or call the front's MQTT side from one of
// its calls. They put themselves on a list, which is worked off between two turns.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "broker/front/delivery/gateway_port.h"

namespace godwit::gateway {

struct Limits {
  // A node keeps this many clients for later requests. Each further request logs in by itself.
  static constexpr std::size_t kSharedClients = 2'048;
  // Input and unacknowledged batches may take this fraction of the memory budget.
  static constexpr std::size_t kBudgetDivisor = 8;
  static constexpr Duration kIdleClient = std::chrono::seconds(60);
  static constexpr Duration kLogin = std::chrono::minutes(5);  // A password is then checked again.
  static constexpr Duration kSweep = std::chrono::milliseconds(500);  // Deadlines are so exact.
};

// A NodeCount counts towards a limit of the node. Its copies share one number. Thread: any.
class NodeCount {
 public:
  [[nodiscard]] std::int64_t read() const { return count_->load(); }
  void add(std::int64_t delta) const { count_->fetch_add(delta); }
  // Adds one and returns true, unless the count has reached the limit.
  [[nodiscard]] bool take_one_of(std::size_t limit) const {
    for (std::int64_t seen = read(); std::cmp_less(seen, limit);) {
      if (count_->compare_exchange_weak(seen, seen + 1)) {
        return true;
      }
    }
    return false;
  }

 private:
  std::shared_ptr<std::atomic<std::int64_t>> count_ = std::make_shared<std::atomic<std::int64_t>>();
};

class DueList {
 public:
  void add(front::ConnectionIndex index) { due_.push_back(index); }
  [[nodiscard]] bool empty() const { return due_.empty(); }
  // Empties the list, to which the visit may add new entries.
  template <class Visit>
  void work_off(Visit visit) {
    working_.swap(due_);
    std::ranges::for_each(working_, visit);
    working_.clear();
  }

 private:
  std::vector<front::ConnectionIndex> due_;
  std::vector<front::ConnectionIndex> working_;
};

struct LocalContext {
  front::GatewayPort& port;
  Instant now = {};
  DueList due = {};
  DueList polled = {};
};

// A Budget bounds the bytes that the gateways of one protocol hold on all threads.
struct Budget {
  const front::FrontSettings& settings;
  Metric& held_bytes;  // This gauge has the part of one thread.
  NodeCount of_node;

  // Idle clients give their messages up beyond the budget. Requests are refused only when a message
  // of the largest size is held in addition.
  [[nodiscard]] bool is_exceeded(std::size_t margin = 0) const {
    return std::cmp_greater(of_node.read(),
                            settings.memory_budget_bytes / Limits::kBudgetDivisor + margin);
  }
  [[nodiscard]] bool is_full() const {
    return is_exceeded(settings.limits.codec.maximum_packet_size);
  }
  // Changes one holder's share of the held bytes.
  void hold(std::size_t& share, std::size_t bytes) const {
    const std::int64_t more =
        static_cast<std::int64_t>(bytes) - static_cast<std::int64_t>(std::exchange(share, bytes));
    if (more != 0) {
      held_bytes.add(more);
      of_node.add(more);
    }
  }
};

}  // namespace godwit::gateway
