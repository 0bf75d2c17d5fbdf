// The options of the load generator. Each is one row of a table: name, member, bounds, help.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace godwit::bench {

enum class Mode {
  kPubSub,
  kIdle,
  kConnectRate,
  kRetain,
  kFetch,
  kDurable,
  kDrain,
  kStorm,
  kDevices
};
enum class Topology { kPairs, kFanout, kFanin, kShared, kSplit, kWild };
enum class TransportKind { kTcp, kTls, kWs, kWss };
// Decides whether a publisher's TLS record or WebSocket frame holds all packets of a turn, or one.
enum class Records { kGathered, kSingle };
// Decides which clients have persistent sessions.
enum class Kept { kNobody, kSubscribers, kAll };

struct Options {
  // Parsed from the texts below once the whole command line is known.
  Mode mode = Mode::kPubSub;
  Topology topology = Topology::kPairs;
  TransportKind transport = TransportKind::kTcp;
  TransportKind subscriber_transport = TransportKind::kTcp;
  Records records = Records::kGathered;
  Kept kept = Kept::kNobody;
  std::vector<int> broker_pids;
  std::vector<int> ports;

  std::string mode_name = "pubsub";
  std::string topology_name = "pairs";
  std::string pid_list;
  std::string port_list;  // If it is empty, every client goes to `port`.
  std::string host = "127.0.0.1";
  std::string prefix = "bench";
  std::string client_id = "load";
  std::string user;
  std::string password;
  std::string filter;  // fetch: all below the prefix if empty.
  std::string transport_name = "tcp";
  std::string subscriber_transport_name;  // Empty means the same as for the other clients.
  std::string records_name = "gathered";
  std::string ca_file;
  std::string tls_version = "1.3";
  std::string kept_name;  // Empty means the mode's default.
  std::string journal_file;

  std::uint32_t port = 1883;
  std::uint32_t subscriber_port = 0;  // 0 means the same as for the other clients.
  std::uint32_t protocol = 4;
  // 1 spreads the subscribers over `ports` so that pairs use every combination of two ports.
  std::uint32_t crossed = 0;
  std::uint32_t own_users = 0;
  std::uint32_t receive_maximum = 0;
  std::uint32_t keep_alive_seconds = 0;  // Only devices ping.
  std::uint32_t qos = 0;
  std::uint32_t payload_bytes = 64;
  std::uint32_t publishers = 1;
  std::uint32_t subscribers = 1;
  // Closed loop: the number of publishes of one publisher that may be in flight (undelivered or, at
  // QoS 1 and 2, unacknowledged). With rate_per_second, only `durable` uses it.
  std::uint32_t window = 100;
  // Closed loop of pubsub: 1 lets only unacknowledged publishes count in the window.
  std::uint32_t answers_only = 0;
  // durable: the number of online subscribers; the others are offline.
  std::uint32_t online = 0;
  // durable, drain: 1 lets every other publisher publish at QoS 1 instead of `qos`.
  std::uint32_t mixed_qos = 0;
  // MQTT 5: persistent sessions and retained messages expire together, this long after the start.
  // With 0, sessions expire a day after their connection, and retained messages never.
  std::uint32_t expiry_seconds = 0;
  std::uint32_t connections = 1000;
  std::uint32_t subscriptions_per_connection = 0;
  std::uint32_t concurrency = 100;
  std::uint32_t wild_clients = 1000;
  std::uint32_t wild_filters = 100;
  // The number of values for the first and the last level of a wild topic; fewer give more matches.
  std::uint32_t wild_values = 30;
  // The number of messages or connects to make; with 0, `seconds` ends the run.
  std::uint64_t count = 0;
  std::uint64_t expect = 0;

  double rate_per_second = 0;
  // Open loop: 1 sends nothing before the last message has arrived and was answered, so that no
  // two meet in the broker even on a busy machine; the rate is then the highest, not the exact one.
  std::uint32_t singly = 0;
  // pubsub, durable: 1 ends the measured interval with standard input, at the latest after
  // `seconds`. A line of JSON says when it begins.
  std::uint32_t until_input_ends = 0;
  double seconds = 5;
  double warmup_seconds = 1;
  // After this much silence, messages that have not arrived count as lost.
  double drain_seconds = 2;
  // After this much silence a closed loop gives up on missing messages, so a loss cannot stop it.
  double stall_seconds = 2;
  // The time for which idle connections are held; 0 holds them until standard input ends.
  double hold_seconds = 0;
  // The generator ends by itself after this time, whatever the broker does.
  double limit_seconds = 120;
};

// Fills `options` and returns an empty text, or returns what is wrong with the command line.
[[nodiscard]] std::string parse_options(int argc, char** argv, Options& options);

[[nodiscard]] std::string usage();

}  // namespace godwit::bench
