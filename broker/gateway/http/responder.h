// A Responder answers the requests of one login. The clients of clients/ implement it.
#pragma once

#include <list>

#include "broker/gateway/http/problem.h"

namespace godwit::door {

class Connection;

class Responder {
 public:
  virtual ~Responder() = default;

  // The body of a request is read only once this is true.
  [[nodiscard]] virtual bool has_logged_in() const = 0;
  // Takes a request that has arrived whole.
  virtual void serve(Connection& caller) = 0;
  // Must answer a request whose time is over.
  virtual void time_out(Connection& caller) = 0;
  // Reports that a request is answered, or that its connection has ended.
  virtual void left(Connection& caller) = 0;

  // A connection keeps itself in this list from the head of a request until `left`.
  std::list<Connection*> callers;
};

}  // namespace godwit::door
