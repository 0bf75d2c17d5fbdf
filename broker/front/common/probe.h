// FrontProbe updates the metrics of a front; its functions are named after events. The metrics are
// described in docs/operations/metrics.md.
//
// Thread: the front's.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "base/telemetry/metrics.h"
#include "broker/mqtt/types/reason_code.h"
#include "broker/mqtt/types/types.h"
#include "broker/routing/process_routes.h"
#include "broker/session/tracing/traces.h"

namespace godwit::front {

// The reason why a message was not delivered, or not delivered yet, to one subscriber.
enum class DropReason : std::uint8_t {
  kQueueFull,        // The oldest message of a full queue.
  kWriteBufferFull,  // QoS 0 for a client that does not read.
  kTooLarge,         // Over the client's Maximum Packet Size (MQTT-3.1.2-25).
  kExpired,          // The Message Expiry Interval has passed.
  kNotAuthorized,    // The rules do not let the subscriber see this topic.
  kMemoryBudget,     // QoS 0 while the process is over its budget.
  kRefusedByShare,   // No connected member of a shared group could take it.
  kCleared,          // An operator has cleared the queue.
  kSessionEnded,     // The session or shared group ended before a client had acknowledged it.
  kOvertaken,        // QoS 0 that is late, and whose publisher may have moved to another node.
  kNotStored,        // Acknowledged early, and its shard has lost data or cannot take it.
  kShardExcluded,    // An operator has chosen to go on without a lost shard.
  kQos0NotQueued,    // QoS 0 for a queue that takes it, whose shard cannot store it now.
  kOutsideTenant,    // The subscriber's tenant has no name for the topic.
  kCount,
};

// Returns the label of godwit_messages_dropped_total.
[[nodiscard]] std::string_view name_of(DropReason why);

// An action that the access rules denied to a client.
enum class DeniedAction : std::uint8_t { kPublish, kSubscribe, kWill, kCount };

class FrontProbe {
 public:
  explicit FrontProbe(MetricSheet& sheet);

  void connection_opened() { connections_->increment(); }
  // The connection moves to another thread, which counts it from now on.
  void connection_handed_over() { connections_->decrement(); }
  void connection_closed(mqtt::ReasonCode why) {
    connections_->decrement();
    closed_[static_cast<std::uint8_t>(why)]->increment();
  }
  void connect_accepted() { connects_accepted_->increment(); }
  void connect_refused(mqtt::ReasonCode why) {
    refused_[static_cast<std::uint8_t>(why)]->increment();
  }
  void session_created() { sessions_->increment(); }
  void session_ended() { sessions_->decrement(); }
  void session_abandoned() { sessions_abandoned_->increment(); }
  void client_suspended() { lease_suspensions_->increment(); }
  void lease_expired() { lease_disconnects_->increment(); }
  void session_taken_over() { takeovers_->increment(); }
  void client_moved() { moved_->increment(); }
  void subscriptions_changed(std::int64_t count) { subscriptions_->add(count); }
  void subscription_bytes_changed(std::int64_t bytes) { subscription_bytes_->add(bytes); }

  void publish_received(mqtt::Qos qos) { received_[static_cast<std::size_t>(qos)]->increment(); }
  void publish_sent(mqtt::Qos qos) { sent_[static_cast<std::size_t>(qos)]->increment(); }
  // These two functions count every packet but PUBLISH.
  void other_packet_received() { other_received_->increment(); }
  void other_packet_sent() { other_sent_->increment(); }
  void publish_refused(bool is_queue_full = false) {
    publish_refused_->increment();
    publishes_queue_full_->add(is_queue_full ? 1 : 0);
  }
  void message_dropped(DropReason why, std::int64_t count = 1) {
    dropped_[static_cast<std::size_t>(why)]->add(count);
  }
  void queue_changed(std::int64_t messages, std::int64_t bytes) {
    queued_messages_->add(messages);
    queued_bytes_->add(bytes);
  }
  void in_flight_changed(std::size_t bytes_before, std::size_t bytes_now) {
    in_flight_bytes_->add(static_cast<std::int64_t>(bytes_now) -
                          static_cast<std::int64_t>(bytes_before));
  }
  void write_buffer_changed(std::int64_t bytes) { write_buffer_bytes_->add(bytes); }
  void aliases_changed(std::size_t bytes_before, std::size_t bytes_now) {
    alias_bytes_->add(static_cast<std::int64_t>(bytes_now) -
                      static_cast<std::int64_t>(bytes_before));
  }
  void retained_is(std::size_t messages, std::size_t bytes, std::size_t memory_bytes) {
    retained_memory_bytes_->set(static_cast<std::int64_t>(memory_bytes));
    retained_messages_->set(static_cast<std::int64_t>(messages));
    retained_bytes_->set(static_cast<std::int64_t>(bytes));
  }
  void retained_reads_changed(std::size_t bytes_before, std::size_t bytes_now) {
    retained_read_bytes_->add(static_cast<std::int64_t>(bytes_now) -
                              static_cast<std::int64_t>(bytes_before));
  }
  void fanout_sliced() { fanouts_sliced_->increment(); }
  void waiting_fanouts_changed(std::int64_t bytes) { waiting_fanout_bytes_->add(bytes); }
  void publish_blocked() { publishes_blocked_->increment(); }
  void retained_refused() { retained_refused_->increment(); }
  void shared_groups_are(std::size_t count) {
    shared_groups_->set(static_cast<std::int64_t>(count));
  }
  void will_published() { wills_->increment(); }
  void denied(DeniedAction action) { denied_[static_cast<std::size_t>(action)]->increment(); }

