// Holds everything that belongs to one I/O thread: its random source, metrics, front and loop.
//
// Owner: the node. The owner's thread builds and destroys it; the I/O thread uses it in between.
#pragma once

#include <memory>
#include <string>

#include "base/telemetry/metrics.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/access/rules/policy.h"
#include "broker/front/front.h"
#include "broker/net/io/io_thread.h"

namespace godwit::node {

struct IoShareSettings {
  front::FrontSettings front;
  net::IoThreadSettings thread;
};

class IoShare {
 public:
  struct Needs {
    std::shared_ptr<const access::Policy> policy;
    net::AuthenticationService& authentication;
    front::ShardPort& shards;
    const Clock& clock;
    const Log& log;  // This is the log of the front.
    const Log& net_log;
  };

  IoShare(const IoShareSettings& settings, const Needs& needs)
      : log_(needs.log.with("thread", std::to_string(settings.thread.self.value()))),
        front_(settings.front, needs.policy, random_, metrics_, log_, needs.clock.now()),
        thread_(settings.thread, {.front = front_,
                                  .shards = needs.shards,
                                  .authentication = needs.authentication,
                                  .clock = needs.clock,
                                  .metrics = metrics_,
                                  .log = needs.net_log}) {}

  [[nodiscard]] net::IoThread& thread() { return thread_; }
  // Call this only before the thread starts.
  [[nodiscard]] front::Front& front() { return front_; }
  [[nodiscard]] const MetricSheet& metrics() const { return metrics_; }

 private:
  MetricSheet metrics_;
  crypto::KernelRandom random_;
  Log log_;
  front::Front front_;
  net::IoThread thread_;
};

}  // namespace godwit::node
