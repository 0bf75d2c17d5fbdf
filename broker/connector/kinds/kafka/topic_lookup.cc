#include "broker/connector/kinds/kafka/topic_lookup.h"

#include <sys/eventfd.h>

#include <algorithm>
#include <span>
#include <utility>

namespace godwit::kafka {
namespace {

void look_up(rd_kafka_t* handle, Topic& topic) {
  const rd_kafka_metadata_t* metadata = nullptr;
  topic.error =
      rd_kafka_metadata(handle, 0, topic.handle, &metadata, TopicLookup::kAnswerMillisecondsMax);
  if (topic.error != RD_KAFKA_RESP_ERR_NO_ERROR) {
    return;
  }
  if (metadata->topic_cnt == 1) {
    topic.error = metadata->topics->err;
    topic.partitions = metadata->topics->partition_cnt;
    const std::span partitions(metadata->topics->partitions,
                               static_cast<std::size_t>(topic.partitions));
    topic.without_leader = static_cast<int>(
        std::ranges::count_if(partitions, [](const auto& one) { return one.leader < 0; }));
  } else {
    topic.error = RD_KAFKA_RESP_ERR__BAD_MSG;
  }
  rd_kafka_metadata_destroy(metadata);
}

// Only a topic that the group has never read begins at its end. A partition that is added later may
// have new records before it is seen.
void find_starts(rd_kafka_t* handle, Topic& topic, Starts starts, const std::stop_token& stop) {
  constexpr int kWait = TopicLookup::kAnswerMillisecondsMax;
  const auto list = new_partition_list();
  rd_kafka_topic_partition_list_add_range(
      list.get(), topic.name.c_str(), static_cast<int>(topic.starts.size()), topic.partitions - 1);
  topic.error = rd_kafka_committed(handle, list.get(), kWait);
  const std::span found(list->elems, static_cast<std::size_t>(list->cnt));
  topic.skips_old_records =
      starts == Starts::kEnd && topic.starts.empty() &&
      std::ranges::all_of(found, [](const auto& one) { return one.offset < 0; });
  for (rd_kafka_topic_partition_t& one : found) {
    if (topic.error != RD_KAFKA_RESP_ERR_NO_ERROR || one.err != RD_KAFKA_RESP_ERR_NO_ERROR ||
        stop.stop_requested()) {
      topic.error = stop.stop_requested()                       ? RD_KAFKA_RESP_ERR__TIMED_OUT
                    : topic.error != RD_KAFKA_RESP_ERR_NO_ERROR ? topic.error
                                                                : one.err;
      return;
    }
    if (std::int64_t oldest = 0; topic.skips_old_records) {
      topic.error = rd_kafka_query_watermark_offsets(handle, one.topic, one.partition, &oldest,
                                                     &one.offset, kWait);
    }
    topic.starts.push_back(one.offset);
  }
}

}  // namespace

TopicLookup::TopicLookup(rd_kafka_t* handle, std::vector<Topic> topics, Starts starts, int bell)
    : topics_(std::move(topics)),
      thread_([this, handle, starts, bell](const std::stop_token& stop) {
        for (Topic& topic : topics_) {
          look_up(handle, topic);
          if (topic.error == RD_KAFKA_RESP_ERR_NO_ERROR && starts != Starts::kNone &&
              std::ssize(topic.starts) < topic.partitions) {
            find_starts(handle, topic, starts, stop);
          }
          if (topic.error != RD_KAFKA_RESP_ERR_NO_ERROR || stop.stop_requested()) {
            break;
          }
        }
        is_done_ = true;
        eventfd_write(bell, 1);
      }) {}

}  // namespace godwit::kafka
