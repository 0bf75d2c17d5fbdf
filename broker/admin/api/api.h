// The Api serves the administration over HTTP: it checks token and role, runs the handler of the
// route on a thread of its own, and writes the audit line.
//
// The application owns it, and connects it to the HTTP servers. Each function names its thread.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/admin/agent/agent.h"
#include "broker/admin/api/route.h"
#include "broker/admin/handlers.h"
#include "broker/admin/workers.h"

namespace godwit::admin {

struct ApiRequest {
  std::string method;
  std::string target;  // It begins with kApiPrefix.
  std::string authorization;
  std::string host;  // This field and the next are those of the head, or empty.
  std::string origin;
  std::string peer;
  bool is_local = false;  // It has come through the socket, whose file mode is the check.
  std::optional<std::size_t> body_bytes = 0;  // It is empty if the length is not announced.
  std::string body = {};
};

class Api {
 public:
  static constexpr std::size_t kBodyBytesMax = std::size_t{8} << 20U;

  // These objects outlive the Api.
  struct Needs {
    Agent& agent;
    const access::Sha256& sha256;
    MetricSheet& metrics;
    Log log;
    Log audit;  // No level silences it.
  };
  explicit Api(const Needs& needs);

  // The service thread calls these three functions.
  // If the API `is_open`, programs of this machine need no token; it then listens on loopback only.
  void set_tokens(Tokens tokens, bool is_open) {
    tokens_ = std::move(tokens);
    is_open_ = is_open;
  }
  // Returns the response to a request that is decided without its body.
  [[nodiscard]] std::optional<Response> screen(const ApiRequest& request);
  // Calls `reply` once, on any thread.
  void serve(ApiRequest request, const std::function<void(Response)>& reply);

  // Returns when no handler runs. The owner calls it after Visits::stop.
  void stop() { workers_.stop(); }

 private:
  struct Admitted {
    const Route* route;
    Operator who;
  };

  [[nodiscard]] Outcome<Operator> authenticate(const ApiRequest& request) const;
  [[nodiscard]] Outcome<Admitted> admit(const ApiRequest& request) const;
  [[nodiscard]] Response refuse(const ApiRequest& request, const Problem& why);
  [[nodiscard]] Response run(const Admitted& admitted, const ApiRequest& request);
  [[nodiscard]] Response count(Outcome<Response> outcome);

  const Needs needs_;
  Tokens tokens_;
  bool is_open_ = false;
  std::mutex metrics_mutex_;  // Several threads write the counters.
  std::map<std::string_view, Metric*> outcomes_;
  Workers workers_{"admin"};
};

}  // namespace godwit::admin
