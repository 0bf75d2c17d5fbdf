#include "broker/connector/kinds/kafka/topic_lookup.h"

#include <sys/eventfd.h>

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
  } else {
    topic.error = RD_KAFKA_RESP_ERR__BAD_MSG;
  }
  rd_kafka_metadata_destroy(metadata);
}

}  // namespace

TopicLookup::TopicLookup(rd_kafka_t* handle, std::vector<Topic> topics, int bell)
    : topics_(std::move(topics)), thread_([this, handle, bell](const std::stop_token& stop) {
        for (Topic& topic : topics_) {
          look_up(handle, topic);
          if (topic.error != RD_KAFKA_RESP_ERR_NO_ERROR || stop.stop_requested()) {
            break;
          }
        }
        is_done_ = true;
        eventfd_write(bell, 1);
      }) {}

}  // namespace godwit::kafka
