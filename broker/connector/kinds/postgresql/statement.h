// Prepares the user's statement, and runs it with the fields of messages as its parameters.
// Thread: the connector's.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/connector/field.h"
#include "broker/connector/kinds/postgresql/connection.h"

namespace godwit::postgresql {

using Batch = std::span<const connector::Outgoing* const>;

class Statement {
 public:
  // Both outlive the statement.
  Statement(const connector::Definition& definition, Connection& connection)
      : definition_(definition), connection_(connection) {}

  [[nodiscard]] Result<void, connector::Fault> prepare();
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

  [[nodiscard]] Result<void, connector::Fault> read_parameters(const Reply& description);
  [[nodiscard]] Result<void, connector::Fault> check_without_running();
  [[nodiscard]] Result<void, connector::Fault> prepare_many_rows(const std::vector<TypeId>& types);

  const connector::Definition& definition_;
  Connection& connection_;
  std::vector<Parameter> parameters_;
  bool needs_text_payload_ = false;
  // A statement is prepared for each of these falling numbers of rows, and named after it.
  std::vector<std::size_t> row_counts_ = {1};
};

}  // namespace godwit::postgresql
