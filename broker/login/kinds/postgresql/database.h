// A Database runs the login query over one connection. No fault
// quotes a value of the client or of a row. It belongs to one thread.
#pragma once

#include <optional>
#include <string>

#include "broker/connector/kinds/postgresql/connection.h"
#include "broker/login/authenticator.h"

namespace godwit::sql_login {

class Database final : public postgresql::Waiter {
 public:
  // All three outlive the database.
  Database(const postgresql::Target& target, const std::string& query, const login::Desk& desk)
      : target_(target), query_(query), desk_(desk) {}

  [[nodiscard]] bool is_open() const { return connection_.has_value(); }
  [[nodiscard]] Result<void, connector::Fault> open();
  // The database must be open. If an earlier connection has become useless, the query runs once
  // more on a new one.
  [[nodiscard]] Result<postgresql::Reply, connector::Fault> look_up(
      const access::Credentials& credentials);

  [[nodiscard]] bool wait(Instant until, std::span<pollfd> others) override;
  [[nodiscard]] Instant now() const override { return desk_.now(); }

 private:
  [[nodiscard]] Result<void, connector::Fault> connect_and_prepare();
  // Drops the connection if it cannot serve the next login.
  [[nodiscard]] Result<postgresql::Reply, connector::Fault> run(
      const access::Credentials& credentials);

  const postgresql::Target& target_;
  const std::string& query_;
  const login::Desk& desk_;
  std::optional<postgresql::Connection> connection_;
  bool takes_client_id_ = false;
};

}  // namespace godwit::sql_login
