#include "broker/login/kinds/postgresql/load.h"

#include <atomic>
#include <utility>

#include "broker/login/kinds/postgresql/database.h"
#include "broker/login/kinds/postgresql/row.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::sql_login {
namespace {

using login::Outcome;

constexpr std::size_t kDefaultConnections = 2;
constexpr std::size_t kConnectionsMax = 64;  // Each takes a thread.

class SqlAuthenticator final : public login::Authenticator {
 public:
  SqlAuthenticator(const login::Definition& its, const outbound::Credentials& files,
                   pq::Target target)
      : Authenticator(its, files), target_(std::move(target)) {}

  [[nodiscard]] std::size_t threads() const override {
    return definition().requests_max == 0 ? kDefaultConnections : definition().requests_max;
  }

  void serve(login::Desk& desk) const override {
    Database database(target_, definition().query, desk);
    // A thread connects before it takes a question, which another thread may be able to answer.
    while (await_question(database, desk)) {
      ++working_;
      const auto opened = database.open();
      while (database.is_open() && await_question(database, desk)) {
        if (auto question = desk.take()) {
          login::Answer answer = judge(question->credentials, database, desk);
          desk.answer(std::move(question), std::move(answer));
        }
      }
      const bool is_last = --working_ == 0;
      if (opened) {
        continue;
      }
      desk.report(opened.error().text);
      if (is_last) {
        desk.fail_waiting(opened.error().text);
      } else {
        leave_to_others(database);
      }
    }
  }

 private:
  static bool await_question(Database& database, const login::Desk& desk) {
    pollfd questions{desk.question_descriptor(), POLLIN, 0};
    while (database.wait(kNever, {&questions, 1})) {
      if (questions.revents != 0) {
        return true;
      }
    }
    return false;
  }

  // The pause outlasts another thread's attempt, so that one of them is the last to fail.
  void leave_to_others(Database& database) const {
    const Instant until = database.now() + 4 * std::chrono::seconds(target_.timeout_seconds);
    while (working_ > 0 && database.now() < until &&
           database.wait(database.now() + std::chrono::milliseconds(100), {})) {
    }
  }

  login::Answer judge(const access::Credentials& credentials, Database& database,
                      login::Desk& desk) const {
    // libpq would cut a name at a zero byte, and so find another user's row.
    if (mqtt::find_invalid_utf8(*credentials.user_name) ||
        mqtt::find_invalid_utf8(credentials.client_id)) {
      return {Outcome::kRefused, "the user name or client id is not UTF-8, or has a zero byte"};
    }
    const auto reply = database.look_up(credentials);
    if (desk.is_stopping()) {
      return {Outcome::kUnavailable, "the authenticator is stopping"};
    }
    login::Answer answer = reply ? answer_of(*reply, definition(), credentials)
                                 : login::Answer{Outcome::kUnavailable, reply.error().text};
    desk.report(answer.outcome == Outcome::kUnavailable ? answer.cause : "");
    return answer;
  }

  pq::Target target_;
  mutable std::atomic<std::size_t> working_ = 0;  // These threads have or open a connection.
};

}  // namespace

Result<std::shared_ptr<const login::Authenticator>> load(const login::Definition& definition,
                                                         const outbound::Credentials& credentials) {
  const std::string& query = definition.query;
  if (!query.contains("$1") || query.contains('\0')) {
    return fail(
        Error{"query must have $1 for the user name, and no zero byte; write $1 for "
              "${username} and $2 for ${clientid}"});
  }
  if (definition.requests_max > kConnectionsMax) {
    return fail(Error{"requests_max may be at most " + std::to_string(kConnectionsMax) +
                      " for PostgreSQL"});
  }
  auto url = outbound::parse_url(definition.url);
  if (!url) {
    return fail(Error{"url " + url.error().text});
  }
  pq::Target target{.url = std::move(*url),
                    .password = credentials.password,
                    .tls = credentials.tls,
                    .application_name = "godwit login " + definition.name,
                    .must_write = false,
                    .timeout_seconds = definition.timeout_seconds,
                    .answer_bytes_max = kResultBytesMax};
  if (const auto settings = pq::settings_of(target, {}); !settings) {
    return fail(Error{settings.error().text});
  }
  return std::make_shared<const SqlAuthenticator>(definition, credentials, std::move(target));
}

}  // namespace godwit::sql_login
