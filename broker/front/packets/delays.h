// Delays sends the messages of $delayed/SECONDS/TOPIC to the shard of TOPIC, which publishes them
// when they are due (docs/internals/history.md).
//
// Thread: the front's. Pure.
#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "base/telemetry/log.h"
#include "broker/front/fanout/acceptance.h"
#include "broker/front/shards/shard_publisher.h"
#include "broker/mqtt/text/history.h"

namespace godwit::front {

class Delays {
 public:
  enum class Fault : std::uint8_t { kInvalid, kTooLong, kLevel, kFull, kCount };
  struct Asked {
    std::uint32_t seconds = 0;
    mqtt::TopicName topic;
  };

  struct Needs {
    const FrontSettings& settings;
    const Acceptance& acceptance;
    ShardPublisher& shards;
    PendingAcks& pending_acks;
    const Log& log;
  };
  Delays(const Needs& needs, MetricSheet& metrics);

  // Says whether a message of this topic is delayed. Without the option it is not, and the log says
  // so.
  [[nodiscard]] bool applies(mqtt::TopicName topic, std::string_view client_id) const {
    return topic.text().starts_with(mqtt::kDelayedPrefix) && is_on(client_id);
  }
  // Takes a topic to which this applies, and the size of the payload and the properties.
  [[nodiscard]] Result<Asked, Fault> read(mqtt::TopicName topic, std::size_t bytes) const;
  // Counts and logs a refusal.
  void note(Fault fault, std::string_view client_id);
  // Returns a sentence without its full stop.
  [[nodiscard]] static std::string_view explain(Fault fault);
  // `publish` has the topic without the prefix, here and below.
  [[nodiscard]] Verdict verdict(Acceptance::Question asked, Instant now) const;

  // `author` is null for an operator.
  [[nodiscard]] std::string record_of(const mqtt::Publish& publish, std::uint32_t seconds,
                                      const SessionSlot* author);
  // Sends that record, and returns its number in PendingAcks. Unless `connection` is null or the
  // QoS is 0, that acknowledges it; otherwise the caller calls PendingAcks::report_to.
  std::uint64_t send(const mqtt::Publish& publish, const std::string& record,
                     Connection* connection, Instant now);
  void hear(records::DelayedUse use) { stored_ = use; }

 private:
  [[nodiscard]] bool is_on(std::string_view client_id) const;

  Needs needs_;
  Metric& accepted_;
  std::array<Metric*, static_cast<std::size_t>(Fault::kCount)> refused_{};
  records::DelayedUse stored_;
  records::DelayedUse under_way_;  // These are from this front.
};

}  // namespace godwit::front
