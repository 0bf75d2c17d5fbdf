// A Service takes requests with any method and with bodies, and may answer later. A server calls it
// on one thread.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "broker/http/message.h"

namespace godwit::http {

struct Peer {
  std::string name;       // This is the address, or the user id of a local process.
  bool is_local = false;  // It has come through a Unix socket, whose file mode is the check.
};

class Service {
 public:
  virtual ~Service() = default;
  // Returns how many bytes the body may have, or a response, before any of the body is read.
  [[nodiscard]] virtual Result<std::size_t, Response> screen(const Head& head,
                                                             const Peer& peer) = 0;
  // Returns the response to a request that the server does not pass on.
  [[nodiscard]] virtual Response refuse(const Refusal& refusal) = 0;
  // Any thread may call `reply` once, for as long as the server exists.
  virtual void serve(Request request, const Peer& peer, std::function<void(Response)> reply) = 0;
};

}  // namespace godwit::http
