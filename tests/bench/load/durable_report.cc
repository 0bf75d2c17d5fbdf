// Prints the result of a durable run as a line of JSON. The harness reads these names.
#include <algorithm>

#include "tests/bench/load/durable.h"
#include "tests/bench/load/json_line.h"
#include "tests/bench/load/process_cpu.h"

namespace godwit::bench {
namespace {

double per_count(double value, std::uint64_t count) {
  return count > 0 ? value / static_cast<double>(count) : 0;
}

}  // namespace

Durable::Sample Durable::sample() const {
  return {now_ns(), process_cpu_seconds(options_.broker_pids), own_cpu_seconds()};
}

std::uint64_t Durable::open_publishes(bool only_sent) {
  std::uint64_t count = 0;
  for (std::uint32_t i = 0; i < options_.publishers; ++i) {
    const std::uint32_t end =
        only_sent ? publishers_[i].handed_over : clients_.account().published(i);
    const auto& open = clients_.open(i).in_order();
    count += static_cast<std::uint64_t>(
        std::count_if(open.begin(), open.end(), [end](const OpenPublishes::Publish& publish) {
          return !publish.ended && publish.sequence < end;
        }));
  }
  return count;
}

std::uint64_t Durable::owed(std::uint32_t first, std::uint32_t end) const {
  std::uint64_t count = 0;
  for (std::uint32_t i = first; i < end; ++i) {
    count += clients_.account().owed(i);
  }
  return count;
}

void Durable::report(End end) {
  const bool died = end == End::kDeath;
  if (died) {
    end_ = begin_;  // The broker's CPU time is gone with its process.
    end_.time_ns = now_ns();
  }
  const double elapsed = static_cast<double>(end_.time_ns - begin_.time_ns) / 1e9;
  const double broker_us = (end_.broker_cpu_s - begin_.broker_cpu_s) * 1e6;
  const double own_us = (end_.own_cpu_s - begin_.own_cpu_s) * 1e6;
  const Findings found = clients_.findings().since(before_);

  JsonLine line;
  line.text("mode", options_.mode_name).text("topology", options_.topology_name);
  line.count("protocol", options_.protocol).count("qos", options_.qos);
  line.count("publishers", options_.publishers).count("subscribers", options_.subscribers);
  line.count("online", listeners_).count("window", window_);
  line.flag("died", died).count("in_flight", died ? open_publishes(true) : 0);
  // A message is not lost yet if its subscriber is offline, or if the broker has died.
  line.count("lost", died ? 0 : owed(0, listeners_));
  line.count("unanswered", died ? 0 : open_publishes(false));
  line.count("owed", owed(died ? 0 : listeners_, options_.subscribers));
  for (const FindingRow& row : kFindingRows) {
    line.count(row.first, found.*row.second);
  }
  line.count("damaged", damaged_);
  line.count("connect_errors", fleet_.counters().connect_errors);
  line.count("refused_filters", fleet_.counters().refused_filters);
  line.count("disconnects", died ? 0 : fleet_.counters().disconnects);

  line.number("elapsed_s", elapsed);
  line.number("answered_per_s", elapsed > 0 ? static_cast<double>(found.answered) / elapsed : 0);
  line.number("delivered_per_s", elapsed > 0 ? static_cast<double>(found.delivered) / elapsed : 0);
  line.number("broker_cpu_us_per_publish", per_count(broker_us, found.answered));
  line.number("broker_cpu_us_per_delivery", per_count(broker_us, found.delivered));
  line.number("load_cpu_us_per_publish", per_count(own_us, found.published));
  line.number("load_cpu_us_per_delivery", per_count(own_us, found.delivered));
  line.number("answer_p50_us", answer_time_.percentile_us(0.5));
  line.number("answer_p99_us", answer_time_.percentile_us(0.99));
  line.number("answer_max_us", answer_time_.max_us());
  line.print();
}

}  // namespace godwit::bench
