#include "broker/node/connectors/connector_metrics.h"

namespace godwit::node {

void add_connector_metrics(std::string_view name, const ConnectorSlot& slot, MetricSheet& sheet) {
  const connector::Status status = slot.status();
  if (name == kLettersName) {
    if (status.is_owner) {
      sheet.add({MetricKind::kGauge, "godwit_dead_letters_waiting", "Dead letters in their queue."})
          .set(static_cast<std::int64_t>(status.waiting));
    }
    return;
  }
  const auto gauge = [&](std::string_view metric, std::string_view help, auto value) {
    sheet.add({MetricKind::kGauge, metric, help, "connector", name})
        .set(static_cast<std::int64_t>(value));
  };
  const auto counter = [&](std::string_view metric, std::string_view help, const Metric& value) {
    sheet.add({MetricKind::kCounter, metric, help, "connector", name}).set(value.read());
  };
  gauge("godwit_connector_owned", "1 if this node is the connector's owner.", status.is_owner);
  if (!status.is_owner) {
    return;
  }
  gauge("godwit_connector_up", "1 if the connector reaches its target.", status.state == "running");
  gauge("godwit_connector_paused", "1 if an operator has paused it.", status.state == "paused");
  gauge("godwit_connector_undefined", "1 if a queue has no definition.",
        status.state == "undefined");
  if (status.kind == connector::name_of(connector::Kind::kHistory)) {
    gauge("godwit_history_messages", "Messages that a history keeps.", status.kept);
    gauge("godwit_history_bytes", "Size of the messages that a history keeps.", status.kept_bytes);
    gauge("godwit_history_oldest_age_seconds", "Age of the oldest message of a history.",
          status.kept_seconds);
    return;
  }
  gauge("godwit_connector_waiting_messages", "Messages in the backlog.", status.waiting);
  gauge("godwit_connector_waiting_bytes", "Size of the backlog.", status.waiting_bytes);
  gauge("godwit_connector_oldest_age_seconds", "Age of the oldest message in the backlog.",
        status.oldest_age_seconds);
  gauge("godwit_connector_missing_messages",
        "Messages that were taken, and are neither delivered, waiting nor dead.",
        status.missing - status.missing_qos0);
  gauge("godwit_connector_missing_qos0_messages",
        "Messages of QoS 0 that were dropped, or have found no room in the queue.",
        status.missing_qos0);
  gauge("godwit_connector_lag_messages", "Records that wait at Kafka.", status.lag);
  const connector::Tally& tally = slot.tally();
  counter("godwit_connector_delivered_total", "Messages that the target took.", tally.delivered);
  counter("godwit_connector_received_total", "Messages that came from the target.", tally.received);
  counter("godwit_connector_rejected_total", "Messages that could not cross.", tally.rejected);
  counter("godwit_connector_filtered_total", "Messages that were left out on purpose.",
          tally.filtered);
  counter("godwit_connector_failures_total", "Attempts that ended with an error.", tally.failures);
  counter("godwit_connector_qos0_total", "Messages of QoS 0, which are not queued.", tally.qos0);
  counter("godwit_connector_qos0_dropped_total",
          "Messages of QoS 0 that were dropped because the target was away or slow.",
          tally.qos0_dropped);
}

}  // namespace godwit::node
