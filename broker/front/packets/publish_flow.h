// Handles PUBLISH from clients (sections 3.3 and 4.3).
//
// Thread: the front's. Pure. The hot path begins here.
#pragma once

#include "broker/front/connections/lifecycle.h"
#include "broker/front/fanout/acceptance.h"
#include "broker/front/packets/delays.h"
#include "broker/front/packets/durable_exchange.h"
#include "broker/front/retained/retained_quota.h"
#include "broker/front/shards/pending_acks.h"

namespace godwit::front {

class PublishFlow {
 public:
  struct Needs {
    const FrontSettings& settings;
    const access::Policy& policy;
    const Acceptance& acceptance;
    Fanout& fanout;
    Retained& retained;
    RetainedQuota& retained_quota;
    DurableExchange& durable;
    ShardPublisher& shards;
    PendingAcks& pending_acks;
    Lifecycle& lifecycle;
    FrontProbe& probe;
    Stages& stages;
  };
  PublishFlow(const Needs& needs, const Log& log, MetricSheet& metrics)
      : needs_(needs),
        delays_({needs.settings, needs.acceptance, needs.shards, needs.pending_acks, log},
                metrics) {}

  [[nodiscard]] Delays& delays() { return delays_; }

  void receive(Connection& connection, const mqtt::Frame& frame, Instant now);
  // Returns the payload of a PUBLISH at QoS 1 or 2 if the other nodes would get it in pieces, and
  // otherwise nothing. `to` gets its destinations. `receive` may still refuse the packet.
  [[nodiscard]] ByteView payload_for_shards(const Connection& connection, const mqtt::Frame& frame,
                                            Instant now, records::Destinations& to) const;

 private:
  // Tells watches and Stages about an accepted publish. Returns true if it is timed.
  [[nodiscard, gnu::cold, gnu::noinline]] bool observe(const Connection& connection,
                                                       const mqtt::Publish& publish, Instant now);
  // Returns true if it has changed the properties, which are then valid until the next call.
  [[nodiscard, gnu::noinline]] bool stamp(const SessionSlot& slot, mqtt::Publish& publish);
  // Passes an accepted publish on. `frame` is null unless it can be forwarded unchanged.
  inline void route(Connection& connection, const mqtt::Publish& publish, const mqtt::Frame* frame,
                    bool has_place, Instant now);
  // Sets or uses a Topic Alias, and removes it from the packet. Returns success, or the reason why
  // the connection has to end.
  [[nodiscard]] mqtt::ReasonCode resolve_alias(Connection& connection, mqtt::Publish& packet);
  // Returns success, or the reason why the client may not publish to this topic.
  [[nodiscard]] mqtt::ReasonCode check(const SessionSlot& slot, const mqtt::Publish& publish) const;
  void note_refusal(const Connection& connection, const mqtt::Publish& publish,
                    mqtt::ReasonCode reason, bool is_queue_full);
  void refuse(Connection& connection, const mqtt::Publish& publish, mqtt::ReasonCode reason,
              bool is_queue_full = false);
  // Carries out a verdict against the publish. Returns false if it has to be accepted all the same.
  [[nodiscard]] bool refuse_at_limit(Connection& connection, const mqtt::Publish& publish,
                                     Verdict verdict);
  // Records the packet id of a new QoS 2 publish. If too many ids are open, ends the connection and
  // returns false.
  [[nodiscard]] bool note_qos2(Connection& connection, mqtt::PacketId id);

  // Handles a publish below $delayed/ that has passed `check`.
  void delay(Connection& connection, mqtt::Publish publish, bool has_place, Instant now);

  Needs needs_;
  Delays delays_;
  Bytes stamped_;
};

}  // namespace godwit::front
