// A Connection is one session of libpq in pipeline mode. It collects commands, exchanges them in
// one round trip, and waits only through its Waiter. One thread uses it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/connector/kinds/postgresql/server_error.h"
#include "broker/connector/kinds/postgresql/settings.h"

struct pg_conn;

namespace godwit::postgresql {

// The answers of an exchange may have the target's `answer_bytes_max`, and so many more for each
// byte of its values, because errors and RETURNING repeat those.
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

struct Column {
  std::string name;
  TypeId type = 0;
  bool is_null = true;  // This concerns the first row.
};

struct Reply {
  std::size_t succeeded = 0;  // After these commands, `error` has cancelled the rest.
  std::optional<ServerError> error;
  std::vector<std::string> row;  // This is the first row of the last command that had rows.
  std::vector<TypeId> types;     // These come from `describe`.
  // The following fields describe the last command that succeeded.
  std::vector<Column> columns;
  std::size_t rows = 0;
};

// These functions mean the same as those of connector::Port.
class Waiter {
 public:
  virtual ~Waiter() = default;
  [[nodiscard]] virtual bool wait(Instant until, std::span<pollfd> others) = 0;
  [[nodiscard]] virtual Instant now() const = 0;
};

class Connection {
 public:
  // The target and the waiter outlive the connection.
  Connection(const Target& target, Waiter& waiter);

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
  // Waits for news of the waiter, and notices meanwhile if the server has gone.
  [[nodiscard]] Result<void, connector::Fault> idle();

  // The waiter has demanded a stop, and the last fault means nothing else.
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }

 private:
  [[nodiscard]] Result<void, connector::Fault> connect(const std::string& settings);
  void begin_round();
  // Returns the socket's events, which may be none. Fails beyond the bounds of the round.
  [[nodiscard]] Result<short, connector::Fault> wait(short events);
  // Returns true at the end of the exchange.
  [[nodiscard]] bool collect(Reply& reply);

  const Target& target_;
  Waiter& waiter_;
  std::string host_;
  std::unique_ptr<pg_conn, void (*)(pg_conn*)> handle_;
  Instant deadline_;
  std::uint64_t received_bytes_max_ = 0;
  std::size_t value_bytes_ = 0;
  bool is_broken_ = false;  // A command was not sent, so no later one may be, least of all COMMIT.
  bool is_stopped_ = false;
};

}  // namespace godwit::postgresql
