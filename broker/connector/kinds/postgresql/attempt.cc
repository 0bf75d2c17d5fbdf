#include "broker/connector/kinds/postgresql/attempt.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "broker/connector/kinds/postgresql/positions.h"
#include "broker/connector/kinds/postgresql/statement.h"

namespace godwit::postgresql {
namespace {

using connector::Outgoing;
using outbound::Fault;

constexpr std::size_t kDefaultBatchMessages = 500;
// A batch ends with the message that brings its topics and payloads to this size.
constexpr std::size_t kBatchBytesMax = std::size_t{4} << 20U;
constexpr std::size_t kAnswerBytesMax = std::size_t{8} << 20U;

// The timeouts free what a dead owner holds, even if no other owner follows.
pq::SessionSettings session_settings(std::uint32_t timeout_seconds) {
  const std::string timeout = fmt::format("'{}s'", timeout_seconds);
  return {{"synchronous_commit",
           "case current_setting('synchronous_commit') when 'remote_apply' then 'remote_apply' "
           "else 'on' end"},
          {"statement_timeout", timeout},
          {"idle_in_transaction_session_timeout", timeout},
          {"tcp_keepalives_idle", "'30'"},
          {"tcp_keepalives_interval", "'10'"},
          {"tcp_keepalives_count", "'3'"}};
}

class Writer {
 public:
  Writer(const connector::Definition& definition, pq::Connection& connection, connector::Port& port)
      : connection_(connection),
        port_(port),
        positions_(definition.name, connection, port),
        statement_(definition, connection),
        timeout_seconds_(definition.timeout_seconds),
        seeks_bad_messages_(definition.tries_max != 0),
        batch_max_(definition.batch_messages_max == 0 ? kDefaultBatchMessages
                                                      : definition.batch_messages_max) {}

  Fault run() {
    Result<void, Fault> outcome = start();
    while (outcome) {
      take_messages();
      // The position must not pass a message whose dead letter could still be lost.
      if (waiting_.empty() || port_.is_rejecting()) {
        report_ready();
        outcome = connection_.idle();
      } else if (const Batch batch = next_batch(); !batch.empty()) {
        outcome = write(batch);
      } else {
        reject_unfit();
      }
    }
    return outcome.error();
  }

 private:
  Result<void, Fault> start() {
    if (auto opened = connection_.open(session_settings(timeout_seconds_)); !opened) {
      return opened;
    }
    const auto position = positions_.take_over();
    if (!position) {
      return fail(position.error());
    }
    position_ = *position;
    if (position_.sequence < port_.last_delivered()) {
      port_.warn(fmt::format(
          "the database has gone back from message {} to {}, as after a failover or a restore; the "
          "rows between are lost there, and are not sent again",
          port_.last_delivered(), position_.sequence));
    }
    return statement_.prepare();
  }

  void take_messages() {
    while (waiting_.size() < batch_max_) {
      const Outgoing* message = port_.next();
      if (message == nullptr) {
        return;
      }
      if (position_.covers(*message)) {
        port_.delivered(*message);
      } else {
        waiting_.push_back(message);
      }
    }
  }

  [[nodiscard]] Batch next_batch() const {
    std::size_t count = 0;
    std::size_t bytes = 0;
    for (const Outgoing* message : waiting_) {
      if (count == limit_ || bytes >= kBatchBytesMax || statement_.objection_to(*message)) {
        break;
      }
      ++count;
      bytes += message->publish.topic.text().size() + message->publish.payload.size();
    }
    return Batch(waiting_).first(count);
  }

  void reject_unfit() {
    std::size_t count = 0;
    for (const Outgoing* message : waiting_) {
      const auto objection = statement_.objection_to(*message);
      if (!objection) {
        break;
      }
      port_.reject(*message, *objection);
      ++count;
    }
    forget(count);
  }

