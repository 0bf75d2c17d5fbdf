#include "broker/connector/kinds/postgresql/attempt.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "broker/connector/kinds/postgresql/positions.h"
#include "broker/connector/kinds/postgresql/statement.h"

namespace godwit::postgresql {
namespace {

using connector::Fault;
using connector::Outgoing;

constexpr std::size_t kDefaultBatchMessages = 500;
// A batch ends with the message that brings its topics and payloads to this size.
constexpr std::size_t kBatchBytesMax = std::size_t{4} << 20U;
constexpr std::size_t kAnswerBytesMax = std::size_t{8} << 20U;

// The timeouts free what a dead owner holds, even if no other owner follows.
constexpr const char* kSetUpSession = R"(
select set_config('synchronous_commit', case current_setting('synchronous_commit')
                  when 'remote_apply' then 'remote_apply' else 'on' end, false),
  set_config('statement_timeout', $1, false),
  set_config('idle_in_transaction_session_timeout', $1, false),
  set_config('tcp_keepalives_idle', '30', false), set_config('tcp_keepalives_interval', '10', false),
  set_config('tcp_keepalives_count', '3', false))";

class Writer {
 public:
  Writer(const connector::Definition& definition, Connection& connection, connector::Port& port)
      : connection_(connection),
        port_(port),
        positions_(definition.name, connection, port),
        statement_(definition, connection),
        timeout_seconds_(definition.timeout_seconds),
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
    if (auto opened = connection_.open(); !opened) {
      return opened;
    }
    connection_.query(kSetUpSession, {std::to_string(timeout_seconds_) + "s"});
    if (auto reply = connection_.demand("set up the session"); !reply) {
      return fail(reply.error());
    }
    const auto position = positions_.take_over();
    if (!position) {
      return fail(position.error());
    }
    position_ = *position;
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
    connection_.query("begin");
    positions_.move(position_, next);
    statement_.execute(batch);
    connection_.query("commit");
    const auto reply = connection_.exchange();
    if (reply && reply->error) {
      return recover(batch, *reply);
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

  Result<void, Fault> recover(Batch batch, const Reply& reply) {
    constexpr std::size_t kCommandsBeforeRows = 2;
    if (reply.succeeded < kCommandsBeforeRows) {
      return fail(Positions::fault_of(*reply.error));
    }
    if (!reply.error->is_about_message()) {
      return fail(reply.error->without_data());
    }
    connection_.query("rollback");
    if (auto undone = connection_.demand("roll back"); !undone) {
      return fail(undone.error());
    }
    if (batch.size() > 1) {
      limit_ = batch.size() / 2;
    } else {
      port_.reject(*batch.front(), reply.error->quoted("write the message").text);
      forget(1);
    }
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

  Connection& connection_;
  connector::Port& port_;
  Positions positions_;
  Statement statement_;
  std::uint32_t timeout_seconds_;
  std::size_t batch_max_;
  // A rejected or slow batch halves this, and another doubles it. It begins small, because the last
  // attempt may have ended at a batch that takes longer than the timeout.
  std::size_t limit_ = 1;
  Position position_;
  std::vector<const Outgoing*> waiting_;
  bool is_ready_ = false;
};

class PortWaiter final : public Waiter {
 public:
  explicit PortWaiter(connector::Port& port) : port_(port) {}
  bool wait(Instant until, std::span<pollfd> others) override { return port_.wait(until, others); }
  [[nodiscard]] Instant now() const override { return port_.now(); }

 private:
  connector::Port& port_;
};

Result<Target, Fault> target_of(const connector::Definition& definition, connector::Port& port) {
  auto url = connector::parse_url(definition.url);
  if (!url) {
    return fail(Fault{"url " + url.error().text, true});
  }
  if (!definition.user.empty()) {
    url->user = definition.user;
  }
  auto password = definition.password_file.empty() ? Result<std::string, Fault>()
                                                   : port.secret(definition.password_file);
  if (!password) {
    return fail(password.error());
  }
  return Target{.url = std::move(*url),
                .password = std::move(*password),
                .ca_file = definition.ca_file,
                .certificate_file = definition.certificate_file,
                .key_file = definition.key_file,
                // By this name the next owner finds the session. The server keeps 63 bytes of it.
                .application_name = fmt::format(
                    "godwit {} {:.39}", port.is_trial() ? "test" : port.life(), definition.name),
                .timeout_seconds = definition.timeout_seconds,
                .answer_bytes_max = kAnswerBytesMax};
}

}  // namespace

Result<void, Fault> attempt(const connector::Definition& definition, connector::Port& port) {
  const auto target = target_of(definition, port);
  if (!target) {
    return fail(target.error());
  }
  PortWaiter waiter(port);
  Connection connection(*target, waiter);
  Fault fault = Writer(definition, connection, port).run();
  if (connection.is_stopped()) {
    return {};
  }
  return fail(std::move(fault));
}

}  // namespace godwit::postgresql
