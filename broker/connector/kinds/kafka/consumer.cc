#include "broker/connector/kinds/kafka/consumer.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "broker/connector/kinds/kafka/records.h"

namespace godwit::kafka {
namespace {

constexpr Duration kCommitPause = std::chrono::milliseconds(100);
constexpr int kRecordsPerTurnMax = 1000;
// Kafka forgets an offset some days after its last commit, so all are committed again after so many
// timeouts.
constexpr int kTimeoutsPerRenewal = 10;
// Skipped records take no room in the port, so they need a bound of their own.
constexpr std::size_t kTakenMax = 65'536;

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
    if (topic.skips_old_records && !assigned_.contains(topic.name)) {
      port_.warn(fmt::format("the group has no offsets for the topic '{}', so it begins at the end",
                             topic.name));
      has_unstored_starts_ = true;
    }
    for (int& count = assigned_[topic.name]; count < std::ssize(topic.starts); ++count) {
      const std::int64_t start = topic.starts[static_cast<std::size_t>(count)];
      rd_kafka_topic_partition_list_add(list.get(), topic.name.c_str(), count)->offset =
          start < 0 ? RD_KAFKA_OFFSET_BEGINNING : start;
      if (start >= 0) {
        safe_[{topic.name, count}] = positions_[{topic.name, count}] = start;
      }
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
  if (now >= lag_due_) {
    lag_due_ = now + std::chrono::seconds(1);
    port_.show_lag(lag());
  }
  if (now >= renewal_due_ && committing_.empty()) {
    renewal_due_ = now + kTimeoutsPerRenewal * client_.timeout();
    safe_.insert(positions_.begin(), positions_.end());  // The newer offsets stay.
  }
  if (safe_.empty() || !committing_.empty() || now < commit_due_) {
    return client_.check_owed("a commit", owed_since_);
  }
  committing_.swap(safe_);
  commit_due_ = now + kCommitPause;
  owed_since_ = std::min(owed_since_, now);
  const auto list = new_partition_list();
  for (const auto& [partition, offset] : committing_) {
    positions_[partition] = offset;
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

// The library knows both ends of a partition from its last fetch.
std::uint64_t Consumer::lag() const {
  std::int64_t sum = 0;
  for (const auto& [topic, partitions] : assigned_) {
    for (int partition = 0; partition < partitions; ++partition) {
      std::int64_t oldest = 0;
      std::int64_t end = 0;
      rd_kafka_get_watermark_offsets(client_.handle(), topic.c_str(), partition, &oldest, &end);
      const auto known = positions_.find({topic, partition});
      const std::int64_t next =
          std::max({known == positions_.end() ? 0 : known->second, oldest, std::int64_t{0}});
      sum += std::clamp<std::int64_t>(std::max(end, next) - next, 0, UINT32_MAX);
    }
  }
  return static_cast<std::uint64_t>(sum);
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
    has_unstored_starts_ = false;
  } else if (Fault fault = fault_of("cannot commit offsets", error); fault.is_lasting) {
    return fail(std::move(fault));
  } else {
    safe_.merge(sent);  // The newer offsets stay.
  }
  return {};
}

}  // namespace godwit::kafka
