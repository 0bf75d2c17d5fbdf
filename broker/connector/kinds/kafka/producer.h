// The Producer sends the connector's queue to a topic. A message is delivered with its delivery
// report. Thread: the connector's.
#pragma once

#include <cstddef>
#include <deque>
#include <utility>

#include "broker/connector/field.h"
#include "broker/connector/kinds/kafka/client.h"

namespace godwit::kafka {

class Producer {
 public:
  Producer(Client& client, connector::Field key, connector::Port& port)
      : client_(client), key_(std::move(key)), port_(port) {}

  Outcome turn();
  // Sends nothing more.
  void leave() { is_leaving_ = true; }
  [[nodiscard]] bool is_settled() const { return under_way_ == 0; }

 private:
  Outcome on_reports(rd_kafka_event_t* event);
  Outcome settle_refused(const connector::Outgoing& message, rd_kafka_resp_err_t error);
  Outcome send();
  [[nodiscard]] const connector::Outgoing* next();
  [[nodiscard]] rd_kafka_resp_err_t produce(const connector::Outgoing& message);

  Client& client_;
  connector::Field key_;
  connector::Port& port_;
  const connector::Outgoing* held_ = nullptr;  // The library had no room for it.
  // Kafka refuses a whole batch for one record. So these go again one by one, and only a record
  // that is refused alone is rejected.
  std::deque<const connector::Outgoing*> suspects_;
  bool is_suspect_under_way_ = false;
  bool is_leaving_ = false;
  std::size_t under_way_ = 0;
  Instant owed_since_ = kNever;
};

}  // namespace godwit::kafka
