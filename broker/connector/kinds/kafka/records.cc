#include "broker/connector/kinds/kafka/records.h"

#include <algorithm>

namespace godwit::kafka {
namespace {

struct Counterpart {
  std::string_view header;
  mqtt::PropertyId id;
};

constexpr Counterpart kCounterparts[] = {
    {"content-type", mqtt::PropertyId::kContentType},
    {"godwit-response-topic", mqtt::PropertyId::kResponseTopic},
    {"godwit-correlation-data", mqtt::PropertyId::kCorrelationData}};

}  // namespace

rd_kafka_headers_t* record_headers(const connector::Outgoing& message, std::string_view cluster) {
  std::string via;
  auto all = connector::headers_of(message, cluster, via);
  for (const auto& [header, id] : kCounterparts) {
    if (const auto value = message.publish.properties.text(id)) {
      all.push_back({header, *value});
    }
  }
  rd_kafka_headers_t* headers = rd_kafka_headers_new(all.size());
  for (const auto& [name, value] : all) {
    rd_kafka_header_add(headers, name.data(), std::ssize(name), value.data(), std::ssize(value));
  }
  return headers;
}

Arrival arrival_of(const rd_kafka_message_t& record, std::string_view cluster) {
  Arrival arrival{rd_kafka_topic_name(record.rkt), connector::IncomingProperties(cluster)};
  const std::string_view key(static_cast<const char*>(record.key), record.key_len);
  if (connector::fits_a_topic(key)) {
    arrival.topic.append("/").append(key);
  }
  rd_kafka_headers_t* headers = nullptr;
  if (rd_kafka_message_headers(&record, &headers) != RD_KAFKA_RESP_ERR_NO_ERROR) {
    return arrival;
  }
  for (std::size_t index = 0; index < rd_kafka_header_cnt(headers); ++index) {
    const char* name = nullptr;
    const void* value = nullptr;
    std::size_t size = 0;
    rd_kafka_header_get_all(headers, index, &name, &value, &size);
    const connector::Header header{name, {size == 0 ? "" : static_cast<const char*>(value), size}};
    const auto* known = std::ranges::find(kCounterparts, header.name, &Counterpart::header);
    if (known != std::end(kCounterparts)) {
      arrival.properties.add(known->id, header.value);
    } else if (header.name == connector::kTopicHeader) {
      arrival.topic = header.value;
    } else {
      arrival.properties.add(header);
    }
  }
  return arrival;
}

}  // namespace godwit::kafka
