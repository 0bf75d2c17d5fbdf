// A Connection is one session of libpq in pipeline mode. It collects commands, exchanges them in
// one round trip, and waits only through its Waiter. One thread uses it.
//
// A pooler may give each transaction another session of the server, which others use in between.
// Behind one, a Connection therefore leaves nothing in the session: statements have no name and are
// prepared in each exchange, and settings last for one transaction.
#pragma once

#include <poll.h>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/time.h"
#include "broker/outbound/pq/server_error.h"
#include "broker/outbound/pq/settings.h"

struct pg_conn;

namespace godwit::pq {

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

struct Statement {
  Statement() = default;
  // Without types, the server infers them.
  explicit Statement(std::string its_text, std::vector<TypeId> its_types = {});

  std::string text;
  std::vector<TypeId> types;
  std::string name;  // It is a hash of the text, so no name ever leads to another's statement.
};

using SessionSettings = std::map<std::string, std::string>;  // The values are expressions of SQL.

class Waiter : public Clock {
 public:
  // Waits as poll does. Returns false if the owner must stop.
  [[nodiscard]] virtual bool wait(Instant until, std::span<pollfd> others) = 0;
};

class Connection {
 public:
  // The target and the waiter outlive the connection.
  Connection(const Target& target, Waiter& waiter);

  [[nodiscard]] Result<void, outbound::Fault> open(const SessionSettings& settings);
  [[nodiscard]] bool is_pooled() const { return is_pooled_; }
  [[nodiscard]] const std::string& application_name() const { return target_.application_name; }

  // Each transaction that relies on the settings begins with this call.
  void apply_settings();
  void query(const std::string& text, const Values& values = {},
             std::span<const TypeId> types = {});
  void prepare(const Statement& statement);
  // Prepares the statement, and asks for its parameters and columns.
  void describe(const Statement& statement);
  // Asks which types the server would give the parameters now. The text keeps its locks until the
  // transaction ends.
  void infer_types(const std::string& text);
  // The statement must have been prepared.
  void execute(const Statement& statement, const Values& values);
  // Counts the commands of the coming exchange, as Reply::succeeded does.
  [[nodiscard]] std::size_t commands() const { return commands_; }
  // Without BEGIN the commands are one transaction. After a fault their outcome is unknown.
  [[nodiscard]] Result<Reply, outbound::Fault> exchange();
  // Also makes a fault of the server's error, and quotes it: "cannot DOING: …".
  [[nodiscard]] Result<Reply, outbound::Fault> demand(std::string_view doing);
  // Waits for news of the waiter, and notices meanwhile if the server has gone.
  [[nodiscard]] Result<void, outbound::Fault> idle();

  // The waiter has demanded a stop, and the last fault means nothing else.
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }

 private:
  [[nodiscard]] Result<void, outbound::Fault> connect(const std::string& settings);
  [[nodiscard]] Result<void, outbound::Fault> connect_to_any();
  [[nodiscard]] const char* name_of(const Statement& statement) const {
    return is_pooled_ ? "" : statement.name.c_str();
  }
  void begin_round();
  // Returns the socket's events, which may be none. Fails beyond the bounds of the round.
  [[nodiscard]] Result<short, outbound::Fault> wait(short events);
  // Returns true at the end of the exchange.
  [[nodiscard]] bool collect(Reply& reply);

  const Target& target_;
  Waiter& waiter_;
  std::string host_;
  std::unique_ptr<pg_conn, void (*)(pg_conn*)> handle_;
  Instant deadline_;
  std::uint64_t received_bytes_max_ = 0;
  std::size_t value_bytes_ = 0;
  std::size_t commands_ = 0;
  std::string settings_query_;
  std::string
      unnamed_;  // This is the name of the Statement that the server now has without a name.
  bool is_pooled_ = false;
  bool is_broken_ = false;  // A command was not sent, so no later one may be, least of all COMMIT.
  bool is_stopped_ = false;
  bool has_left_standby_behind_ = false;
};

}  // namespace godwit::pq
