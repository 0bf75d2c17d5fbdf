// `godwit bench`.

#include <algorithm>

#include "base/os/exit_code.h"
#include "broker/cli/bench/bench.h"
#include "broker/cli/common/flags.h"
#include "broker/cli/pub_sub/connection_flags.h"

namespace godwit::cli {
namespace {

constexpr const char* kBenchFooter =
    "telemetry: the devices publish, and the servers share their topics out. commands: the servers "
    "publish to each device. broadcast: every device gets each message. backlog: as commands, but "
    "the devices are away, and come back together at the end.\n\n"
    "It works with any MQTT broker. --id is the start of all client ids.\n\n"
    "Exit codes: 0 every acknowledged message came once and in order, 1 not so, or a client "
    "failed, "
    "2 the command line is wrong.";

class BenchSubcommand final : public Subcommand {
 public:
  explicit BenchSubcommand(CLI::App& root)
      : app_(*root.add_subcommand("bench",
                                  "Load a broker as a fleet does, and check what arrives")) {
    app_.footer(kBenchFooter);
    app_.add_option("SCENARIO", scenario_, "Who publishes to whom")
        ->type_name("telemetry|commands|broadcast|backlog")
        ->check(
            CLI::IsMember(std::vector<std::string>(kScenarioNames.begin(), kScenarioNames.end())))
        ->capture_default_str();
    add_number("--devices", command_.devices, "Clients that stand for devices", 1, 100'000);
    add_number("--servers", command_.servers, "Clients at the other end", 1, 100);
    add_number("--rate", command_.rate,
               "Publishes a second of all together; 0: as fast as possible", 0, 10'000'000);
    add_number("--seconds", command_.seconds, "How long they publish", 1, 3'600);
    add_number("-q,--qos", command_.qos, "The QoS of messages and subscriptions", 0, 2);
    add_number("--bytes", command_.payload_bytes, "The size of a payload", kStampBytes, 16U << 20U);
    app_.add_option("-t,--topic", command_.topic, "All topics lie below this one")
        ->type_name("TOPIC")
        ->capture_default_str();
    app_.add_flag("--json", command_.json, "Print the result as JSON");
    flags_.add_to(app_);
  }

  [[nodiscard]] std::optional<Command> chosen() const override {
    if (!app_.parsed()) {
      return std::nullopt;
    }
    BenchCommand command = command_;
    command.scenario = static_cast<Scenario>(std::ranges::find(kScenarioNames, scenario_) -
                                             kScenarioNames.begin());
    auto connection = flags_.connection();
    const auto checked =
        connection ? check(command, connection->settings) : fail(connection.error());
    if (!checked) {
      return PrintCommand{"godwit bench: " + checked.error().text + '\n', os::kExitUsage};
    }
    command.connection = *std::move(connection);
    return command;
  }

 private:
  void add_number(const char* name, std::uint32_t& value, const char* help, std::uint32_t min,
                  std::uint32_t max) {
    app_.add_option(name, value, help)
        ->type_name("N")
        ->check(CLI::Range(min, max))
        ->capture_default_str();
  }

  CLI::App& app_;
  std::string scenario_{kScenarioNames.front()};
  BenchCommand command_;
  ConnectionFlags flags_;
};

}  // namespace

std::unique_ptr<Subcommand> add_bench(CLI::App& root) {
  return std::make_unique<BenchSubcommand>(root);
}

}  // namespace godwit::cli
