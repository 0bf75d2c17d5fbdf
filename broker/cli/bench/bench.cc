#include "broker/cli/bench/bench.h"

#include <fmt/format.h>

#include <cstdio>
#include <functional>
#include <unordered_map>

#include "base/encoding/big_endian.h"
#include "base/encoding/plain_text.h"
#include "base/os/exit_code.h"
#include "base/os/open_files.h"
#include "broker/cli/bench/fleet.h"
#include "broker/cli/bench/report.h"

namespace godwit::cli {
namespace {

// After this long without any news, what has not arrived counts as lost.
constexpr Duration kBenchSilence = std::chrono::seconds(5);
// So many clients connect at a time, and so many messages are published between two reads.
constexpr std::uint32_t kBenchBatch = 256;
constexpr std::byte kBenchFiller{'x'};

// The devices have the first numbers, and the servers follow. Device n belongs to server n modulo
// their number.
class BenchRun final : private Fleet::Listener {
 public:
  explicit BenchRun(const BenchCommand& command)
      : command_(command),
        run_(fmt::format("{:08x}", crypto::KernelRandom().next_u64() >> 32U)),
        is_broadcast_(command.scenario == Scenario::kBroadcast),
        ledger_(is_broadcast_ ? command.servers : command.devices),
        fleet_(command.connection.transport, *this) {
    for (std::uint32_t topic = 0; topic < (is_broadcast_ ? command.servers : command.devices);
         ++topic) {
      topics_.push_back(
          fmt::format("{}/{}/{}/{}", command.topic, run_, topic % command.servers, topic));
      for (std::uint32_t device = 0; is_broadcast_ && device < command.devices; ++device) {
        ledger_.expect(topic, device);
      }
      if (!is_broadcast_) {
        ledger_.expect(topic, devices_publish() ? server_of(topic) : topic);
      }
    }
  }

  // The error says why a client has failed.
  Result<BenchResult> run() {
    const bool is_backlog = command_.scenario == Scenario::kBacklog;
    const Instant begun = clock_.now();
    connect(command_.devices + command_.servers, false);
    result_.connecting = clock_.now() - begun;
    if (is_backlog) {
      disconnect(command_.devices);
    }
    publish();
    wait("waiting for acknowledgements", [&] { return open_.empty(); });
    if (is_backlog) {
      returned_ = clock_.now();
      connect(command_.devices, true);
    }
    wait("waiting for messages",
         [&] { return ledger_.tally().received >= ledger_.tally().expected; });
    if (is_backlog) {
      result_.draining = std::max(last_news_, returned_) - returned_;
    }
    const std::string failure = fleet_.failure();
    disconnect(command_.devices + command_.servers);
    if (!failure.empty() || !refusal_.empty()) {
      return fail(Error{failure.empty() ? refusal_ : failure});
    }
    result_.tally = ledger_.tally();
    result_.lost = ledger_.lost();
    return result_;
  }

 private:
  struct Open {
    std::uint32_t topic;
    std::uint32_t place;
    Instant due;
  };

  [[nodiscard]] bool devices_publish() const { return command_.scenario == Scenario::kTelemetry; }
  [[nodiscard]] std::uint32_t server_of(std::uint32_t topic) const {
    return command_.devices + topic % command_.servers;
  }
  [[nodiscard]] bool has_failed() const { return !fleet_.failure().empty() || !refusal_.empty(); }

  [[nodiscard]] Fleet::Plan plan_of(std::uint32_t number, bool returns) const {
    const bool is_device = number < command_.devices;
    Fleet::Plan plan{.settings = command_.connection.settings,
                     .qos = static_cast<mqtt::Qos>(command_.qos),
                     .reads_much = !is_device};
    client::ClientSettings& settings = plan.settings;
    settings.client_id = fmt::format(
        "{}{}-{}", settings.client_id.empty() ? "bench-" : settings.client_id, run_, number);
    if (is_device && command_.scenario == Scenario::kBacklog) {
      // The session ends with the device's second connection, or expires after an interrupt.
      settings.clean_start = !returns;
      settings.adopts_session = returns;
      settings.session_expiry_seconds = returns ? 0 : command_.seconds + 600;
    }
    if (!is_device && devices_publish()) {
      plan.filter = fmt::format("{}/{}/{}/+", command_.topic, run_, number - command_.devices);
    } else if (is_device && !devices_publish() && !returns) {
      plan.filter = is_broadcast_ ? fmt::format("{}/{}/#", command_.topic, run_) : topics_[number];
    }
    return plan;
  }

