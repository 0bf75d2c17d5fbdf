#include "broker/connector/kinds/kafka/producer.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/connector/kinds/kafka/records.h"

namespace godwit::kafka {
namespace {

bool is_about_a_record(rd_kafka_resp_err_t error) {
  return error == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE ||
         error == RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE ||
         error == RD_KAFKA_RESP_ERR_INVALID_RECORD;
}

// To Kafka, null is no key, or the order to delete one. An empty text is neither.
const char* never_null(std::string_view text) { return text.empty() ? "" : text.data(); }

Outcome cannot_write(const Client& client, rd_kafka_resp_err_t error) {
  Fault fault =
      fault_of(fmt::format("cannot write to the topic '{}'", client.topics().front().name), error);
  if (error == RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP) {
    fault.text += "; for an old backlog, set the topic's message.timestamp.type to LogAppendTime";
  }
  return fail(std::move(fault));
}

}  // namespace

Outcome Producer::turn() {
  auto outcome = client_.turn([this](rd_kafka_event_t* event) { return on_reports(event); });
  if (outcome && client_.is_ready() && !is_leaving_) {
    outcome = send();
  }
  return outcome ? client_.check_owed("a record", owed_since_) : outcome;
}

Outcome Producer::on_reports(rd_kafka_event_t* event) {
  while (const rd_kafka_message_t* report = rd_kafka_event_message_next(event)) {
    const auto* message = static_cast<const connector::Outgoing*>(report->_private);
    const bool was_alone = std::exchange(is_suspect_under_way_, false);
    --under_way_;
    if (report->err == RD_KAFKA_RESP_ERR_NO_ERROR) {
      port_.delivered(*message);
    } else if (!is_about_a_record(report->err)) {
      return cannot_write(client_, report->err);
    } else if (was_alone) {
      if (auto settled = settle_refused(*message, report->err); !settled) {
        return settled;
      }
    } else {
      suspects_.push_back(message);
    }
  }
  client_.heard();
  owed_since_ = under_way_ > 0 ? port_.now() : kNever;
  return {};
}

Outcome Producer::settle_refused(const connector::Outgoing& message, rd_kafka_resp_err_t error) {
  const Fault fault = fault_of("Kafka refuses the record", error);
  const connector::Sequel sequel = port_.refused(message, {fault.text, true});
  if (sequel == connector::Sequel::kAgain) {
    suspects_.clear();
    held_ = nullptr;
  }
  return sequel == connector::Sequel::kStop ? fail(fault) : Outcome();
}

const connector::Outgoing* Producer::next() {
  if (suspects_.empty() && !is_suspect_under_way_) {
    return held_ != nullptr ? std::exchange(held_, nullptr) : port_.next();
  }
  if (under_way_ > 0) {
    return nullptr;
  }
  const connector::Outgoing* suspect = suspects_.front();
  suspects_.pop_front();
  is_suspect_under_way_ = true;
  return suspect;
}

Outcome Producer::send() {
  while (const connector::Outgoing* message = next()) {
    const rd_kafka_resp_err_t error = produce(*message);
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) {
      if (under_way_++ == 0) {
        owed_since_ = port_.now();
      }
    } else if (error == RD_KAFKA_RESP_ERR__QUEUE_FULL && under_way_ > 0) {
      held_ = message;
      break;
    } else if (error == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE) {
      is_suspect_under_way_ = false;
      port_.reject(*message, "the record is too large: the connector sends at most 16 MiB");
    } else {
      return cannot_write(client_, error);
    }
  }
  return {};
}

rd_kafka_resp_err_t Producer::produce(const connector::Outgoing& message) {
  std::string scratch;
  const auto key = connector::value_of(key_, message, scratch);
  const std::string_view payload = as_text(message.publish.payload);
  rd_kafka_headers_t* headers = record_headers(message, port_.cluster_name());
  // clang-format off
  const rd_kafka_resp_err_t error = rd_kafka_producev(
      client_.handle(),
      RD_KAFKA_VTYPE_RKT, client_.topics().front().handle,
      RD_KAFKA_VTYPE_MSGFLAGS, RD_KAFKA_MSG_F_COPY,
      RD_KAFKA_VTYPE_KEY, key ? never_null(*key) : nullptr, key.value_or("").size(),
      RD_KAFKA_VTYPE_VALUE, never_null(payload), payload.size(),
      RD_KAFKA_VTYPE_TIMESTAMP, static_cast<std::int64_t>(message.time_milliseconds),
      RD_KAFKA_VTYPE_HEADERS, headers,
      RD_KAFKA_VTYPE_OPAQUE, static_cast<const void*>(&message),
      RD_KAFKA_VTYPE_END);
  // clang-format on
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) {
    rd_kafka_headers_destroy(headers);
  }
  return error;
}

}  // namespace godwit::kafka
