// A TopicLookup asks Kafka once about some topics. librdkafka has only a blocking call for that, so
// the lookup has a thread. The destructor waits for it, for kAnswerMillisecondsMax at most.
#pragma once

#include <librdkafka/rdkafka.h>

#include <atomic>
#include <string>
#include <thread>
#include <vector>

namespace godwit::kafka {

struct Topic {
  std::string name;
  rd_kafka_topic_t* handle = nullptr;
  rd_kafka_resp_err_t error = RD_KAFKA_RESP_ERR__TIMED_OUT;
  int partitions = 0;
};

class TopicLookup {
 public:
  static constexpr int kAnswerMillisecondsMax = 1500;

  // The eventfd `bell` is written when the answer is there. It and the handles outlive the lookup.
  TopicLookup(rd_kafka_t* handle, std::vector<Topic> topics, int bell);

  // Returns null until the lookup has ended. It ends at the first topic with an error.
  [[nodiscard]] const std::vector<Topic>* answer() const { return is_done_ ? &topics_ : nullptr; }

 private:
  std::vector<Topic> topics_;
  std::atomic<bool> is_done_ = false;
  std::jthread thread_;
};

}  // namespace godwit::kafka
