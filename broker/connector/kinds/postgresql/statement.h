// Prepares the user's statement, and runs it with the fields of messages as its parameters.
// Thread: the connector's.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/connector/field.h"
#include "broker/connector/port.h"
#include "broker/outbound/pq/connection.h"

namespace godwit::postgresql {

using Batch = std::span<const connector::Outgoing* const>;

class Statement {
 public:
  // Both outlive the statement.
  Statement(const connector::Definition& definition, pq::Connection& connection)
      : definition_(definition), connection_(connection) {}

  [[nodiscard]] Result<void, outbound::Fault> prepare();
  // Begins a transaction, in which the parameters keep the types that they were prepared with. A
  // prepared statement would convert values to the former type of a column.
  [[nodiscard]] Result<void, outbound::Fault> begin();
  // Says why the server cannot get the message unchanged.
  [[nodiscard]] std::optional<std::string_view> objection_to(
      const connector::Outgoing& message) const;
  // Adds the commands for messages to which there is no objection.
  void execute(Batch batch);

 private:
  struct Parameter {
    connector::Field field;
    bool is_bytea = false;
  };

  [[nodiscard]] Result<void, outbound::Fault> read_parameters(const pq::Reply& description);
  [[nodiscard]] Result<void, outbound::Fault> check_without_running();
  [[nodiscard]] Result<void, outbound::Fault> prepare_many_rows(
      const std::vector<pq::TypeId>& types);

  const connector::Definition& definition_;
  pq::Connection& connection_;
  std::vector<Parameter> parameters_;
  std::map<std::size_t, pq::Statement, std::greater<>> by_rows_;  // Each writes so many rows.
};

}  // namespace godwit::postgresql
