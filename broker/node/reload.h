// Applies changes of the configuration and its files while the broker runs.
//
// A reload is all or nothing: it reads and validates everything before it changes anything. If
// there are problems, the running state stays as it is, each problem is logged, and a metric is
// set. Connections stay open. New certificates and users apply to later connections; new rules
// apply to all connections at once.
//
// The node owns it. After the constructor, only the service thread uses it.
#pragma once

#include <array>
#include <string>

#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "base/time.h"
#include "broker/config/files/access_load.h"
#include "broker/config/files/loaded.h"
#include "broker/config/load.h"
#include "broker/login/chain/chain.h"
#include "broker/node/admin/administration.h"
#include "broker/node/connectors/connectors.h"
#include "broker/node/listeners/listeners.h"
#include "broker/node/process/log_sink.h"

namespace godwit::node {

class ReloadProbe {
 public:
  explicit ReloadProbe(MetricSheet& sheet);

  // These count a reload of the whole configuration, and a reload of the TLS files alone.
  void configuration(bool applied);
  void tls(bool applied);
  // Notes that the TLS files on disk match the files in use again, after a refused change.
  void tls_is_as_before();
  void first_expiry(std::int64_t seconds_since_1970) { expiry_->set(seconds_since_1970); }

 private:
  std::array<Metric*, 2> configuration_{};  // Counters of refused and of applied reloads.
  void set_failed();

  std::array<Metric*, 2> tls_{};
  bool configuration_failed_ = false;
  bool tls_failed_ = false;
  Metric* failed_;
  Metric* expiry_;
};

class Reload {
 public:
  // These objects must outlive Reload.
  struct Needs {
    const config::ConfigSources& sources;
    const Clock& clock;
    ProcessLog& sink;
    const Log& log;
    LiveAccess& access;
    Administration& administration;
    Listeners& listeners;
    net::HttpServer* http;  // It is null if http.bind is off.
    NodeShards& shards;
    Connectors& connectors;
    chain::Chain& chain;
    MetricSheet& metrics;
  };
  // `running` and `files` are what the broker was started with.
  Reload(config::LoadedConfig running, const config::LoadedFiles& files,
         const net::TlsTicketKey& ticket_key, const Needs& needs);

  // Reloads the configuration and all its files. Blocks while the files are read.
  admin::ReloadFacts everything();
  // Reloads the certificates if a TLS file has changed or the ticket key is due for replacement.
  void look_at_tls_files();
  [[nodiscard]] const config::Config& running() const { return running_; }
  // Returns the running configuration as `godwit config show` prints one.
  [[nodiscard]] std::string shown() const;

 private:
  // The ticket key is replaced at this age, so that earlier TLS sessions cannot be decrypted.
  static constexpr Duration kTicketKeyAge = std::chrono::hours(24);

  // `wanted` is null if the configuration cannot be read.
  admin::ReloadFacts refuse(const Problems& problems, const config::Config* wanted);
  void apply(const config::Config& wanted, const config::LoadedFiles& files);
  void take(const config::Certificates& certificates);

  const Needs needs_;
  config::Config running_;
  config::Origins origins_;
  ReloadProbe probe_;
  net::TlsTicketKey ticket_key_;
  Instant ticket_key_since_;
  admin::Tokens tokens_;
  access::PasswordFile users_;        // The users in use; a reload logs how they change.
  std::optional<std::string> rules_;  // The rules of the policy in use.
  std::string stamp_;                 // The stamp of the TLS files in use.
  std::string refused_stamp_;         // The stamp of the last refused files; logged once.
};

}  // namespace godwit::node
