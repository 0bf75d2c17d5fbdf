// Stages times a sample of a front's messages (base/telemetry/stages.h), and makes their spans.
//
// A message that is no sample costs two countdowns. Nothing on the way of an acknowledgement knows
// about samples: before each flush, `flushing` looks whether the few that wait have got theirs.
//
// Thread: the front's. Pure.
#pragma once

#include <memory>
#include <vector>

#include "base/random.h"
#include "base/telemetry/sampler.h"
#include "broker/front/common/settings.h"
#include "broker/front/state/connection.h"
#include "broker/session/tracing/spans.h"

namespace godwit::front {

class Stages {
 public:
  // Beyond this many messages that wait for a flush or an acknowledgement, no more are timed.
  static constexpr std::size_t kWaitingMax = 1'024;

  Stages(const FrontSettings& settings, ConnectionTable& connections, Random& random,
         MetricSheet& metrics, const Instant& turn_time);

  // Counts an accepted PUBLISH. If it returns true, the caller has to call `received`.
  [[nodiscard]] bool is_publish_due() { return publishes_.is_due(); }
  // Returns true if the publish is timed. The caller then routes it, and calls `routed`.
  [[nodiscard]] bool received(const Connection& publisher, const mqtt::Publish& publish,
                              Instant read);
  // `next_pending_ack` is a number above that of the publish's pending acknowledgement.
  void routed(const Connection& publisher, std::uint64_t next_pending_ack);

  // Counts a PUBLISH to a subscriber. If it returns true, the caller has to call `sent`.
  [[nodiscard]] bool is_delivery_due() { return deliveries_.is_due(); }
  // `publish` has the flags of the subscriber's copy.
  void sent(const Connection& subscriber, const mqtt::Publish& publish, Instant arrived);

  // Makes every publish, or every delivery, due for the sake of watches and traces.
  void stop_at_all(bool publishes, bool deliveries);
  void tick(Instant now) {
    publishes_.look(now);
    deliveries_.look(now);
  }
  // The write buffers are about to be sent.
  void flushing() {
    if (!waiting_.empty()) [[unlikely]] {
      finish_waiting();
    }
  }

 private:
  struct Timed {
    Stage last_stage = Stage::kRouted;
    Instant begin;
    std::uint32_t weight = 0;  // It is 0 if the message is timed only for its span.
    std::unique_ptr<session::Span> span;
    // Only the flush is missing. Until then, the next fields identify the acknowledgement.
    bool is_in_buffer = true;
    ConnectionId publisher = {};
    mqtt::PacketId packet_id = {};
    std::uint64_t next_pending_ack = 0;
  };

  // Returns null unless the message is to have a span, and the sink takes one.
  [[nodiscard]] std::unique_ptr<session::Span> begin_span(session::Span::Kind kind,
                                                          const Connection& client,
                                                          const mqtt::Publish& publish,
                                                          Instant begin);
  [[nodiscard]] static bool is_acknowledged(const Connection& publisher, const Timed& timed);
  void reach(Timed& timed, Stage stage, Instant now);
  void end_span(Timed& timed, Instant now) const;
  void finish_waiting();

  Sampler publishes_;
  Sampler deliveries_;
  std::vector<Timed> waiting_;
  Timed routing_;  // This is the publish between `received` and `routed`.
  const Instant& turn_time_;
  const StageSettings& settings_;
  ConnectionTable& connections_;
  Random& random_;
  std::array<Histogram*, kStageNames.size()> histograms_{};
  std::uint64_t untraced_ = 0;  // So many publishes have come without a traceparent.
};

}  // namespace godwit::front
