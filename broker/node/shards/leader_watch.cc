#include "broker/node/shards/leader_watch.h"

#include <string>
#include <utility>

namespace godwit::node {
namespace {

// A warning is logged if this many of the ten checks in a second find the shard server late.
constexpr std::int64_t kLateLooksLogged = 5;

std::int64_t growth(std::int64_t& last, std::int64_t now) { return now - std::exchange(last, now); }

Metric& add_delays(MetricSheet& sheet, std::string_view cause) {
  return sheet.add({MetricKind::kCounter, "godwit_delays_announced_total",
                    "Times that this node told others that its heartbeats are late.", "cause",
                    cause});
}

}  // namespace

LeaderWatch::LeaderWatch(const shard_server::Probe& shards, Log log)
    : shards_(&shards),
      log_(std::move(log)),
      late_turns_(&add_delays(metrics_, "thread")),
      backlogs_(&add_delays(metrics_, "stream")) {}

void LeaderWatch::announced_delay(bool is_late) {
  (is_late ? late_turns_ : backlogs_)->increment();
}

void LeaderWatch::report() {
  const std::int64_t without_quorum =
      growth(without_quorum_, shards_->leaders_lost(shard_server::LeaderLoss::kNoQuorum));
  const std::int64_t replaced =
      growth(replaced_, shards_->leaders_lost(shard_server::LeaderLoss::kReplaced));
  const bool was_late = growth(late_, late_turns_->read()) >= kLateLooksLogged;
  if (was_late) {
    log_.warn("shards_late",
              {{"detail",
                "the thread of the shards was behind for most of a second: this node lacks CPU "
                "time, or waits for reads from its disk"}});
  }
  if (without_quorum + replaced > 0) {
    log_.warn("leaders_lost",
              {{"no_quorum", std::to_string(without_quorum)},
               {"replaced", std::to_string(replaced)},
               {"detail", was_late ? "this node was too slow for its heartbeats"
                                   : "this node and a majority did not hear each other in time"}});
  }
}

}  // namespace godwit::node
