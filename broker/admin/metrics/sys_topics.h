// SysTopics produces the topics below $SYS/broker/. They have the names and meanings that
// dashboards for Mosquitto expect (docs/operations/mosquitto.md), and all are computed from the
// metrics.
//
// The class is pure: it reads counters and returns messages. The service thread uses it.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/telemetry/metrics.h"
#include "base/time.h"
#include "broker/admin/metrics/metric_sums.h"

namespace godwit::admin {

struct SysMessage {
  std::string topic;
  std::string payload;
};

class SysTopics {
 public:
  // `durability` says what acknowledgements mean on this node (P-16). Both texts must be literals.
  SysTopics(std::span<const MetricSheet* const> sheets, Instant started, std::string_view version,
            std::string_view durability);

  // Samples the number of clients, so that clients/maximum sees peaks between two publications.
  void sample();
  // Returns all topics the first time. Later it returns only the topics whose value has changed,
  // because the messages are retained.
  [[nodiscard]] std::vector<SysMessage> collect(Instant now);
  // Makes the next `collect` return all topics. Call this if the last messages were not delivered.
  void forget() { last_.clear(); }

 private:
  // A Load holds the moving averages of one counter, in events per minute.
  struct Load {
    std::int64_t count = 0;               // The counter's value at `loads_at_`.
    std::array<double, 3> averages = {};  // Averages over 1, 5 and 15 minutes.
  };

  void add_clients(std::vector<SysMessage>& all);
  void add_loads(Instant now, std::vector<SysMessage>& all);

  MetricSums sums_;
  Instant started_;
  std::string_view version_;
  std::string_view durability_;
  std::int64_t clients_max_ = 0;
  std::vector<Load> loads_;
  Instant loads_at_;
  std::vector<std::string> last_;  // The last payload of each topic; empty before `collect`.
};

}  // namespace godwit::admin