  void connect(std::uint32_t count, bool returns) {
    for (std::uint32_t number = 0; number < count && !has_failed();) {
      if (fleet_.unsettled() < kBenchBatch) {
        fleet_.connect(number, plan_of(number, returns));
        ++number;
      }
      turn(fmt::format("connecting {} of {}", number, count),
           fleet_.unsettled() < kBenchBatch ? Instant() : kNever);
    }
    // A client gives up by itself on a CONNACK, but not on a SUBACK.
    for (const Instant until = clock_.now() + std::chrono::minutes(1);
         fleet_.unsettled() > 0 && !has_failed();) {
      turn("connecting", kNever);
      refusal_ = clock_.now() < until ? "" : "the broker does not answer a SUBSCRIBE";
    }
  }

  void disconnect(std::uint32_t count) {
    for (std::uint32_t number = 0; number < count; ++number) {
      fleet_.disconnect(number);
    }
    wait("disconnecting", [&] { return fleet_.unsettled() == 0; });
  }

  void publish() {
    const Instant begun = clock_.now();
    const Instant end = begun + std::chrono::seconds(command_.seconds);
    const auto due = [&](Instant now) {
      const std::chrono::duration<double> offset(static_cast<double>(ledger_.tally().published) /
                                                 std::max(command_.rate, 1U));
      return command_.rate == 0 ? now : begun + std::chrono::duration_cast<Duration>(offset);
    };
    while (!has_failed() && clock_.now() < end) {
      bool has_room = true;
      Instant now = clock_.now();
      for (std::uint32_t left = kBenchBatch;
           left > 0 && has_room && due(now) <= now && due(now) < end; --left) {
        has_room = publish_one(due(now));
        now = clock_.now();
      }
      turn("publishing", has_room ? std::min(due(now), end) : end);
    }
    result_.asked = std::uint64_t{command_.rate} * command_.seconds;
    result_.publishing = clock_.now() - begun;
  }

  // Returns false if the publisher has to wait for the broker.
  bool publish_one(Instant due) {
    const auto topic = static_cast<std::uint32_t>(ledger_.tally().published % topics_.size());
    const std::uint32_t publisher = devices_publish() ? topic : server_of(topic);
    const Open open{topic, ledger_.next(topic), due};
    payload_.clear();
    put_big_endian(payload_, open.topic, 4);
    put_big_endian(payload_, open.place, 4);
    put_big_endian(payload_, static_cast<std::uint64_t>(due.time_since_epoch().count()), 8);
    payload_.resize(command_.payload_bytes, kBenchFiller);
    const auto id =
        fleet_.publish(publisher, {.topic = mqtt::TopicName::from_checked(topics_[topic]),
                                   .payload = payload_,
                                   .qos = static_cast<mqtt::Qos>(command_.qos)});
    if (!id) {
      if (id.error() != client::RequestError::kWindowFull &&
          id.error() != client::RequestError::kOutputFull) {
        refusal_ = "the broker does not take a message of this size or QoS";
      }
      return false;
    }
    ledger_.published(topic);
    if (command_.qos == 0) {
      ledger_.answered(topic, open.place, true);
    } else {
      open_.emplace(std::uint64_t{publisher} << 16U | id->value(), open);
    }
    return true;
  }

  void answered(std::uint32_t client, mqtt::PacketId id, mqtt::ReasonCode reason) override {
    last_news_ = clock_.now();
    if (const auto open = open_.extract(std::uint64_t{client} << 16U | id.value())) {
      ledger_.answered(open.mapped().topic, open.mapped().place, !mqtt::is_error(reason));
      result_.acknowledgement.add(last_news_ - open.mapped().due);
    }
  }

