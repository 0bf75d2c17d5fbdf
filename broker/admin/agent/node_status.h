// NodeStatus tells how a node is, from its metrics. Its alarms are those of deploy/ that a node can
// judge by itself, without their waiting times.
//
// Thread: the service thread.
#pragma once

#include <cstdint>

#include "broker/admin/agent/questions.h"

namespace godwit::admin {

class NodeStatus {
 public:
  explicit NodeStatus(const Host& host) : host_(host) {}

  // Notes whether messages have been dropped. Call it once a second.
  void look();
  [[nodiscard]] NodeFacts facts() const;

 private:
  [[nodiscard]] std::vector<AlarmFacts> alarms() const;

  const Host& host_;
  std::uint64_t dropped_ = 0;
  Instant dropping_until_ = Instant::min();
};

}  // namespace godwit::admin
