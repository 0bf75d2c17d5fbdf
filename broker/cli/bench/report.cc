#include "broker/cli/bench/report.h"

#include <fmt/format.h>

#include <array>
#include <nlohmann/json.hpp>

namespace godwit::cli {
namespace {

using Percentile = std::pair<const char*, double>;
constexpr std::array kPercentiles{Percentile{"p50", 0.5}, Percentile{"p90", 0.9},
                                  Percentile{"p99", 0.99}, Percentile{"p99.9", 0.999},
                                  Percentile{"max", 1.0}};

double in_seconds(Duration time) { return std::chrono::duration<double>(time).count(); }
double in_milliseconds(std::uint64_t microseconds) {
  return static_cast<double>(microseconds) / 1e3;
}

std::string latency_line(const char* name, const Latencies& times) {
  std::string line = fmt::format("{:<14}", name);
  for (const auto& [label, share] : kPercentiles) {
    line += fmt::format("{} {:.2f}  ", label, in_milliseconds(times.percentile(share)));
  }
  return times.count() == 0 ? "" : line + "ms\n";
}

std::string latency_bars(const Latencies& times) {
  constexpr std::uint64_t kWidth = 50;
  std::string text;
  for (const auto& [below, count] : times.octaves()) {
    text += fmt::format("  < {:>10.3f} ms {:>10}  {}\n", in_milliseconds(below), count,
                        std::string((count * kWidth + times.count() - 1) / times.count(), '#'));
  }
  return text;
}

nlohmann::ordered_json latency_json(const Latencies& times) {
  nlohmann::ordered_json object;
  for (const auto& [label, share] : kPercentiles) {
    object[label] = times.percentile(share);
  }
  object["histogram"] = times.octaves();
  return times.count() == 0 ? nlohmann::ordered_json() : object;
}

}  // namespace

std::string bench_text(const BenchResult& result) {
  const Tally& tally = result.tally;
  std::string text = fmt::format(
      "connected     in {:.2f} s\n"
      "published     {} in {:.2f} s, {:.0f} a second; {} refused, {} without an answer\n"
      "received      {} of {}{}\n"
      "checked       {} lost, {} repeated, {} out of order, {} damaged or foreign\n",
      in_seconds(result.connecting), tally.published, in_seconds(result.publishing),
      static_cast<double>(tally.published) / in_seconds(result.publishing), tally.refused,
      tally.published - tally.acknowledged - tally.refused, tally.received, tally.expected,
      result.draining ? fmt::format(", {:.2f} s after the return", in_seconds(*result.draining))
                      : "",
      result.lost, tally.repeated, tally.out_of_order, tally.foreign);
  return text + latency_line("acknowledged", result.acknowledgement) +
         latency_line("delivered", result.delivery) + latency_bars(result.delivery);
}

std::string bench_json(const BenchResult& result) {
  const Tally& tally = result.tally;
  nlohmann::ordered_json object{{"published", tally.published},
                                {"acknowledged", tally.acknowledged},
                                {"refused", tally.refused},
                                {"expected", tally.expected},
                                {"received", tally.received},
                                {"lost", result.lost},
                                {"repeated", tally.repeated},
                                {"out_of_order", tally.out_of_order},
                                {"foreign", tally.foreign},
                                {"connect_seconds", in_seconds(result.connecting)},
                                {"publish_seconds", in_seconds(result.publishing)},
                                {"drain_seconds", nullptr}};
  if (result.draining) {
    object["drain_seconds"] = in_seconds(*result.draining);
  }
  object["acknowledgement_us"] = latency_json(result.acknowledgement);
  object["delivery_us"] = latency_json(result.delivery);
  return object.dump() + '\n';
}

std::string bench_shortfall(const BenchResult& result) {
  if (result.tally.published == 0) {
    return "no message was published, so nothing is checked";
  }
  if (result.tally.published >= result.asked - result.asked / 10) {
    return {};
  }
  return fmt::format(
      "only {} of {} messages were published: the broker or this machine does not reach --rate",
      result.tally.published, result.asked);
}

}  // namespace godwit::cli
