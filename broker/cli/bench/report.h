// The result of `godwit bench`, for people and as JSON. The functions are pure.
#pragma once

#include <optional>
#include <string>

#include "broker/cli/bench/latencies.h"
#include "broker/cli/bench/ledger.h"

namespace godwit::cli {

struct BenchResult {
  Tally tally;
  std::uint64_t lost = 0;
  std::uint64_t asked = 0;  // The rate asks for so many publishes.
  Duration connecting{};
  Duration publishing{};
  std::optional<Duration> draining;  // The absent devices took so long to get all.
  // Both count from when a message was due, so a broker that holds publishers back gains nothing.
  Latencies acknowledgement;
  Latencies delivery;

  [[nodiscard]] bool is_faultless() const {
    return lost + tally.refused + tally.repeated + tally.out_of_order + tally.foreign == 0 &&
           tally.acknowledged == tally.published && tally.received > 0;
  }
};

[[nodiscard]] std::string bench_text(const BenchResult& result);
[[nodiscard]] std::string bench_json(const BenchResult& result);
// Returns a sentence if the load was none, or a tenth less than was asked for.
[[nodiscard]] std::string bench_shortfall(const BenchResult& result);

}  // namespace godwit::cli
