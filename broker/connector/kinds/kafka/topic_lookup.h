// A TopicLookup asks Kafka once about some topics. librdkafka has only blocking calls for that, so
// the lookup has a thread. The destructor waits for it, for kAnswerMillisecondsMax at most.
#pragma once

#include <librdkafka/rdkafka.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace godwit::kafka {

template <class T>
using Owned = std::unique_ptr<T, void (*)(T*)>;

[[nodiscard]] inline Owned<rd_kafka_topic_partition_list_t> new_partition_list() {
  return {rd_kafka_topic_partition_list_new(0), &rd_kafka_topic_partition_list_destroy};
}

struct Topic {
  std::string name;
  rd_kafka_topic_t* handle = nullptr;
  rd_kafka_resp_err_t error = RD_KAFKA_RESP_ERR__TIMED_OUT;
  int partitions = 0;
  int without_leader = 0;
  // A consumer begins at these offsets, one for each partition. A negative one means the oldest.
  std::vector<std::int64_t> starts = {};
  bool skips_old_records = false;
};

enum class Starts : std::uint8_t { kNone, kOldest, kEnd };

class TopicLookup {
 public:
  static constexpr int kAnswerMillisecondsMax = 1500;

  // The eventfd `bell` is written when the answer is there. It and the handles outlive the lookup.
  // `starts` applies where the group has no offset.
  TopicLookup(rd_kafka_t* handle, std::vector<Topic> topics, Starts starts, int bell);

  // Returns null until the lookup has ended. It ends at the first topic with an error.
  [[nodiscard]] const std::vector<Topic>* answer() const { return is_done_ ? &topics_ : nullptr; }

 private:
  std::vector<Topic> topics_;
  std::atomic<bool> is_done_ = false;
  std::jthread thread_;
};

}  // namespace godwit::kafka
