// `godwit pub` and `godwit sub` are an MQTT client for the command line, with the flags of
// mosquitto_pub and mosquitto_sub. This file has the parsed commands and their entry points.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "broker/cli/common/subcommand.h"
#include "broker/cli/pub_sub/output/format.h"
#include "broker/client/settings.h"

namespace godwit::cli {

// ClientTransport says where and how the client connects.
struct ClientTransport {
  std::string host = "localhost";
  std::uint16_t port = 1883;
  bool tls = false;
  bool websocket = false;
  std::string path = "/mqtt";  // The path of the WebSocket request.
  std::string ca_file;         // CA certificates in PEM; empty means those of the system.
  std::string ca_folder;       // More CA certificates, named by `openssl rehash`.
  std::string cert_file;       // The client's certificate in PEM; empty means none.
  std::string key_file;
  bool insecure = false;                            // Accepts any server certificate.
  std::string from;                                 // The local address; empty means any.
  std::optional<std::string> application_protocol;  // The ALPN name; none means the default.
};

struct PubSubConnection {
  ClientTransport transport;
  client::ClientSettings settings;  // These settings have passed client::check.
  bool debug = false;               // Prints a line for each packet.
  bool quiet = false;               // Prints no error while it runs.
};

// These types say where the payloads come from.
struct TextPayload {
  std::string text;
};
struct FilePayload {
  std::string path;
};
struct StandardInputPayload {};  // All of standard input is one message.
struct StandardInputLines {};    // Each line is one message.
struct NoPayload {};             // An empty payload, which removes a retained message.
using PayloadSource =
    std::variant<TextPayload, FilePayload, StandardInputPayload, StandardInputLines, NoPayload>;

struct PubCommand {
  PubSubConnection connection;
  std::string topic;  // A valid topic name.
  PayloadSource payload;
  std::vector<client::UserProperty> user_properties = {};
  Bytes properties = {};  // The other PUBLISH properties, encoded, without the expiry.
  std::optional<std::uint32_t> message_expiry_seconds = {};
  mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
  bool retain = false;
  std::uint32_t repeat = 1;  // Number of times that a single message is sent.
  std::chrono::milliseconds repeat_delay{0};
};

enum class RetainedChoice : std::uint8_t { kAll, kOnlyRetained, kNoRetained };

struct SubCommand {
  PubSubConnection connection;
  std::vector<std::string> topics;       // Valid filters, sent in one SUBSCRIBE.
  std::vector<std::string> unsubscribe;  // Valid filters, unsubscribed before the SUBSCRIBE.
  mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
  RetainedChoice retained = RetainedChoice::kAll;
  MessageFormat format;
  std::optional<std::uint64_t> count;           // Ends after this many messages.
  std::optional<std::chrono::seconds> timeout;  // Ends after this time, with kExitTimeout.
  bool exit_after_subscribe = false;
  std::vector<std::string> filter_out = {};  // Valid filters of topics that are not printed.
  double printed_percent = 100;              // The probability that a message is printed.
  bool remove_retained = false;
  bool retain_as_published = false;
  std::uint32_t subscription_identifier = 0;  // 0 means none.
  bool reads_history = false;                 // The `topics` then begin with $history/NAME/START.
};

// This exit code means that `sub --timeout` has expired. mosquitto_sub uses the same code.
inline constexpr int kExitTimeout = 27;

// These run the subcommands. They return kExitOk, kExitFailure, kExitUsage or kExitTimeout.
[[nodiscard]] int run_command(const PubCommand& command);
[[nodiscard]] int run_command(const SubCommand& command);

[[nodiscard]] std::unique_ptr<Subcommand> add_pub(CLI::App& root);
[[nodiscard]] std::unique_ptr<Subcommand> add_sub(CLI::App& root);
// Looks in a command line that failed to parse for a flag of mosquitto_pub or mosquitto_sub that
// Godwit lacks. Returns a command that explains the flag, if there is one.
[[nodiscard]] std::optional<Command> refuse_mosquitto_flag(std::span<const char* const> words);

}  // namespace godwit::cli
