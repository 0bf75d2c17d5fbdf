// Says what a message of MQTT is in Kafka, and the reverse. The code is pure.
#pragma once

#include <librdkafka/rdkafka.h>

#include <string>
#include <string_view>

#include "broker/connector/kinds/headers.h"

namespace godwit::kafka {

// The caller owns the result.
[[nodiscard]] rd_kafka_headers_t* record_headers(const connector::Outgoing& message,
                                                 std::string_view cluster);

struct Arrival {
  std::string topic;
  connector::IncomingProperties properties;
};

[[nodiscard]] Arrival arrival_of(const rd_kafka_message_t& record, std::string_view cluster);

}  // namespace godwit::kafka
