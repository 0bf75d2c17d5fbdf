#include "tests/bench/load/options.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <span>
#include <string_view>
#include <utility>
#include <variant>

namespace godwit::bench {
namespace {

using Member = std::variant<std::string Options::*, std::uint32_t Options::*,
                            std::uint64_t Options::*, double Options::*>;

struct Row {
  std::string_view name;
  Member member;
  double min;  // Bounds of numbers, not used for texts.
  double max;
  std::string_view help;
};

constexpr double kMany = 1e12;
constexpr std::size_t kHelpColumn = 24;

// The window stays far below the 65,535 packet ids, so that an id is never used twice at a time.
constexpr std::array<Row, 31> kRows{{
    {"--mode", &Options::mode_name, 0, 0,
     "pubsub, idle, connrate, retain, fetch, durable, drain, storm or devices"},
    {"--topology", &Options::topology_name, 0, 0, "pairs, fanout, fanin, shared, split or wild"},
    {"--host", &Options::host, 0, 0, "IPv4 address of the broker"},
    {"--port", &Options::port, 1, 65535, "port of the broker"},
    {"--pid", &Options::pid_list, 0, 0, "processes whose CPU time is taken, a,b,c"},
    {"--protocol", &Options::protocol, 4, 5, "4 for MQTT 3.1.1, 5 for MQTT 5"},
    {"--user", &Options::user, 0, 0, "user name; none when empty"},
    {"--password", &Options::password, 0, 0, "password, sent with a user name"},
    {"--client-id", &Options::client_id, 0, 0, "start of every client id"},
    {"--prefix", &Options::prefix, 0, 0, "first level of every topic"},
    {"--filter", &Options::filter, 0, 0, "fetch, idle, connrate: what to subscribe to"},
    {"--qos", &Options::qos, 0, 2, "of publishes and subscriptions"},
    {"--size", &Options::payload_bytes, 16, 16 << 20, "payload bytes"},
    {"--publishers", &Options::publishers, 1, 19000, "publishing connections"},
    {"--subscribers", &Options::subscribers, 1, 19000, "subscribing connections"},
    {"--window", &Options::window, 1, 20000, "closed loop: publishes under way a publisher"},
    {"--answers-only", &Options::answers_only, 0, 1, "closed loop: do not wait for deliveries"},
    {"--rate", &Options::rate_per_second, 0, 1e7,
     "publishes a second, all together; pubsub: open loop"},
    {"--singly", &Options::singly, 0, 1, "open loop: wait until the last one has arrived"},
    {"--count", &Options::count, 0, kMany, "messages or connects; 0: until --seconds"},
    {"--seconds", &Options::seconds, 0.05, 3600, "measured interval"},
    {"--until-input-ends", &Options::until_input_ends, 0, 1, "1: measure until stdin ends"},
    {"--warmup", &Options::warmup_seconds, 0, 600, "seconds before the measured interval"},
    {"--drain", &Options::drain_seconds, 0.05, 600, "silence after which the rest is lost"},
    {"--stall", &Options::stall_seconds, 0.1, 600, "silence a closed loop forgives"},
    {"--limit", &Options::limit_seconds, 1, 3600, "end by itself after so many seconds"},
    {"--connections", &Options::connections, 1, 200000, "idle, storm, devices: clients"},
    {"--subscriptions", &Options::subscriptions_per_connection, 0, 100000,
     "idle, connrate, devices: of each"},
    {"--concurrency", &Options::concurrency, 1, 10000, "handshakes at a time"},
    {"--hold", &Options::hold_seconds, 0, 3600, "idle: seconds; 0: until stdin ends"},
    {"--expect", &Options::expect, 0, kMany, "fetch, storm: messages to wait for"},
}};

// These options shape the wildcard table. They rarely change, so they have their own list.
constexpr std::array<Row, 3> kWildRows{{
    {"--wild-clients", &Options::wild_clients, 1, 19000, "wild: subscribers"},
    {"--wild-filters", &Options::wild_filters, 1, 10000, "wild: filters of each"},
    {"--wild-values", &Options::wild_values, 1, 100000, "wild: values of an outer level"},
}};

// These options choose the transport below MQTT. With a separate transport for subscribers, the
// costs of receiving and of sending can be measured apart.
constexpr std::array<Row, 6> kTransportRows{{
    {"--transport", &Options::transport_name, 0, 0, "tcp, tls, ws or wss"},
    {"--subscriber-transport", &Options::subscriber_transport_name, 0, 0,
     "of subscribers, if other"},
    {"--subscriber-port", &Options::subscriber_port, 1, 65535, "of subscribers, if other"},
    {"--records", &Options::records_name, 0, 0,
     "TLS records and frames of publishers: gathered, or a single packet in each"},
    {"--ca", &Options::ca_file, 0, 0,
     "tls, wss: PEM file that the broker's certificate comes from"},
    {"--tls-version", &Options::tls_version, 0, 0, "1.2 or 1.3, exactly this one"},
}};

// These options are for sessions that outlive their connections, the broker, and the generator.
constexpr std::array<Row, 5> kKeptRows{{
    {"--kept", &Options::kept_name, 0, 0, "whose sessions: nobody, subscribers or all"},
    {"--journal", &Options::journal_file, 0, 0,
     "durable, drain: file by which the clients are the same in the next run"},
    {"--online", &Options::online, 0, 19000, "durable: subscribers that are not away"},
    {"--mixed-qos", &Options::mixed_qos, 0, 1, "1: every other publisher at QoS 1"},
    {"--expiry", &Options::expiry_seconds, 0, 86400,
     "kept sessions and retained messages end so many seconds after the start"},
}};

// These options are for devices, and for storms, in which --rate counts connects.
constexpr std::array<Row, 5> kStormRows{{
    {"--ports", &Options::port_list, 0, 0, "clients spread over these, and retry at the next"},
    {"--crossed", &Options::crossed, 0, 1, "1: pairs use every combination of two --ports"},
    {"--own-users", &Options::own_users, 0, 1, "1: each client adds its number to --user"},
    {"--receive-maximum", &Options::receive_maximum, 0, 65535, "MQTT 5; 0: no limit"},
    {"--keep-alive", &Options::keep_alive_seconds, 1, 65535,
     "devices: seconds; each publishes once in two"},
}};

constexpr std::array<std::span<const Row>, 5> kTables{kRows, kWildRows, kTransportRows, kKeptRows,
                                                      kStormRows};

const Row* find_row(std::string_view name) {
  for (const std::span<const Row> table : kTables) {
    for (const Row& row : table) {
      if (row.name == name) {
        return &row;
      }
    }
  }
  return nullptr;
}

std::string store(const Row& row, const std::string& text, Options& options) {
  if (const auto* member = std::get_if<std::string Options::*>(&row.member)) {
    options.*(*member) = text;
    return {};
  }
  char* end = nullptr;
  const double value = std::strtod(text.c_str(), &end);
  if (text.empty() || *end != '\0' || !(value >= row.min && value <= row.max)) {
    return std::string(row.name) + ": not a number in its bounds: " + text;
  }
  if (const auto* member = std::get_if<std::uint32_t Options::*>(&row.member)) {
    options.*(*member) = static_cast<std::uint32_t>(value);
  } else if (const auto* wide = std::get_if<std::uint64_t Options::*>(&row.member)) {
    options.*(*wide) = static_cast<std::uint64_t>(value);
  } else {
    options.*std::get<double Options::*>(row.member) = value;
  }
  return {};
}

template <class Value, std::size_t kCount>
bool pick(const std::array<std::pair<std::string_view, Value>, kCount>& names,
          std::string_view name, Value& value) {
  const auto* found = std::find_if(names.begin(), names.end(),
                                   [name](const auto& entry) { return entry.first == name; });
  if (found == names.end()) {
    return false;
  }
  value = found->second;
  return true;
}

bool parse_numbers(const std::string& list, std::vector<int>& numbers) {
  const char* at = list.c_str();
  while (*at != '\0') {
    char* end = nullptr;
    const long number = std::strtol(at, &end, 10);
    if (end == at || number <= 0 || (*end != '\0' && *end != ',')) {
      return false;
    }
    numbers.push_back(static_cast<int>(number));
    at = *end == ',' ? end + 1 : end;
  }
  return true;
}

bool is_secure(TransportKind kind) {
  return kind == TransportKind::kTls || kind == TransportKind::kWss;
}

std::string resolve_transports(Options& options) {
  static constexpr std::array<std::pair<std::string_view, TransportKind>, 4> kTransports{
      {{"tcp", TransportKind::kTcp},
       {"tls", TransportKind::kTls},
       {"ws", TransportKind::kWs},
       {"wss", TransportKind::kWss}}};
  static constexpr std::array<std::pair<std::string_view, Records>, 2> kRecords{
      {{"gathered", Records::kGathered}, {"single", Records::kSingle}}};
  if (!pick(kTransports, options.transport_name, options.transport)) {
    return "--transport: " + options.transport_name;
  }
  if (options.subscriber_transport_name.empty()) {
    options.subscriber_transport_name = options.transport_name;
  }
  if (!pick(kTransports, options.subscriber_transport_name, options.subscriber_transport)) {
    return "--subscriber-transport: " + options.subscriber_transport_name;
  }
  if (options.subscriber_port == 0) {
    options.subscriber_port = options.port;
  }
  if (!pick(kRecords, options.records_name, options.records)) {
    return "--records: " + options.records_name;
  }
  if (options.tls_version != "1.2" && options.tls_version != "1.3") {
    return "--tls-version: " + options.tls_version;
  }
  const bool secure = is_secure(options.transport) || is_secure(options.subscriber_transport);
  if (secure && options.ca_file.empty()) {
    return "--ca is needed with tls and wss";
  }
  return {};
}

std::string resolve_kept(Options& options) {
  static constexpr std::array<std::pair<std::string_view, Kept>, 3> kKept{
      {{"nobody", Kept::kNobody}, {"subscribers", Kept::kSubscribers}, {"all", Kept::kAll}}};
  const bool durable = options.mode == Mode::kDurable || options.mode == Mode::kDrain;
  if (options.kept_name.empty()) {
    options.kept_name = durable ? "all" : "nobody";
  }
  if (!pick(kKept, options.kept_name, options.kept)) {
    return "--kept: " + options.kept_name;
  }
  if (!durable) {
    return {};
  }
  if (options.qos == 0 || options.kept == Kept::kNobody) {
    return "durable messages need --qos 1 or 2 and kept sessions";
  }
  if (options.topology != Topology::kPairs && options.topology != Topology::kFanin) {
    return "--topology: pairs or fanin in this mode";
  }
  options.online = std::min(options.online, options.subscribers);
  return {};
}

std::string resolve(Options& options) {
  static constexpr std::array<std::pair<std::string_view, Mode>, 9> kModes{
      {{"pubsub", Mode::kPubSub},
       {"idle", Mode::kIdle},
       {"connrate", Mode::kConnectRate},
       {"retain", Mode::kRetain},
       {"fetch", Mode::kFetch},
       {"durable", Mode::kDurable},
       {"drain", Mode::kDrain},
       {"storm", Mode::kStorm},
       {"devices", Mode::kDevices}}};
  static constexpr std::array<std::pair<std::string_view, Topology>, 6> kTopologies{
      {{"pairs", Topology::kPairs},
       {"fanout", Topology::kFanout},
       {"fanin", Topology::kFanin},
       {"shared", Topology::kShared},
       {"split", Topology::kSplit},
       {"wild", Topology::kWild}}};
  if (!pick(kModes, options.mode_name, options.mode)) {
    return "--mode: " + options.mode_name;
  }
  if (!pick(kTopologies, options.topology_name, options.topology)) {
    return "--topology: " + options.topology_name;
  }
  if (!parse_numbers(options.port_list, options.ports)) {
    return "--ports: " + options.port_list;
  }
  if (!parse_numbers(options.pid_list, options.broker_pids)) {
    return "--pid: " + options.pid_list;
  }
  if (options.topology == Topology::kWild) {
    options.subscribers = options.wild_clients;
  }
  if (options.topology == Topology::kPairs && options.mode != Mode::kFetch) {
    options.subscribers = options.publishers;
  }
  if (options.mode == Mode::kFetch && options.filter.empty()) {
    options.filter = options.prefix + "/#";
  }
  const bool counts = options.mode == Mode::kConnectRate || options.mode == Mode::kRetain;
  if (counts && options.count == 0) {
    return "--count is needed in this mode";
  }
  if ((options.mode == Mode::kDevices) != (options.keep_alive_seconds > 0)) {
    return "--keep-alive and --mode devices need each other";
  }
  if (std::string wrong = resolve_kept(options); !wrong.empty()) {
    return wrong;
  }
  return resolve_transports(options);
}

}  // namespace

std::string parse_options(int argc, char** argv, Options& options) {
  for (int i = 1; i < argc; i += 2) {
    const Row* row = find_row(argv[i]);
    if (row == nullptr) {
      return std::string("unknown option ") + argv[i];
    }
    if (i + 1 >= argc) {
      return std::string(argv[i]) + " needs a value";
    }
    if (std::string wrong = store(*row, argv[i + 1], options); !wrong.empty()) {
      return wrong;
    }
  }
  return resolve(options);
}

std::string usage() {
  std::string text = "godwit_load: MQTT load generator and checker; prints one JSON line\n";
  const auto add = [&text](const Row& row) {
    text += "  ";
    text += row.name;
    text.append(row.name.size() < kHelpColumn ? kHelpColumn - row.name.size() : 1, ' ');
    text += row.help;
    text += '\n';
  };
  for (const std::span<const Row> table : kTables) {
    for (const Row& row : table) {
      add(row);
    }
  }
  return text;
}

}  // namespace godwit::bench
