// The Api serves the administration over HTTP: it checks caller and role, runs the handler of the
// route on a thread of its own, and writes the audit line.
//
// The application owns it, and connects it to the HTTP servers. Each function names its thread.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <string_view>

#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/admin/agent/agent.h"
#include "broker/admin/api/access/callers.h"
#include "broker/admin/api/connectors/letter_step.h"
#include "broker/admin/api/route.h"
#include "broker/admin/handlers.h"
#include "broker/admin/workers.h"
#include "broker/http/service.h"

namespace godwit::admin {

class Api final : public http::Service {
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

  // The service thread calls these four functions.
  void set_callers(Callers::Settings settings) { callers_.set(std::move(settings)); }
  [[nodiscard]] Result<std::size_t, Response> screen(const http::Head& head,
                                                     const http::Peer& peer) override;
  [[nodiscard]] Response refuse(const http::Refusal& refusal) override;
  void serve(Request request, const http::Peer& peer, std::function<void(Response)> reply) override;

  void prepare_letters(LetterStep step, const LetterStepDone& done);
  void find_settled(const SettledFound& done);

  // Returns when no handler runs. The owner calls it after Visits::stop.
  void stop() {
    workers_.stop();
    own_steps_.stop();
  }

 private:
  struct Admitted {
    const Route* route;
    Operator who;
  };

  [[nodiscard]] Outcome<Admitted> admit(const Request& request, const http::Peer& peer) const;
  [[nodiscard]] Response refuse(const Request& request, const http::Peer& peer, const Problem& why);
  [[nodiscard]] Response run(const Admitted& admitted, const Request& request,
                             const http::Peer& peer);
  // The edge node has checked the token, and counts and audits the request.
  void serve_edge(RelayQuestion question, const std::function<void(const ContinueReply&)>& reply);
  [[nodiscard]] Response count(Outcome<Response> outcome);

  const Needs needs_;
  Callers callers_{needs_.sha256};
  std::mutex metrics_mutex_;  // Several threads write the counters.
  std::map<std::string_view, Metric*> outcomes_;
  Workers workers_{"admin"};
  // Requests for connectors wait for these steps, and may have taken all other threads.
  Workers own_steps_{"admin"};
};

}  // namespace godwit::admin
