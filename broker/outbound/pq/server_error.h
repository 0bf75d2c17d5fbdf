// Decides what an error of PostgreSQL means. The code is pure.
#pragma once

#include <string>
#include <string_view>

#include "broker/outbound/fault.h"

namespace godwit::pq {

struct ServerError {
  std::string state;         // This is the SQLSTATE.
  std::string message = {};  // It may quote a payload.
  std::string place = {};    // Such as ", table readings, column value".
  bool is_in_parameter = false;

  // Says whether the values of a message are the cause, if the user's statement has failed.
  [[nodiscard]] bool is_about_message() const;
  // Says whether they may be. The server's own troubles are the same for any message.
  [[nodiscard]] bool may_be_about_message() const;
  // Quotes the server, so it is only for dead letters, and for commands that had no message.
  [[nodiscard]] outbound::Fault quoted(std::string_view doing) const;
  [[nodiscard]] outbound::Fault without_data() const;
};

// Takes the verbose text of libpq, which offers no SQLSTATE for a failed login.
[[nodiscard]] outbound::Fault connect_fault(std::string_view text);

}  // namespace godwit::pq
