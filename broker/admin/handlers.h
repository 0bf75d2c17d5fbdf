// Implements the pages of the admin HTTP listener as a function from a request to a response.
// broker/net does the transport, and the application connects the two.
//
//   /metrics   metrics, in the format of Prometheus or as OpenMetrics
//   /livez     200 while the process runs; never depends on anything outside it
//   /readyz    200 while clients are accepted; otherwise 503 with the reason
//   /version   JSON
//   /cluster   JSON: all nodes, as this node knows them
//   /          the web page for a browser; else a list of these pages
//
// Owner: the application. Thread: the service thread.
#pragma once

#include "broker/admin/operations.h"
#include "broker/http/message.h"

namespace godwit::admin {

using http::Request;
using http::Response;

class Handlers {
 public:
  // `operations` outlives the handlers.
  explicit Handlers(const Operations& operations) : operations_(operations) {}

  [[nodiscard]] Response handle(const Request& request) const;

 private:
  const Operations& operations_;
};

}  // namespace godwit::admin