  void message(std::uint32_t client, const mqtt::Publish& message) override {
    last_news_ = clock_.now();
    BigEndianReader stamp(message.payload);
    const auto topic = static_cast<std::uint32_t>(stamp.number(4));
    const auto place = static_cast<std::uint32_t>(stamp.number(4));
    const Instant due(Duration(static_cast<std::int64_t>(stamp.number(8) & INT64_MAX)));
    const bool is_whole = message.payload.size() == command_.payload_bytes &&
                          topic < topics_.size() && message.topic.text() == topics_[topic] &&
                          std::ranges::all_of(
                              message.payload.subspan(kStampBytes),
                              [](std::byte one) { return one == kBenchFiller; });
    if (ledger_.received(client, is_whole ? topic : UINT32_MAX, place)) {
      result_.delivery.add(last_news_ - std::max(due, returned_));
    }
  }

  void wait(std::string_view phase, const std::function<bool()>& is_done) {
    const Instant begun = clock_.now();
    while (!is_done() && !has_failed() &&
           clock_.now() < std::max(begun, last_news_) + kBenchSilence) {
      turn(phase, kNever);
    }
  }

  // Runs the clients, and tells once a second how far they are.
  void turn(std::string_view phase, Instant until) {
    fleet_.turn(until);
    if (clock_.now() >= next_line_ && !command_.connection.quiet) {
      next_line_ = clock_.now() + std::chrono::seconds(1);
      const Tally& tally = ledger_.tally();
      fmt::print(stderr, "{}: {} published, {} acknowledged, {} received\n", phase, tally.published,
                 tally.acknowledged, tally.received);
    }
  }

  const BenchCommand& command_;
  const std::string run_;  // It keeps the topics and client ids of two runs apart.
  const bool is_broadcast_;
  os::BootClock clock_;
  std::vector<std::string> topics_;
  Ledger ledger_;
  Fleet fleet_;
  std::unordered_map<std::uint64_t, Open> open_;  // The key has the publisher and the packet id.
  Bytes payload_;
  std::string refusal_;
  Instant returned_;  // A waiting message is late only from the return of the devices on.
  Instant last_news_;
  Instant next_line_ = clock_.now() + std::chrono::seconds(1);
  BenchResult result_;
};

}  // namespace

Result<void> check(const BenchCommand& command, const client::ClientSettings& settings) {
  constexpr std::size_t kPrefixBytesMax = 1'000;
  if (mqtt::TopicName::check(command.topic, {}) || command.topic.starts_with('$') ||
      command.topic.size() > kPrefixBytesMax || settings.client_id.size() > kPrefixBytesMax) {
    return fail(
        Error{"--topic must be a topic name without $, and it and --id have at most 1000 bytes"});
  }
  if (client::keeps_session(settings) || !settings.clean_start) {
    return fail(Error{"the scenario decides which sessions are kept"});
  }
  if (command.scenario == Scenario::kBacklog &&
      (command.qos == 0 || !mqtt::is_v5(settings.version))) {
    return fail(Error{"backlog needs MQTT 5.0, and QoS 1 or 2"});
  }
  return {};
}

int run_command(const BenchCommand& command) {
  static_cast<void>(os::raise_open_files_limit());
  const auto result = BenchRun(command).run();
  if (!result) {
    fmt::print(stderr, "godwit bench: {}\n", printable(result.error().text));
    return os::kExitFailure;
  }
  const std::string text = command.json ? bench_json(*result) : bench_text(*result);
  const bool is_written = std::fputs(text.c_str(), stdout) >= 0 && std::fflush(stdout) == 0;
  if (const std::string shortfall = bench_shortfall(*result); !shortfall.empty()) {
    fmt::print(stderr, "godwit bench: {}\n", shortfall);
  }
  return is_written && result->is_faultless() ? os::kExitOk : os::kExitFailure;
}

}  // namespace godwit::cli
