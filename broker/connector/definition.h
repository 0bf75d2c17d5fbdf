// A Definition says what a connector carries, and where. It comes from `[[connector]]` or from the
// API. It names secrets and never holds them. The fields are the options of the same names.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/mqtt/text/connector_names.h"
#include "broker/mqtt/text/part.h"

namespace godwit::connector {

enum class Kind : std::uint8_t {
  kMqtt,
  kWebhook,
  kPostgresql,
  kKafka,
  kRabbitmq,
  kLocal,
  kHistory
};
enum class WhenFull : std::uint8_t { kRefuse, kDropOldest };
enum class Body : std::uint8_t { kEnvelope, kPayload, kLines };
enum class Signature : std::uint8_t { kGodwit, kStandard };
enum class StartAt : std::uint8_t { kAuto, kOldest, kEnd };

[[nodiscard]] constexpr std::string_view name_of(Kind kind) {
  constexpr std::string_view kNames[] = {"mqtt",     "webhook", "postgresql", "kafka",
                                         "rabbitmq", "local",   "history"};
  return kNames[static_cast<std::size_t>(kind)];
}

struct Definition {  // NOLINT(*.performance.Padding): the fields are grouped by the kind.
  std::string name;  // It has 1 to 48 of the characters a-z A-Z 0-9 _ -.
  Kind kind = Kind::kMqtt;
  std::string url = {};  // Kafka has `servers` instead.
  // The connector subscribes to `local_prefix` followed by each of these filters.
  std::vector<std::string> out = {};
  // These are filters below `remote_prefix`, topics of Kafka, or queues of RabbitMQ.
  std::vector<std::string> in = {};
  // A topic loses one prefix and gains the other when it crosses.
  std::string local_prefix = {};
  std::string remote_prefix = {};
  std::string select = {};
  std::size_t select_bytes_max = std::size_t{64} << 10U;

  std::uint8_t parts = 1;
  std::uint32_t queue_messages_max = 10'000'000;
  std::size_t queue_bytes_max = std::size_t{4} << 30U;
  WhenFull when_full = WhenFull::kRefuse;
  bool queue_qos0 = false;
  std::uint16_t tries_max = 0;                // 0 means that a refused message is tried for ever.
  std::uint16_t in_flight_max = 2'000;        // This limit is for each direction.
  std::uint32_t messages_per_second_max = 0;  // It limits `out`; 0 means no limit.
  std::uint16_t batch_messages_max = 0;       // 0 means 1 for a webhook, and 500 for PostgreSQL.
  std::uint32_t timeout_seconds = 30;         // A target may owe an answer for this long.
  std::uint32_t pause_seconds_max = 30;       // The pauses between attempts grow up to this.

  std::string user = {};
  std::string password_file = {};
  std::string ca_file = {};  // Empty: the authorities of the system.
  std::string certificate_file = {};
  std::string key_file = {};

  // MQTT
  std::string client_id = {};     // Empty: made of the names of cluster and connector.
  std::string protocol = "auto";  // Or "5.0" or "3.1.1".
  std::string alpn = {};
  std::uint16_t keep_alive_seconds = 60;
  std::uint32_t session_expiry_seconds = UINT32_MAX;  // This is asked of the remote broker.
  bool retain = true;                                 // If false, messages go out without RETAIN.
  std::size_t packet_bytes_max = 0;                   // 0 leaves the limit to the remote broker.
  std::vector<std::string> topics = {};               // Each is a Route (routes.h).
  bool clean_session = false;
  bool copy_retained = false;
  bool try_private = false;
  bool check_host_name = true;

  // Webhook
  std::string secret_file = {};  // It holds the key of the signature.
  std::string token_file = {};   // It holds a bearer token.
  Body body = Body::kEnvelope;
  std::string content_type = {};  // Empty: that of the body.
  std::vector<std::string> headers = {};
  std::string headers_file = {};
  Signature signature = Signature::kGodwit;
  std::uint32_t retry_after_seconds_max = 0;

  // PostgreSQL
  std::string statement = {};
  std::vector<std::string> parameters = {};  // Each is a field (field.h).

  // Kafka
  std::string servers = {};  // HOST:PORT, separated by commas.
  std::string topic = {};
  std::string key = "topic";  // This is a field.
  std::string group = {};     // Empty: made of the names of connector and cluster.
  bool tls = false;
  std::string sasl_mechanism = "PLAIN";  // Or "SCRAM-SHA-256" or "SCRAM-SHA-512".

  StartAt start_at = StartAt::kAuto;  // This is for the streams of RabbitMQ too.

  // RabbitMQ
  std::string exchange = "amq.topic";

  // History
  std::uint32_t keep_seconds = 604'800;

  // These two are no options. session/parts.h sets them for the thread of one part.
  mqtt::Part part = {};
  std::string part_suffix = {};

  [[nodiscard]] std::string session_id() const {
    return std::string(mqtt::kConnectorPrefix) + name + part_suffix;
  }
  friend bool operator==(const Definition&, const Definition&) = default;
};

}  // namespace godwit::connector
