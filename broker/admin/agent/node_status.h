// NodeStatus tells how a node is, from its metrics. Its alarms are those of deploy/ that a node can
// judge by itself, without their waiting times.
//
// Thread: the service thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <string_view>

#include "broker/admin/agent/questions/questions.h"

namespace godwit::admin {

class NodeStatus {
 public:
  explicit NodeStatus(const Host& host) : host_(host) {}

  // Notes whether messages have been dropped, and keeps the history. Call it once a second.
  void look();
  [[nodiscard]] NodeFacts facts() const;
  [[nodiscard]] std::vector<HistorySample> last_hour() const;
  // Any thread may call this function.
  [[nodiscard]] LinkDrops link_drops() const;

 private:
  struct Drops {
    std::string_view reason;  // An empty one stands for all.
    std::int64_t count = 0;
    std::atomic<Instant> last{Instant::min()};
  };

  [[nodiscard]] std::vector<AlarmFacts> alarms() const;

  const Host& host_;
  History history_;
  Drops all_drops_;
  Drops node_full_{"node_full"};
  Drops overtaken_{"overtaken"};
};

// Any thread may call these two functions.
[[nodiscard]] std::vector<connector::Status> connectors_of(const Host& host);
// Takes all nodes that answer. The first that knows a connector without an owner gets an alarm.
void note_unowned_connectors(std::vector<NodeFacts>& nodes);

}  // namespace godwit::admin
