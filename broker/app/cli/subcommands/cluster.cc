// `godwit cluster` and its subcommand.

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "broker/app/cli/subcommand.h"

namespace godwit::app {
namespace {

constexpr const char* kClusterFooter =
    "Asks one node for its page /cluster, and prints the members with their ids and disks, how far "
    "each has copied its replicas, and what the cluster waits for."
    "\n\nExit codes: 0 done, 1 the node did not answer or the output could not be written, 2 the "
    "command line is wrong.";

class ClusterSubcommand final : public Subcommand {
 public:
  explicit ClusterSubcommand(CLI::App& root)
      : app_(*root.add_subcommand("cluster", "Look at a running cluster")),
        status_(*app_.add_subcommand("status", "Print the members and what they are doing")) {
    app_.require_subcommand(1);
    app_.footer(kClusterFooter);
    status_.footer(kClusterFooter);
    status_.add_option("--http", command_.address, "Where a node serves HTTP: its http.bind")
        ->type_name("HOST:PORT")
        ->capture_default_str();
    status_.add_flag("--json", command_.json, "Print the page itself instead of a table");
  }

  [[nodiscard]] std::optional<Command> chosen() const override {
    if (!status_.parsed()) {
      return std::nullopt;
    }
    return command_;
  }

 private:
  CLI::App& app_;
  CLI::App& status_;
  ClusterStatusCommand command_;
};

}  // namespace

std::unique_ptr<Subcommand> add_cluster(CLI::App& root) {
  return std::make_unique<ClusterSubcommand>(root);
}

}  // namespace godwit::app
