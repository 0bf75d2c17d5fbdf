#include "broker/connector/kinds/kafka/client.h"

#include <fmt/format.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

#include "base/encoding/plain_text.h"

namespace godwit::kafka {
namespace {

constexpr std::size_t kProblemBytesMax = 512;
constexpr int kEventsPerTurnMax = 1000;
constexpr Duration kLookupPauseMax = std::chrono::seconds(10);
constexpr Duration kLookupRetryPause = std::chrono::milliseconds(200);
// "All brokers down" also follows an idle connection's end, or the first of a name's addresses.
constexpr Duration kDownMax = std::chrono::seconds(5);

constexpr rd_kafka_resp_err_t kLastingErrors[] = {RD_KAFKA_RESP_ERR__AUTHENTICATION,
                                                  RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC,
                                                  RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART,
                                                  RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION,
                                                  RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED,
                                                  RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED,
                                                  RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED,
                                                  RD_KAFKA_RESP_ERR_INVALID_GROUP_ID,
                                                  RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP};

bool is_lasting(rd_kafka_resp_err_t error) {
  return std::ranges::count(kLastingErrors, error) != 0;
}

std::string shown(std::string_view text) { return printable(text.substr(0, kProblemBytesMax)); }

// An older library repeats its nonce in the last message of SCRAM, which Kafka 4 compares exactly.
std::string scram_advice() {
  constexpr int kMendedIn = 0x02060100;
  return rd_kafka_version() >= kMendedIn
             ? ""
             : fmt::format(
                   "Kafka 4 refuses every SCRAM login of librdkafka {}, and needs 2.6.1 or "
                   "later; ",
                   rd_kafka_version_str());
}

}  // namespace

Fault fault_of(std::string_view what, rd_kafka_resp_err_t error) {
  return {fmt::format("{}: {}", shown(what), rd_kafka_err2str(error)), is_lasting(error)};
}

Client::Client(const connector::Definition& definition, connector::Port& port)
    : port_(port),
      timeout_(definition.timeout_seconds),
      starts_(definition.start_at == connector::StartAt::kEnd ? Starts::kEnd : Starts::kOldest),
      has_scram_(definition.sasl_mechanism.starts_with("SCRAM")),
      lookup_due_(port.now()),
      heard_(lookup_due_) {}

Client::~Client() {
  cut();
  lookup_.reset();
  if (handle_ != nullptr) {
    if (rd_kafka_type(handle_) == RD_KAFKA_PRODUCER) {
      rd_kafka_purge(handle_, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
    }
    for (rd_kafka_queue_t* queue : {events_, records_}) {
      if (queue != nullptr) {
        rd_kafka_queue_destroy(queue);
      }
    }
    for (const Topic& topic : topics_) {
      rd_kafka_topic_destroy(topic.handle);
    }
    rd_kafka_destroy_flags(handle_, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
  }
  if (bell_ >= 0) {
    close(bell_);
  }
}

Outcome Client::open(rd_kafka_type_t type, const Settings& settings,
                     const std::vector<std::string>& topics) {
  bell_ = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
  if (bell_ < 0) {
    return fail(Fault{"cannot make an eventfd: " + std::generic_category().message(errno)});
  }
  Owned<rd_kafka_conf_t> conf(rd_kafka_conf_new(), &rd_kafka_conf_destroy);
  std::array<char, kProblemBytesMax> why{};
  for (const auto& [name, value] : settings) {
    if (rd_kafka_conf_set(conf.get(), name.c_str(), value.c_str(), why.data(), why.size()) !=
        RD_KAFKA_CONF_OK) {
      // The library's text may quote a secret.
      return fail(Fault{"librdkafka refuses the value of " + name, true});
    }
  }
  sockets_.serve(conf.get());
  // The few lines that bypass the queue would go to standard error.
  rd_kafka_conf_set_log_cb(conf.get(), [](const rd_kafka_t*, int, const char*, const char*) {});
  rd_kafka_conf_set_events(conf.get(), RD_KAFKA_EVENT_LOG | RD_KAFKA_EVENT_ERROR |
                                           (type == RD_KAFKA_PRODUCER ? RD_KAFKA_EVENT_DR : 0));
  rd_kafka_conf_t* given = conf.release();
  handle_ = rd_kafka_new(type, given, why.data(), why.size());
  if (handle_ == nullptr) {
    conf.reset(given);
    return fail(Fault{"cannot start librdkafka: " + shown(why.data()), true});
  }
  events_ = rd_kafka_queue_get_main(handle_);
  records_ = rd_kafka_queue_get_consumer(handle_);
  rd_kafka_set_log_queue(handle_, events_);
  for (rd_kafka_queue_t* queue : {events_, records_}) {
    if (const eventfd_t one = 1; queue != nullptr) {
      rd_kafka_queue_io_event_enable(queue, bell_, &one, sizeof(one));
    }
  }
  for (const std::string& name : topics) {
    rd_kafka_topic_t* topic = rd_kafka_topic_new(handle_, name.c_str(), nullptr);
    if (topic == nullptr) {
      return fail(fault_of(fmt::format("cannot use the topic '{}'", name), rd_kafka_last_error()));
    }
    topics_.push_back({name, topic});
  }
  return {};
}

Outcome Client::turn(const std::function<Outcome(rd_kafka_event_t*)>& on_report) {
  if (handle_ == nullptr) {
    return {};
  }
  eventfd_t rings = 0;
  eventfd_read(bell_, &rings);
  for (int count = 0; count < kEventsPerTurnMax; ++count) {
    const Owned<rd_kafka_event_t> event(rd_kafka_queue_poll(events_, 0), &rd_kafka_event_destroy);
    if (event == nullptr) {
      break;
    }
    const rd_kafka_event_type_t type = rd_kafka_event_type(event.get());
    if (type == RD_KAFKA_EVENT_LOG) {
      on_log(event.get());
      continue;
    }
    auto outcome = type == RD_KAFKA_EVENT_ERROR ? on_error(event.get()) : on_report(event.get());
    if (!outcome) {
      return outcome;
    }
  }
  // The library rings only for a queue that was empty.
  if (rd_kafka_queue_length(events_) > 0) {
    eventfd_write(bell_, 1);
  }
  if (auto outcome = watch_topics(); !outcome) {
    return outcome;
  }
  if (port_.now() >= add_saturating(down_since_, kDownMax)) {
    return fail(with_last_problem("cannot connect to any server of Kafka"));
  }
  return check_owed("a request", heard_);
}

void Client::heard() {
  heard_ = port_.now();
  down_since_ = kNever;
}

Outcome Client::check_owed(std::string_view what, Instant since) const {
  if (port_.now() < add_saturating(since, timeout_)) {
    return {};
  }
  return fail(with_last_problem(
      fmt::format("Kafka gave no answer to {} for {} s", what, timeout_.count())));
}

Outcome Client::on_error(rd_kafka_event_t* event) {
  const rd_kafka_resp_err_t error = rd_kafka_event_error(event);
  const std::string_view text = rd_kafka_event_error_string(event);
  if (error == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN) {
    down_since_ = std::min(down_since_, port_.now());
    lookup_due_ = port_.now();
    return {};
  }
  const bool needs_a_person =
      is_lasting(error) || (error == RD_KAFKA_RESP_ERR__SSL && text.contains("certificate"));
  if (needs_a_person || rd_kafka_event_error_is_fatal(event) != 0) {
    const bool is_login = error == RD_KAFKA_RESP_ERR__AUTHENTICATION && has_scram_;
    return fail(Fault{(is_login ? scram_advice() : "") + shown(text), needs_a_person});
  }
  note_problem(text);
  return {};
}

void Client::on_log(rd_kafka_event_t* event) {
  const char* facility = nullptr;
  const char* text = nullptr;
  int level = 0;
  if (rd_kafka_event_log(event, &facility, &text, &level) == 0) {
    note_problem(text);
  }
}

Outcome Client::watch_topics() {
  if (const auto* answer = lookup_ ? lookup_->answer() : nullptr; answer != nullptr) {
    auto outcome = take_topics(*answer);
    lookup_.reset();
    return outcome;
  }
  if (!lookup_ && port_.now() >= lookup_due_) {
    try {
      lookup_.emplace(handle_, topics_,
                      records_ == nullptr || port_.is_trial() ? Starts::kNone : starts_, bell_);
    } catch (const std::system_error& error) {
      return fail(Fault{fmt::format("cannot start a thread: {}", error.what())});
    }
  }
  return {};
}

Outcome Client::take_topics(const std::vector<Topic>& answer) {
  for (const Topic& topic : answer) {
    if (topic.error == RD_KAFKA_RESP_ERR_NO_ERROR) {
      continue;
    }
    const Fault fault = fault_of(fmt::format("cannot use the topic '{}'", topic.name), topic.error);
    if (fault.is_lasting) {
      return fail(fault);
    }
    // The library's own codes are negative, and its events say more than they do.
    if (topic.error > RD_KAFKA_RESP_ERR_NO_ERROR) {
      note_problem(fault.text);
    }
    lookup_due_ = port_.now() + kLookupRetryPause;
    return {};
  }
  for (std::size_t at = 0; at < answer.size(); ++at) {
    if (answer[at].without_leader > 0 && topics_[at].without_leader == 0) {
      port_.warn(fmt::format(
          "{} of the {} partitions of the topic '{}' have no leader, so their records wait",
          answer[at].without_leader, answer[at].partitions, answer[at].name));
    }
  }
  topics_ = answer;
  is_ready_ = true;
  heard();
  lookup_due_ = heard_ + std::min(kLookupPauseMax, Duration(timeout_) / 4);
  return {};
}

void Client::note_problem(std::string_view text) {
  // A failed connection comes as a line of the log and as an error.
  if (std::string problem = shown(text); problem != last_problem_) {
    last_problem_ = std::move(problem);
    port_.warn(last_problem_);
  }
}

Fault Client::with_last_problem(std::string text) const {
  if (!last_problem_.empty()) {
    text.append("; the last problem was: ").append(last_problem_);
  }
  return {std::move(text)};
}

}  // namespace godwit::kafka
