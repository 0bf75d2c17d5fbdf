// The Beat keeps the publishes of seldom senders out of the mail until the next multiple of its
// length. All nodes do so at the same times, and the messages share their entries, batches and
// syncs (ADR 0065).
//
// A held publish is routed and has its pending acknowledgement, like one in a slow lane. Whatever
// must not overtake it takes it along.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/front/common/settings.h"
#include "broker/front/state/connection.h"

namespace godwit::front {

class Beat {
 public:
  // Beyond these limits nothing is gained by waiting.
  static constexpr std::size_t kHeldMax = 512;
  static constexpr std::size_t kHeldBytesMax = std::size_t{256} << 10U;

  Beat(const FrontSettings& settings, MetricSheet& metrics);

  // Returns the beat for which this publish of the client may wait, or 0.
  [[nodiscard]] std::uint64_t admit(Connection& connection, Instant now);
  // Does the same for a publish for which nobody waits.
  [[nodiscard]] std::uint64_t admit_unawaited(Instant now);
  static void written(Connection& connection, Instant now) {
    if (connection.pending_acks != nullptr) {
      connection.pending_acks->last_output = now;
    }
  }

  // Takes the admitted publishes out of the mail, and puts in those that must go. With
  // `is_awaited`, all go.
  void sort(records::ShardMail& mail, bool is_awaited, Instant now) {
    if (has_admitted_ || !held_.empty()) {
      exchange(mail, is_awaited, now);
    }
  }
  [[nodiscard]] Instant next_deadline() const { return held_.empty() ? kNever : due_; }

 private:
  // Counts a publish that could wait, and returns whether there are enough of them.
  [[nodiscard]] bool is_worthwhile(Instant now);
  // Returns the next beat, for which one more publish waits.
  [[nodiscard]] std::uint64_t hold(Instant now);
  void exchange(records::ShardMail& mail, bool is_awaited, Instant now);

  const BeatSettings settings_;
  const std::uint16_t fronts_;
  Metric& held_total_;
  std::vector<records::Publish> held_;
  std::size_t held_bytes_ = 0;
  Instant due_;
  bool has_admitted_ = false;  // The mail may have publishes to hold.
  bool is_busy_ = false;
  Instant counts_since_;
  std::int64_t counted_ = 0;
};

}  // namespace godwit::front
