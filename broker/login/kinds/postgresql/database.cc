#include "broker/login/kinds/postgresql/database.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "broker/login/kinds/postgresql/row.h"

namespace godwit::sql_login {
namespace {

using outbound::Fault;
using pq::Reply;

// The prepared statement is gone, or a column has changed its type.
bool is_stale(const pq::ServerError& error) {
  return error.state == "26000" || error.state == "0A000";
}

}  // namespace

Result<Reply, Fault> Database::look_up(const access::Credentials& credentials) {
  auto reply = run(credentials);
  if (is_open() || reply.error().is_lasting || desk_.is_stopping()) {
    return reply;
  }
  if (const auto opened = open(); !opened) {
    return fail(opened.error());
  }
  return run(credentials);
}

Result<void, Fault> Database::open() {
  auto opened = connect_and_prepare();
  if (!opened) {
    connection_.reset();
  }
  return opened;
}

Result<void, Fault> Database::connect_and_prepare() {
  pq::Connection& connection = connection_.emplace(target_, *this);
  // The server gives up first, so that a slow query is not mistaken for a dead connection.
  const std::string timeout = std::to_string(std::uint64_t{target_.timeout_seconds} * 800);
  if (auto opened = connection.open({{"statement_timeout", timeout + "::text"},
                                     {"bytea_output", "'hex'"},
                                     {"tcp_keepalives_idle", "'30'"}});
      !opened) {
    return opened;
  }
  statement_.types.clear();
  connection.apply_settings();
  connection.describe(statement_);
  const auto description = connection.demand("prepare the query");
  if (!description) {
    return fail(description.error());
  }
  if (const auto fits = check_shape(description->types, description->columns); !fits) {
    return fail(Fault{fits.error().text});
  }
  statement_.types = description->types;
  return {};
}

Result<Reply, Fault> Database::run(const access::Credentials& credentials) {
  pq::Values values{*credentials.user_name};
  if (statement_.types.size() == 2) {
    values.add(credentials.client_id, false);
  }
  connection_->apply_settings();
  connection_->execute(statement_, values);
  auto reply = connection_->exchange();
  if (!reply || (reply->error && is_stale(*reply->error))) {
    connection_.reset();
  }
  if (reply && reply->error) {
    return fail(Fault{reply->error->without_data().text});
  }
  // Behind a pooler, the columns of `select *` follow the table without an error.
  if (const auto fits = reply ? check_shape(statement_.types, reply->columns) : Result<void>();
      !fits) {
    return fail(Fault{fits.error().text});
  }
  return reply;
}

bool Database::wait(Instant until, std::span<pollfd> others) {
  constexpr Duration kWaitMax = std::chrono::seconds(60);
  std::vector<pollfd> all(others.begin(), others.end());
  all.push_back({desk_.stop_descriptor(), POLLIN, 0});
  const Instant from = now();
  const auto longest =
      std::chrono::ceil<std::chrono::milliseconds>(std::clamp(until, from, from + kWaitMax) - from);
  poll(all.data(), all.size(), static_cast<int>(longest.count()));
  std::copy_n(all.begin(), others.size(), others.begin());
  return !desk_.is_stopping();
}

}  // namespace godwit::sql_login
