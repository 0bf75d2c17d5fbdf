#include "broker/node/serve.h"

#include <unistd.h>

#include <csignal>
#include <utility>

#include "base/os/clocks.h"
#include "base/os/early_signals.h"
#include "base/os/exit_code.h"
#include "base/os/open_files.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/config/files/loaded.h"
#include "broker/config/files/warnings.h"
#include "broker/config/print/report.h"
#include "broker/node/node.h"
#include "broker/node/process/log_output.h"
#include "broker/node/process/log_sink.h"
#include "broker/node/process/service_manager.h"
#include "broker/node/process/stop_request.h"
#include "broker/node/start_log.h"

namespace godwit::node {
namespace {

int run(const config::ConfigSources& sources, config::Loaded loaded,
        const net::TlsTicketKey& ticket_key, bool is_under_nohup) {
  const config::Config config = loaded.config;
  const os::BootClock clock;
  const os::SystemWallClock wall_clock;
  DescriptorOutput output(STDERR_FILENO);
  ProcessLog sink(output, clock, wall_clock, config.log.level);
  sink.set_format(config.log.format);
  const Log log(sink);
  // A broker in development mode ends when its terminal closes.
  const bool hang_up_ends = config.profile == config::Profile::kDevelopment && !is_under_nohup;
  os::hear_early_signals(hang_up_ends);
  log_start(log, config, loaded.files.access);
  config::log_warnings(log, loaded);

  const ServiceManager manager(sources.environment, log);
  manager.opening_store();
  StopRequest stop;
  auto node = Node::build(std::move(loaded), {.clock = clock,
                                              .sink = sink,
                                              .stop = stop,
                                              .sources = sources,
                                              .ticket_key = ticket_key,
                                              .manager = manager,
                                              .hang_up_ends = hang_up_ends});
  if (!node) {
    return config::report(node.error());
  }
  (*node)->start();
  log_ready(log, config, **node);
  manager.ready();
  os::pass_on_early_signals();

  const std::string_view why = stop.wait();
  log.info("stopping", {{"signal", why}});
  manager.stopping(std::chrono::seconds(config.drain_seconds));
  (*node)->stop();
  log.info("stopped");
  return os::kExitOk;
}

}  // namespace

int serve(const config::ConfigSources& sources) {
  const bool is_under_nohup = os::hang_up_is_ignored();
  os::hear_early_signals(/*hang_up_ends=*/false);
  // A write to a closed connection or log pipe must return an error instead of ending the process.
  std::signal(SIGPIPE, SIG_IGN);
  // A write beyond the file size limit must return an error too, so that the store can name the
  // file before the process exits.
  std::signal(SIGXFSZ, SIG_IGN);
  static_cast<void>(os::raise_open_files_limit());  // The store opens hundreds of files.
  net::TlsTicketKey ticket_key;
  crypto::fill_random(ticket_key);
  auto loaded = config::load_all(sources, ticket_key);
  if (!loaded) {
    return config::report(loaded.error());
  }
  return run(sources, std::move(*loaded), ticket_key, is_under_nohup);
}

}  // namespace godwit::node
