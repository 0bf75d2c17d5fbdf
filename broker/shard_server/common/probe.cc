#include "broker/shard_server/common/probe.h"

#include <string_view>

#include "base/telemetry/stages.h"
#include "broker/records/message_record.h"
#include "broker/session/tracing/drop_counter.h"

namespace godwit::shard_server {
namespace {

constexpr auto kCounter = MetricKind::kCounter;
constexpr auto kGauge = MetricKind::kGauge;

}  // namespace

Probe::Probe(MetricSheet& sheet)
    : shards_(&sheet.add({kGauge, "godwit_shards", "Shards of which this node has a replica."})),
      shards_led_(&sheet.add({kGauge, "godwit_shards_led", "Shards that this node leads."})),
      sessions_(&sheet.add(
          {kGauge, "godwit_sessions", "Sessions held, of connected clients and of absent ones."})),
      sessions_absent_(&sheet.add({kGauge, "godwit_shard_sessions_absent",
                                   "Sessions in shards whose client is not connected."})),
      subscriptions_(&sheet.add({kGauge, "godwit_subscriptions", "Subscriptions held."})),
      queued_messages_(&sheet.add(
          {kGauge, "godwit_queue_messages", "Messages waiting in the queues of sessions."})),
      queued_bytes_(&sheet.add({kGauge, "godwit_queue_bytes",
                                "Bytes of the messages waiting in the queues of sessions."})),
      session_bytes_(&sheet.add({kGauge, "godwit_shard_memory_bytes",
                                 "Memory of sessions, subscriptions and delayed wills in shards, "
                                 "about."})),
      queue_full_(&session::add_drop_counter(sheet, "queue_full")),
      expired_(&session::add_drop_counter(sheet, "expired")),
      not_authorized_(&session::add_drop_counter(sheet, "not_authorized")),
      cleared_(&session::add_drop_counter(sheet, "cleared")),
      session_ended_(&session::add_drop_counter(sheet, "session_ended")),
      node_full_(&session::add_drop_counter(sheet, "node_full")),
      overtaken_(&session::add_drop_counter(sheet, "overtaken")),
      dead_letters_(&sheet.add({kCounter, "godwit_dead_letters_total",
                                "Dropped messages that shards turned into dead letters."})),
      dead_letters_lost_(&sheet.add({kCounter, "godwit_dead_letters_lost_total",
                                     "Dead letters that could not be made or found no room."})),
      returned_(&sheet.add({kCounter, "godwit_shared_returned_total",
                            "Messages sent straight to a member that went to its group instead."})),
      relayed_(&sheet.add({kCounter, "godwit_messages_relayed_total",
                           "Messages passed on between two nodes that do not reach each other."})),
      node_routes_differed_(
          &sheet.add({kCounter, "godwit_node_routes_differed_total",
                      "Times that what another node wants was not known here as it should be."})),
      sessions_expired_(&sheet.add({kCounter, "godwit_sessions_expired_total",
                                    "Sessions that ended because their expiry interval ran out."})),
      sessions_abandoned_(
          &sheet.add({kCounter, "godwit_sessions_abandoned_total",
                      "Sessions that ended because their owner could no longer log in."})),
      lanes_lost_(&sheet.add({kCounter, "godwit_lanes_lost_total",
                              "Shards that take no publishes of this process any more."})),
      outlines_(&sheet.add(
          {kGauge, "godwit_outlines", "Shards of which this node follows the whole outline."})),
      outlines_loaded_(&sheet.add({kCounter, "godwit_outlines_loaded_total",
                                   "Whole outlines that this node has received."})),
      outlines_sent_(&sheet.add(
          {kCounter, "godwit_outlines_sent_total", "Whole outlines made for other nodes."})),
      shards_down_(
          &sheet.add({kGauge, "godwit_shards_down",
                      "Shards without a reachable leader, beside which this node serves."})),
      snapshots_installed_(&sheet.add({kCounter, "godwit_snapshots_installed_total",
                                       "Shards whose state was replaced by another node's."})),
      synced_(&add_stage(sheet, Stage::kSynced)),
      committed_(&add_stage(sheet, Stage::kCommitted)) {
  constexpr std::array<std::string_view, 3> kLossValues{"handed_over", "no_quorum", "replaced"};
  static_assert(kLossValues.size() == static_cast<std::size_t>(LeaderLoss::kCount));
  for (std::size_t why = 0; why < kLossValues.size(); ++why) {
    leaders_lost_.at(why) = &sheet.add({kCounter, "godwit_leaders_lost_total",
                                        "Times that this node stopped leading a shard.", "reason",
                                        kLossValues.at(why)});
  }
  for (std::size_t refusal = 0; refusal < snapshots_refused_.size(); ++refusal) {
    snapshots_refused_.at(refusal) =
        &sheet.add({kCounter, "godwit_snapshots_refused_total",
                    "Snapshots of other nodes that were not taken.", "reason",
                    replica::name_of(static_cast<replica::SnapshotRefusal>(refusal))});
  }
}

void Probe::drop(Metric& counter, std::string_view reason, std::string_view record) const {
  counter.increment();
  if (traces_ != nullptr) {
    BigEndianReader reader(as_bytes(record));
    traces_->note_drop(
        {{}, {}, records::take_record(reader).value_or(records::MessageRecord()).topic}, reason);
  }
}

}  // namespace godwit::shard_server