  Result<void, Fault> write(Batch batch) {
    Position next = position_;
    for (const Outgoing* message : batch) {
      next.pass(*message);
    }
    const Instant slow = port_.now() + Duration(std::chrono::seconds(timeout_seconds_)) / 4;
    if (auto begun = statement_.begin(); !begun) {
      return begun;
    }
    if (batch.front()->is_witness) {
      return try_witness(batch);
    }
    positions_.move(position_, next);
    const std::size_t commands_before_rows = connection_.commands();
    statement_.execute(batch);
    connection_.query("commit");
    const auto reply = connection_.exchange();
    if (reply && reply->error) {
      return reply->succeeded < commands_before_rows ? fail(Positions::fault_of(*reply->error))
                                                     : recover(batch, *reply);
    }
    for (const Outgoing* message : batch) {
      // If the outcome is unknown, no position will tell whether QoS 0 was written.
      if (reply || message->sequence == 0) {
        port_.delivered(*message);
      }
    }
    if (!reply) {
      return fail(reply.error());
    }
    position_ = next;
    forget(batch.size());
    limit_ = port_.now() > slow ? (batch.size() + 1) / 2
                                : std::clamp(2 * batch.size(), limit_, batch_max_);
    report_ready();
    return {};
  }

  // It is rolled back, so that the rows keep their order.
  Result<void, Fault> try_witness(Batch one) {
    statement_.execute(one);
    connection_.query("set constraints all immediate");
    connection_.query("rollback");
    const auto reply = connection_.exchange();
    if (!reply || reply->error) {
      return reply ? recover(one, *reply) : fail(reply.error());
    }
    port_.tried(*one.front());
    forget(1);
    return {};
  }

  Result<void, Fault> recover(Batch batch, const pq::Reply& reply) {
    const pq::ServerError& error = *reply.error;
    const bool is_clear = error.is_about_message();
    if (!is_clear &&
        (!error.may_be_about_message() || (batch.size() > 1 && !seeks_bad_messages_))) {
      return fail(error.without_data());
    }
    connection_.query("rollback");
    if (auto undone = connection_.demand("roll back"); !undone) {
      return fail(undone.error());
    }
    if (batch.size() > 1) {
      limit_ = batch.size() / 2;
      return {};
    }
    const auto sequel =
        port_.refused(*batch.front(), {error.quoted("write the message").text, is_clear});
    if (sequel == connector::Sequel::kStop) {
      return fail(error.without_data());
    }
    forget(sequel == connector::Sequel::kAgain ? waiting_.size() : 1);
    return {};
  }

  void forget(std::size_t count) {
    waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(count));
  }

  // If a message waits at the start, its outcome decides, so that a fault does not look mended.
  void report_ready() {
    if (!std::exchange(is_ready_, true)) {
      port_.ready();
    }
  }

  pq::Connection& connection_;
  connector::Port& port_;
  Positions positions_;
  Statement statement_;
  std::uint32_t timeout_seconds_;
  bool seeks_bad_messages_;
  std::size_t batch_max_;
  // A rejected or slow batch halves this, and another doubles it. It begins small, because the last
  // attempt may have ended at a batch that takes longer than the timeout.
  std::size_t limit_ = 1;
  Position position_;
  std::vector<const Outgoing*> waiting_;
  bool is_ready_ = false;
};

class PortWaiter final : public pq::Waiter {
 public:
  explicit PortWaiter(connector::Port& port) : port_(port) {}
  bool wait(Instant until, std::span<pollfd> others) override { return port_.wait(until, others); }
  [[nodiscard]] Instant now() const override { return port_.now(); }

 private:
  connector::Port& port_;
};

Result<pq::Target, Fault> target_of(const connector::Definition& definition,
                                    const outbound::Credentials& credentials,
                                    const connector::Port& port) {
  auto url = outbound::parse_url(definition.url);
  if (!url) {
    return fail(Fault{"url " + url.error().text, true});
  }
  if (!definition.user.empty()) {
    url->user = definition.user;
  }
  return pq::Target{
      .url = std::move(*url),
      .password = credentials.password,
      .tls = credentials.tls,
      // By this name the next owner finds the session. The server keeps 63 bytes of it.
      .application_name =
          fmt::format("godwit {} {:.39}", port.is_trial() ? "test" : port.life(), definition.name),
      .timeout_seconds = definition.timeout_seconds,
      .answer_bytes_max = kAnswerBytesMax};
}

}  // namespace

Result<void, Fault> attempt(const connector::Definition& definition,
                            const outbound::Credentials& credentials, connector::Port& port) {
  const auto target = target_of(definition, credentials, port);
  if (!target) {
    return fail(target.error());
  }
  PortWaiter waiter(port);
  pq::Connection connection(*target, waiter);
  Fault fault = Writer(definition, connection, port).run();
  if (connection.is_stopped()) {
    return {};
  }
  return fail(std::move(fault));
}

}  // namespace godwit::postgresql
