// A Client owns one handle of librdkafka. It passes on the library's log, watches the topics, and
// decides when Kafka counts as gone. Thread: the connector's.
#pragma once

#include <librdkafka/rdkafka.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/connector/kinds/kafka/settings.h"
#include "broker/connector/kinds/kafka/sockets.h"
#include "broker/connector/kinds/kafka/topic_lookup.h"

namespace godwit::kafka {

using outbound::Fault;
using Outcome = Result<void, Fault>;

// The fault is lasting if a person has to mend the cause of `error`.
[[nodiscard]] Fault fault_of(std::string_view what, rd_kafka_resp_err_t error);

class Client {
 public:
  Client(const connector::Definition& definition, connector::Port& port);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  Outcome open(rd_kafka_type_t type, const Settings& settings,
               const std::vector<std::string>& topics);
  // Nothing is sent after this.
  void cut() { sockets_.cut(); }

  // Serves the events, and gives those about deliveries and commits to `on_report`. Without `open`
  // it does nothing, and the client never gets ready.
  Outcome turn(const std::function<Outcome(rd_kafka_event_t*)>& on_report);
  [[nodiscard]] pollfd awaited() const { return {.fd = bell_, .events = POLLIN, .revents = 0}; }
  // Notes a sign of life.
  void heard();
  // Fails if Kafka has owed an answer to `what` for too long.
  Outcome check_owed(std::string_view what, Instant since) const;

  // Says whether Kafka has accepted the login and has all topics.
  [[nodiscard]] bool is_ready() const { return is_ready_; }
  [[nodiscard]] Duration timeout() const { return timeout_; }
  [[nodiscard]] const std::vector<Topic>& topics() const { return topics_; }
  [[nodiscard]] rd_kafka_t* handle() const { return handle_; }
  [[nodiscard]] rd_kafka_queue_t* events() const { return events_; }
  [[nodiscard]] rd_kafka_queue_t* records() const { return records_; }  // A consumer has this.

 private:
  Outcome on_error(rd_kafka_event_t* event);
  void on_log(rd_kafka_event_t* event);
  Outcome watch_topics();
  Outcome take_topics(const std::vector<Topic>& answer);
  void note_problem(std::string_view text);
  [[nodiscard]] Fault with_last_problem(std::string text) const;

  connector::Port& port_;
  std::chrono::seconds timeout_;
  Starts starts_;
  bool has_scram_;
  Sockets sockets_;
  int bell_ = -1;  // The other threads write to this eventfd.
  rd_kafka_t* handle_ = nullptr;
  rd_kafka_queue_t* events_ = nullptr;
  rd_kafka_queue_t* records_ = nullptr;
  std::vector<Topic> topics_;
  std::optional<TopicLookup> lookup_;
  Instant lookup_due_;
  Instant heard_;
  Instant down_since_ = kNever;
  std::string last_problem_;
  bool is_ready_ = false;
};

}  // namespace godwit::kafka
