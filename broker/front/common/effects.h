// Effects are the results of input other than output bytes. They are rare, so each is a value in a
// list that `net` executes and clears at the end of the turn.
#pragma once

#include <memory>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "broker/access/authentication/authentication.h"
#include "broker/front/common/ids.h"

namespace godwit::front {

struct PendingConnect;

// Closes the socket when the write buffer is written or a grace period ends. The front has already
// forgotten the connection, except its write buffer; `net` calls `release` when it is done.
struct CloseConnection {
  ConnectionIndex connection;
};

// Requests authentication of the client. The result arrives through Front::authenticated.
struct Authenticate {
  ConnectionId connection;
  access::AuthenticationQuestion question;
};

// Moves the socket and its unparsed input to the thread that has the client's session, where `net`
// calls Front::adopt. This front has forgotten the connection.
struct HandOver {
  ConnectionIndex connection;
  ThreadIndex to;
  std::unique_ptr<PendingConnect> connect;
};

// Resumes the input of a connection that was held back (Front::wants_input was false).
struct ResumeInput {
  ConnectionIndex connection;
};

using Effect = std::variant<CloseConnection, Authenticate, HandOver, ResumeInput>;
using Effects = std::vector<Effect>;

}  // namespace godwit::front
