// Tells a service manager such as systemd how the broker is doing, by the protocol of sd_notify(3).
// Without NOTIFY_SOCKET in the environment every call does nothing. A message that cannot be sent
// is logged, and the broker goes on.
//
// Owner: `serve`. Thread: any.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/os/file.h"
#include "base/telemetry/log.h"
#include "base/time.h"
#include "broker/config/sources/environment.h"

namespace godwit::node {

class ServiceManager {
 public:
  ServiceManager(const config::Environment& environment, const Log& log);

  void opening_store() const;
  // Reports that the listeners are open, or that a reload is over. A node does not wait for its
  // cluster first, because a script that starts nodes one after the other would wait for ever.
  void ready() const;
  void reloading() const;
  // Asks the manager for enough time to drain and to close the store, whatever the unit's timeout.
  void stopping(Duration drain) const;

  // Says how often `alive` has to be called, if there is a watchdog.
  [[nodiscard]] std::optional<Duration> alive_period() const { return alive_period_; }
  void alive() const;

 private:
  void send(std::string_view message, int flags = 0) const;

  const Log log_;
  const std::string address_;
  std::optional<Duration> alive_period_;
  // The socket stays open, because clients may have taken every descriptor when the watchdog is
  // due.
  os::Descriptor socket_;
};

}  // namespace godwit::node
