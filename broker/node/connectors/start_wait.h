// A message enters a connector's queue only once the connector has subscribed, and $dead/ is open
// to clients until it is reserved. A StartWait holds back a starting node until both are done for
// what its file defines.
//
// Connectors owns it. Thread: the service thread, except where a function says otherwise.
#pragma once

#include <atomic>
#include <functional>
#include <set>
#include <string>

#include "base/telemetry/log.h"
#include "base/time.h"
#include "broker/node/connectors/plan.h"

namespace godwit::node {

class StartWait {
 public:
  // The owner of a connector may lack the definition, as in the rollout that brings it.
  static constexpr Duration kTimeMax = std::chrono::seconds(10);

  // `log` outlives the wait.
  StartWait(const ConnectorPlan& of_file, const Log& log);

  // Stops waiting for the names that `is_settled` takes. The first call starts the time.
  void look(const std::function<bool(const std::string&)>& is_settled, Instant now);

  // Any thread may call these two.
  [[nodiscard]] bool is_over() const { return is_over_; }
  void block() const { is_over_.wait(false); }

 private:
  const Log& log_;
  std::set<std::string> awaited_;
  Instant deadline_ = kNever;
  std::atomic<bool> is_over_;
};

}  // namespace godwit::node
