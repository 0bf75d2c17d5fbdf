// A Database runs the login query over one connection. No fault
// quotes a value of the client or of a row. It belongs to one thread.
#pragma once

#include <optional>
#include <string>

#include "broker/login/authenticator.h"
#include "broker/outbound/pq/connection.h"

namespace godwit::sql_login {

class Database final : public pq::Waiter {
 public:
  // The target and the desk outlive the database.
  Database(const pq::Target& target, const std::string& query, const login::Desk& desk)
      : target_(target), statement_(query), desk_(desk) {}

  [[nodiscard]] bool is_open() const { return connection_.has_value(); }
  [[nodiscard]] Result<void, outbound::Fault> open();
  // The database must be open. If an earlier connection has become useless, the query runs once
  // more on a new one.
  [[nodiscard]] Result<pq::Reply, outbound::Fault> look_up(const access::Credentials& credentials);

  [[nodiscard]] bool wait(Instant until, std::span<pollfd> others) override;
  [[nodiscard]] Instant now() const override { return desk_.now(); }

 private:
  [[nodiscard]] Result<void, outbound::Fault> connect_and_prepare();
  // Drops the connection if it cannot serve the next login.
  [[nodiscard]] Result<pq::Reply, outbound::Fault> run(const access::Credentials& credentials);

  const pq::Target& target_;
  pq::Statement statement_;
  const login::Desk& desk_;
  std::optional<pq::Connection> connection_;
};

}  // namespace godwit::sql_login