  // Returns null unless an operator traces (delivery/packet_trace.h).
  [[nodiscard]] const session::Traces* traces() const { return traces_.get(); }
  void set_traces(std::shared_ptr<const session::Traces> traces,
                  std::shared_ptr<const session::Traces> watches) {
    traces_ = std::move(traces);
    watches_ = std::move(watches);
  }
  // Shows an accepted message to the operators who watch its topic.
  void show(std::string_view client_id, const mqtt::Publish& publish) const {
    if (watches_ != nullptr) {
      watches_->show(client_id, publish);
    }
  }

  // The routes of the process count once. Every front has an equal part in `memory_bytes`, and one
  // front shows all of them in its gauge.
  void share(const routing::ProcessRoutes& routes) { routes_ = &routes; }
  void show_routes() {
    const auto bytes = static_cast<std::int64_t>(routes_->bytes());
    subscription_bytes_changed(bytes - std::exchange(route_bytes_shown_, bytes));
  }

  [[nodiscard]] std::size_t memory_bytes(bool with_routes = true) const {
    return static_cast<std::size_t>(queued_bytes_->read() + in_flight_bytes_->read() +
                                    write_buffer_bytes_->read() + alias_bytes_->read() +
                                    retained_memory_bytes_->read() + retained_read_bytes_->read() +
                                    subscription_bytes_->read() + waiting_fanout_bytes_->read() -
                                    route_bytes_shown_) +
           (routes_ == nullptr || !with_routes ? 0 : routes_->bytes_per_reader());
  }

 private:
  std::shared_ptr<const session::Traces> traces_;
  std::shared_ptr<const session::Traces> watches_;
  Metric* connections_;
  Metric* connects_accepted_;
  Metric* sessions_;
  Metric* sessions_abandoned_;
  Metric* lease_suspensions_;
  Metric* lease_disconnects_;
  Metric* takeovers_;
  Metric* moved_;
  Metric* subscriptions_;
  Metric* subscription_bytes_;
  Metric* publish_refused_;
  Metric* queued_messages_;
  Metric* queued_bytes_;
  Metric* in_flight_bytes_;
  Metric* write_buffer_bytes_;
  Metric* alias_bytes_;
  Metric* retained_messages_;
  Metric* retained_bytes_;
  Metric* retained_memory_bytes_;
  Metric* retained_read_bytes_;
  Metric* fanouts_sliced_;
  Metric* waiting_fanout_bytes_;
  Metric* publishes_blocked_;
  Metric* publishes_queue_full_;
  Metric* retained_refused_;
  Metric* shared_groups_;
  Metric* wills_;
  Metric* other_received_ = nullptr;
  Metric* other_sent_ = nullptr;
  std::array<Metric*, 3> received_{};
  std::array<Metric*, 3> sent_{};
  std::array<Metric*, static_cast<std::size_t>(DropReason::kCount)> dropped_{};
  std::array<Metric*, static_cast<std::size_t>(DeniedAction::kCount)> denied_{};
  // Each named reason code that can end a connection has a row; the rest share the row "unknown".
  std::array<Metric*, 256> closed_{};
  std::array<Metric*, 256> refused_{};
  const routing::ProcessRoutes* routes_ = nullptr;
  std::int64_t route_bytes_shown_ = 0;
};

// Counts a drop, and tells the traces.
inline void note_drop(FrontProbe& probe, DropReason why, const session::Traces::About& about) {
  probe.message_dropped(why);
  if (probe.traces() != nullptr) {
    probe.traces()->note_drop(about, name_of(why));
  }
}

}  // namespace godwit::front
