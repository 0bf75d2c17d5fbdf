// DelayedCount tells the fronts how many delayed messages wait in all shards, so that they can
// refuse one before it is accepted.
//
// Owned by ShardServer, used on its thread. Pure.
#pragma once

#include <utility>

#include "broker/shard_server/server/answer_router.h"

namespace godwit::shard_server {

class DelayedCount {
 public:
  DelayedCount(const LocalShards& shards, AnswerRouter& router, MetricSheet& metrics)
      : shards_(shards),
        router_(router),
        messages_(metrics.add({MetricKind::kGauge, "godwit_delayed_messages",
                               "Delayed messages that wait in the whole cluster."})),
        bytes_(metrics.add({MetricKind::kGauge, "godwit_delayed_bytes",
                            "Size of the delayed messages that wait in the whole cluster."})) {}

  // Call it when an entry was applied, or a lease has come.
  void look() {
    records::DelayedUse all;
    for (const KnownShard& known : shards_.known()) {
      all.add(known.delayed_use());
    }
    if (std::exchange(told_, all) != all) {
      messages_.set(static_cast<std::int64_t>(all.messages));
      bytes_.set(static_cast<std::int64_t>(all.bytes));
      router_.to_fronts().tell_every(shards_.identity().thread_count, all);
    }
  }

 private:
  const LocalShards& shards_;
  AnswerRouter& router_;
  Metric& messages_;
  Metric& bytes_;
  records::DelayedUse told_;
};

}  // namespace godwit::shard_server
