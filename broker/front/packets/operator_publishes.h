// OperatorPublishes publishes for an operator, who has no connection. The message takes the path of
// a client's PUBLISH and is reported as safe when that client would get its PUBACK. No access rule
// applies to it.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "broker/access/rules/policy.h"
#include "broker/front/fanout/acceptance.h"
#include "broker/front/fanout/fanout.h"
#include "broker/front/packets/delays.h"
#include "broker/front/retained/retained_home.h"
#include "broker/front/shards/pending_acks.h"

namespace godwit::front {

// Says why a publish is refused. The reason is a literal.
struct Objection {
  std::string_view reason;
  std::string sentence;
};

class OperatorPublishes {
 public:
  struct Needs {
    const FrontSettings& settings;
    const access::Policy& policy;
    const Acceptance& acceptance;
    Fanout& fanout;
    RetainedHome& retained;
    PendingAcks& pending_acks;
    FrontProbe& probe;
    const Instant& now;
    WayWaits& way_waits;
    Delays& delays;
  };
  explicit OperatorPublishes(const Needs& needs) : needs_(needs) {}

  struct Outline {
    mqtt::TopicName topic;
    mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
    bool retain = false;
    std::size_t payload_bytes = 0;
  };
  // Returns why this front would refuse such a PUBLISH now, whoever sends it. Only the home of the
  // topic knows whether a retained message has a place.
  [[nodiscard]] std::optional<Objection> objection(const Outline& outline);
  // Does the same for a message of the broker, which may use the reserved topics.
  [[nodiscard]] std::optional<Objection> objection_to_broker(const Outline& outline);
  // Returns true if this front drops QoS 0 messages for clients that are behind.
  [[nodiscard]] bool is_over_budget() const {
    return needs_.settings.is_over_budget(needs_.probe.memory_bytes());
  }

  // Calls `done` now or in a later turn. Its argument is false if the outcome is unknown.
  void publish(TenantId tenant, const mqtt::Publish& publish, std::function<void(bool)> done);

 private:
  void route(TenantId tenant, const mqtt::Publish& given, std::function<void(bool)> done);
  // Returns false unless the message is a delayed one.
  [[nodiscard]] bool delay(mqtt::Publish publish, std::function<void(bool)>& done);
  [[nodiscard]] std::optional<Objection> limit_in_the_way(const Outline& outline);

  Needs needs_;
};

}  // namespace godwit::front
