// A Connection is one session of libpq in pipeline mode. It collects commands, exchanges them in
// one round trip, and serves the port while it waits. Thread: the connector's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/connector/kinds/postgresql/server_error.h"
#include "broker/connector/port.h"

struct pg_conn;

namespace godwit::postgresql {

// The answers of an exchange may have so many bytes, and kEchoesMax for each byte of its values,
// because errors and RETURNING repeat those.
inline constexpr std::size_t kAnswerBytesMax = std::size_t{8} << 20U;
inline constexpr std::size_t kEchoesMax = 16;

using TypeId = unsigned;

// These are copies of the values for the parameters of one command.
class Values {
 public:
  Values() = default;
  Values(std::initializer_list<std::string_view> texts);

  // Nothing stands for NULL. Only a binary value may hold a NUL.
  void add(std::optional<std::string_view> value, bool is_binary);

 private:
  friend class Connection;
  [[nodiscard]] std::vector<const char*> pointers() const;

  std::string bytes_;         // A NUL follows each value.
  std::vector<int> lengths_;  // NULL has -1.
  std::vector<int> formats_;
};

struct Reply {
  std::size_t succeeded = 0;  // After these commands, `error` has cancelled the rest.
  std::optional<ServerError> error;
  std::vector<std::string> row;  // This is the first row of the last command that had rows.
  std::vector<TypeId> types;     // These come from `describe`.
};

class Connection {
 public:
  // The definition and the port outlive the connection.
  Connection(const connector::Definition& definition, connector::Port& port);

  [[nodiscard]] Result<void, connector::Fault> open();

  void query(const std::string& text, const Values& values = {});
  void prepare(const std::string& name, const std::string& text,
               std::span<const TypeId> types = {});
  void describe(const std::string& name);
  void execute(const std::string& name, const Values& values);
  // Without BEGIN the commands are one transaction. After a fault their outcome is unknown.
  [[nodiscard]] Result<Reply, connector::Fault> exchange();
  // Also makes a fault of the server's error, and quotes it: "cannot DOING: …".
  [[nodiscard]] Result<Reply, connector::Fault> demand(std::string_view doing);
  // Waits for news of the port, and notices meanwhile if the server has gone.
  [[nodiscard]] Result<void, connector::Fault> idle();

  // The port has ended the attempt, and the last fault means nothing else.
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }

 private:
  [[nodiscard]] Result<void, connector::Fault> connect(const std::string& settings);
  void begin_round();
  // Returns the socket's events, which may be none. Fails beyond the bounds of the round.
  [[nodiscard]] Result<short, connector::Fault> wait(short events);
  // Returns true at the end of the exchange.
  [[nodiscard]] bool collect(Reply& reply);

  const connector::Definition& definition_;
  connector::Port& port_;
  std::string host_;
  std::unique_ptr<pg_conn, void (*)(pg_conn*)> handle_;
  Instant deadline_;
  std::uint64_t received_bytes_max_ = 0;
  std::size_t value_bytes_ = 0;
  bool is_broken_ = false;  // A command was not sent, so no later one may be, least of all COMMIT.
  bool is_stopped_ = false;
};

}  // namespace godwit::postgresql
