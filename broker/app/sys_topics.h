// The topics below $SYS/broker/. They have the names and meanings that dashboards for Mosquitto
// expect (docs/operations/mosquitto.md), and all of them are computed from the metrics.
//
// Pure: reads counters, gives messages. Thread: the service thread.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/metrics.h"
#include "base/time.h"
#include "broker/app/metric_sums.h"

namespace godwit::app {

struct SysMessage {
  std::string topic;
  std::string payload;
};

class SysTopics {
 public:
  // `durability`: what acknowledgements mean here (P-16); a literal.
  SysTopics(std::span<const MetricSheet* const> sheets, Instant started,
            std::string_view durability);

  // Looks at the number of clients, so that clients/maximum sees peaks between two publications.
  void sample();
  // All topics the first time, later those whose value has changed: the messages are retained.
  [[nodiscard]] std::vector<SysMessage> collect(Instant now);
  // The last ones did not arrive: all of them the next time.
  void forget() { last_.clear(); }

 private:
  // The moving averages of one counter, in events a minute.
  struct Load {
    std::int64_t count = 0;               // At `loads_at_`.
    std::array<double, 3> averages = {};  // Over 1, 5 and 15 minutes.
  };

  void add_clients(std::vector<SysMessage>& all);
  void add_loads(Instant now, std::vector<SysMessage>& all);

  MetricSums sums_;
  Instant started_;
  std::string_view durability_;
  std::int64_t clients_max_ = 0;
  std::vector<Load> loads_;
  Instant loads_at_;
  std::vector<std::string> last_;  // Payloads in the order of the topics; empty before the first.
};

}  // namespace godwit::app
