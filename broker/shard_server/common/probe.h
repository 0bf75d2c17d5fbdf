// Counts what the shards of a thread hold and drop. broker/front uses the same metric names for
// clean sessions, and the code that shows the metrics adds up both.
//
// Thread: the shard server's.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "base/telemetry/metrics.h"
#include "broker/session/tracing/traces.h"
#include "broker/shard/effects.h"
#include "cluster/replica/snapshots/snapshot_chunk.h"

namespace godwit::shard_server {

// Totals of the shards that are led here, so that the values of all nodes can be added up.
struct Holdings {
  std::int64_t shards = 0;  // All replicas on this node, led here or not.
  std::int64_t shards_led = 0;
  std::int64_t sessions = 0;
  std::int64_t sessions_absent = 0;
  std::int64_t subscriptions = 0;
  std::int64_t queued_messages = 0;
  std::int64_t queued_bytes = 0;
  std::int64_t session_bytes = 0;  // Shard::session_bytes of all replicas, led here or not.
};

// The reason why a replica stopped leading.
enum class LeaderLoss : std::uint8_t {
  kHandedOver,  // It asked another replica to take over.
  kNoQuorum,    // No majority answered in time.
  kReplaced,    // The others did not hear it in time, and began a new term.
  kCount,
};

class Probe {
 public:
  explicit Probe(MetricSheet& sheet);

  void holds(const Holdings& all) {
    shards_->set(all.shards);
    shards_led_->set(all.shards_led);
    sessions_->set(all.sessions);
    sessions_absent_->set(all.sessions_absent);
    subscriptions_->set(all.subscriptions);
    queued_messages_->set(all.queued_messages);
    queued_bytes_->set(all.queued_bytes);
    session_bytes_->set(all.session_bytes);
  }
  // Other threads may read this metric.
  [[nodiscard]] const Metric& session_bytes() const { return *session_bytes_; }
  void applied(const shard::Effects& effects) {
    queue_full_->add(static_cast<std::int64_t>(effects.dropped.queue_full));
    expired_->add(static_cast<std::int64_t>(effects.dropped.expired));
    not_authorized_->add(static_cast<std::int64_t>(effects.dropped.not_authorized));
    cleared_->add(static_cast<std::int64_t>(effects.dropped.cleared));
    session_ended_->add(static_cast<std::int64_t>(effects.dropped.session_ended));
    dead_letters_->add(static_cast<std::int64_t>(effects.dead_letters));
    dead_letters_lost_->add(static_cast<std::int64_t>(effects.dead_letters_lost));
    returned_->add(static_cast<std::int64_t>(effects.returned));
    sessions_expired_->add(static_cast<std::int64_t>(effects.sessions_expired));
    sessions_abandoned_->add(static_cast<std::int64_t>(effects.sessions_abandoned));
  }
  // These take the time since the entry was proposed.
  void entry_synced(Duration time) { synced_->observe(time); }
  void entry_committed(Duration time) { committed_->observe(time); }
  // These count a QoS 0 message that is dropped between nodes, and show it to traces of its topic.
  void node_message_dropped(std::string_view record) { drop(*node_full_, "node_full", record); }
  void message_overtaken(std::string_view record) { drop(*overtaken_, "overtaken", record); }
  void set_traces(std::shared_ptr<const session::Traces> all) { traces_ = std::move(all); }
  void node_message_relayed() { relayed_->increment(); }
  void node_routes_differed() { node_routes_differed_->increment(); }
  void leader_lost(LeaderLoss why) { leaders_lost_.at(static_cast<std::size_t>(why))->increment(); }
  [[nodiscard]] std::int64_t leaders_lost(LeaderLoss why) const {
    return leaders_lost_.at(static_cast<std::size_t>(why))->read();
  }
  void outline_sent() { outlines_sent_->increment(); }
  void outline_loaded() { outlines_loaded_->increment(); }
  void outlines_are(std::int64_t count) { outlines_->set(count); }
  [[nodiscard]] std::int64_t outlines_loaded() const { return outlines_loaded_->read(); }
  void shards_down_are(std::int64_t count) { shards_down_->set(count); }
  void lane_lost() { lanes_lost_->increment(); }
  void snapshot_installed() { snapshots_installed_->increment(); }
  void snapshot_refused(replica::SnapshotRefusal refusal) {
    snapshots_refused_.at(static_cast<std::size_t>(refusal))->increment();
  }
  [[nodiscard]] std::int64_t refused(replica::SnapshotRefusal refusal) const {
    return snapshots_refused_.at(static_cast<std::size_t>(refusal))->read();
  }

 private:
  void drop(Metric& counter, std::string_view reason, std::string_view record) const;

  std::shared_ptr<const session::Traces> traces_;
  Metric* shards_;
  Metric* shards_led_;
  Metric* sessions_;
  Metric* sessions_absent_;
  Metric* subscriptions_;
  Metric* queued_messages_;
  Metric* queued_bytes_;
  Metric* session_bytes_;
  Metric* queue_full_;
  Metric* expired_;
  Metric* not_authorized_;
  Metric* cleared_;
  Metric* session_ended_;
  Metric* node_full_;
  Metric* overtaken_;
  Metric* dead_letters_;
  Metric* dead_letters_lost_;
  Metric* returned_;
  Metric* relayed_;
  Metric* node_routes_differed_;
  Metric* sessions_expired_;
  Metric* sessions_abandoned_;
  Metric* lanes_lost_;
  Metric* outlines_;
  Metric* outlines_loaded_;
  Metric* outlines_sent_;
  Metric* shards_down_;
  Metric* snapshots_installed_;
  Histogram* synced_;
  Histogram* committed_;
  std::array<Metric*, static_cast<std::size_t>(LeaderLoss::kCount)> leaders_lost_{};
  std::array<Metric*, replica::kSnapshotRefusals> snapshots_refused_{};
};

}  // namespace godwit::shard_server
