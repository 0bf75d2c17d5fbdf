#include "broker/connector/kinds/kafka/consumer.h"

#include <algorithm>
#include <span>

#include "broker/connector/kinds/kafka/records.h"

namespace godwit::kafka {
namespace {

constexpr Duration kCommitPause = std::chrono::milliseconds(100);
constexpr int kRecordsPerTurnMax = 1000;
// Skipped records take no room in the port, so they need a bound of their own.
constexpr std::size_t kTakenMax = 65'536;

Owned<rd_kafka_topic_partition_list_t> new_partition_list() {
  return {rd_kafka_topic_partition_list_new(0), &rd_kafka_topic_partition_list_destroy};
}

rd_kafka_resp_err_t commit_error(rd_kafka_event_t* event) {
  if (const auto* list = rd_kafka_event_topic_partition_list(event)) {
    for (const auto& partition : std::span(list->elems, static_cast<std::size_t>(list->cnt))) {
      if (partition.err != RD_KAFKA_RESP_ERR_NO_ERROR) {
        return partition.err;
      }
    }
  }
  return rd_kafka_event_error(event);
}

}  // namespace

Outcome Consumer::turn() {
  auto outcome = client_.turn([this](rd_kafka_event_t* event) { return on_commit(event); });
  if (!outcome || !client_.is_ready() || port_.is_trial()) {
    return outcome;
  }
  outcome = assign_new_partitions();
  if (outcome) {
    outcome = take_records();
  }
  return outcome ? commit() : outcome;
}

bool Consumer::has_room() const {
  return !is_leaving_ && !assigned_.empty() && taken_.size() < kTakenMax && port_.has_room();
}

bool Consumer::has_more() const {
  return has_room() && rd_kafka_queue_length(client_.records()) > 0;
}

Outcome Consumer::assign_new_partitions() {
  const auto list = new_partition_list();
  for (const Topic& topic : client_.topics()) {
    for (int& count = assigned_[topic.name]; count < topic.partitions; ++count) {
      rd_kafka_topic_partition_list_add(list.get(), topic.name.c_str(), count);
    }
  }
  if (list->cnt == 0) {
    return {};
  }
  const Owned<rd_kafka_error_t> error(rd_kafka_incremental_assign(client_.handle(), list.get()),
                                      &rd_kafka_error_destroy);
  if (error != nullptr) {
    return fail(fault_of("cannot take the partitions", rd_kafka_error_code(error.get())));
  }
  return {};
}

Outcome Consumer::take_records() {
  for (int count = 0; count < kRecordsPerTurnMax && has_room(); ++count) {
    const Owned<rd_kafka_message_t> record(rd_kafka_consumer_poll(client_.handle(), 0),
                                           &rd_kafka_message_destroy);
    if (record == nullptr) {
      break;
    }
    // The library would go on behind a batch that it cannot read, and the next commit would lose
    // it.
    if (record->err != RD_KAFKA_RESP_ERR_NO_ERROR) {
      return fail(fault_of(std::string("cannot read: ") + rd_kafka_message_errstr(record.get()),
                           record->err));
    }
    take(*record);
    client_.heard();
  }
  return {};
}

void Consumer::take(const rd_kafka_message_t& record) {
  const Arrival arrival = arrival_of(record, port_.cluster_name());
  if (!arrival.properties.is_from_this_cluster()) {
    if (!arrival.properties.is_complete() && !std::exchange(has_warned_of_headers_, true)) {
      port_.warn(connector::kUnfitHeaderWarning);
    }
    last_number_ =
        port_.publish({.topic = arrival.topic,
                       .payload = {static_cast<const std::byte*>(record.payload), record.len},
                       .properties = arrival.properties.view()});
  } else if (!std::exchange(has_warned_of_own_, true)) {
    port_.warn(connector::kOwnMessageWarning);
  }
  taken_.push_back({last_number_,
                    {rd_kafka_topic_name(record.rkt), record.partition},
                    std::min(record.offset, INT64_MAX - 1) + 1});
}

Outcome Consumer::commit() {
  for (; !taken_.empty() && taken_.front().number <= port_.published(); taken_.pop_front()) {
    safe_[taken_.front().partition] = taken_.front().next_offset;
  }
  const Instant now = port_.now();
  if (safe_.empty() || !committing_.empty() || now < commit_due_) {
    return client_.check_owed("a commit", owed_since_);
  }
  committing_.swap(safe_);
  commit_due_ = now + kCommitPause;
  owed_since_ = std::min(owed_since_, now);
  const auto list = new_partition_list();
  for (const auto& [partition, offset] : committing_) {
    rd_kafka_topic_partition_list_add(list.get(), partition.first.c_str(), partition.second)
        ->offset = offset;
  }
  const rd_kafka_resp_err_t error =
      rd_kafka_commit_queue(client_.handle(), list.get(), client_.events(), nullptr, nullptr);
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) {
    return fail(fault_of("cannot commit offsets", error));
  }
  return {};
}

Outcome Consumer::on_commit(rd_kafka_event_t* event) {
  if (rd_kafka_event_type(event) != RD_KAFKA_EVENT_OFFSET_COMMIT) {
    return {};
  }
  const rd_kafka_resp_err_t error = commit_error(event);
  Offsets sent = std::exchange(committing_, {});
  if (error == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID ||
      error == RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION) {
    return fail(
        Fault{"other consumers use the group; give the connector a group of its own", true});
  }
  if (error == RD_KAFKA_RESP_ERR_NO_ERROR) {
    owed_since_ = kNever;
  } else if (Fault fault = fault_of("cannot commit offsets", error); fault.is_lasting) {
    return fail(std::move(fault));
  } else {
    safe_.merge(sent);  // The newer offsets stay.
  }
  return {};
}

}  // namespace godwit::kafka
