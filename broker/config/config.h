// The configuration of a broker consists of plain values with defaults. Their names include units.
// The table in config/options/table.h holds the options that set them, with bounds and help.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/os/cgroup.h"
#include "base/telemetry/log.h"
#include "base/time.h"
#include "broker/connector/definition.h"
#include "broker/front/common/beat_settings.h"
#include "broker/front/common/queue_rules.h"
#include "broker/front/common/rates/rate_plan.h"
#include "broker/front/common/settings.h"
#include "broker/login/definition.h"
#include "broker/net/accept/placement.h"
#include "broker/net/layers/tls/tls_settings.h"
#include "broker/routing/retained/retained_store.h"
#include "broker/session/limits.h"
#include "broker/tenancy/definition.h"

namespace godwit::config {

// The enumerators are in the order of the choices in config/options/field.h.
using net::CertificateIdentity;
using net::ClientCertificates;
using net::PlacementRule;
using net::TlsVersion;

// Decides when a QoS 1 message is acknowledged (P-16). QoS 2 and retained messages always wait for
// the disk.
enum class Durability : std::uint8_t {
  kQuorumFsync,  // The message is on the disks of a quorum, or on the disk of a single node.
  kMemory,       // The write is pending, so a crash may lose the latest messages.
};

// A certificate and its key, as PEM files.
struct TlsCertificateConfig {
  std::string certificate_file;  // The server's certificate first, then the chain.
  std::string key_file;
  std::string key_password;  // Secret. Empty: the key is not encrypted.
};

// These say what the user name and the client id of a CONNECT must be on a listener with TLS.
enum class TlsUserName : std::uint8_t { kChecked, kIgnored };
enum class TlsClientId : std::uint8_t { kAny, kUser };

// The TLS settings of a listener with TLS or DTLS.
struct TlsListenerConfig {
  TlsCertificateConfig certificate;
  TlsVersion minimum_version = TlsVersion::k1_2;
  ClientCertificates client_certificates = ClientCertificates::kOff;
  std::string client_ca_file;
  std::string crl_file;  // Empty: no certificate is revoked.
  CertificateIdentity identity = CertificateIdentity::kNone;
  std::string psk_file = {};  // Empty: no client has a pre-shared key.
  TlsUserName user_name = TlsUserName::kChecked;
  TlsClientId client_id = TlsClientId::kAny;
};

// The WebSocket settings of `listener.ws` and `listener.wss`.
struct WebSocketConfig {
  std::string path = "/mqtt";
  std::string origins;  // Separated by blanks. Empty allows any origin.
};

// Configures one listener of any kind; config/listener_kind.h says which parts apply. The default
// address is loopback, so that MQTT without TLS on a network is always an explicit choice.
struct ListenerConfig {
  std::string bind = "localhost:1883";
  bool proxy_protocol = false;
  Durability durability = Durability::kQuorumFsync;
  TlsListenerConfig tls = {};
  WebSocketConfig websocket = {};
  std::string door_origins = {};  // Separated by blanks. Empty allows no foreign origin.
  bool verify_addresses = true;   // Plain CoAP asks for the Echo option.
  std::string name = {};          // Empty: the listener is named after its kind, such as "tls".
};

// The default plain listener exists only if no source of settings names a listener for MQTT.
struct ListenersConfig {
  std::vector<ListenerConfig> tcp{ListenerConfig{}};
  std::vector<ListenerConfig> tls = {};
  std::vector<ListenerConfig> ws = {};
  std::vector<ListenerConfig> wss = {};
  std::vector<ListenerConfig> http = {};
  std::vector<ListenerConfig> https = {};
  std::vector<ListenerConfig> coap = {};
  std::vector<ListenerConfig> coaps = {};
  std::vector<ListenerConfig> amqp = {};
  std::vector<ListenerConfig> amqps = {};
};

struct CoapConfig {
  std::uint32_t devices_max = 100'000;
  std::uint32_t dtls_peers_max = 10'000;
  std::uint32_t dtls_resumption_seconds = 0;  // 0 resumes no session.
  std::uint32_t ack_timeout_milliseconds = 2'000;
  std::uint32_t ping_seconds = 3'600;  // 0 sends no pings.
  std::uint32_t session_expiry_seconds = 604'800;
};

struct AmqpConfig {
  std::uint32_t connections_max = 1'000;
  std::uint32_t links_max = 256;  // This limit is per connection.
  std::uint32_t idle_timeout_seconds = 60;
  std::uint32_t session_expiry_seconds = 604'800;
  std::size_t memory_bytes_max = std::size_t{512} << 20U;  // This limit is the child's.
  std::string rejected_topic;        // Empty: a rejected message is counted and dropped.
  std::uint32_t queues_max = 1'000;  // This limit is per connection.
  bool senders_create_queues = true;
  bool release_refused = true;
};

// The settings that all TLS listeners share.
struct TlsConfig {
  std::uint32_t reload_check_seconds = 30;  // 0 disables the check for changed files.
  bool session_tickets = true;
  std::vector<TlsCertificateConfig> certificates = {};  // Additional certificates, chosen by SNI.
};

inline constexpr std::string_view kHttpOff = "off";

struct HttpConfig {
  std::string bind = "localhost:9883";  // Or kHttpOff.
  TlsCertificateConfig certificate;     // Without its files, there is no TLS.
  std::uint32_t connections_max = 100;
  std::string tokens_file;  // Empty: only the socket in the directory serves the administration.
  std::string backup_tokens_file = {};
};

struct TracingConfig {
  std::string endpoint;  // Empty: no span is made.
  std::string ca_file;   // Empty: no TLS.
  std::string service_name = "godwit";
  std::uint32_t untraced_one_in = 1'000;
  std::uint32_t spans_per_second_max = 1'000;
};

struct SignOnConfig {
  std::string authenticator = {};  // Empty: nobody signs on.
  std::string header = "Authorization";
  std::vector<std::string> viewers = {};
  std::vector<std::string> operators = {};
  std::vector<std::string> admins = {};
};

struct AccessConfig {
  bool allow_anonymous = false;
  std::string password_file;
  std::string rules_file;  // Empty: see docs/operations/access.md.
  std::uint16_t authentication_threads = 1;
  std::string first_user = {};  // This secret is NAME:PASSWORD, or empty.
  std::vector<login::Definition> authenticators = {};
  SignOnConfig sign_on = {};

  // The authenticator of the sign-on lets no client in.
  [[nodiscard]] bool serves_clients(const login::Definition& one) const {
    return one.name != sign_on.authenticator;
  }
  [[nodiscard]] bool has_authenticators_for_clients() const {
    return authenticators.size() > (sign_on.authenticator.empty() ? 0U : 1U);
  }
};

enum class LogFormat : std::uint8_t { kLogfmt, kJson };

struct LogConfig {
  LogLevel level = LogLevel::kInfo;
  LogFormat format = LogFormat::kLogfmt;
};

// The location and the size limits of the node's persistent data.
struct StorageConfig {
  bool enabled = true;  // If false, sessions and retained messages are only in memory.
  std::string directory = "/var/lib/godwit";
  std::uint64_t memory_bytes = std::uint64_t{64} << 20U;
  std::uint16_t shards = 64;  // Fixed when the store is created.
  std::uint64_t ballast_bytes = std::uint64_t{256} << 20U;
  // Operations that would grow the store are refused when less than this share of the disk is free.
  std::uint8_t space_reserve_percent = 10;
  std::uint64_t space_reserve_bytes_max = std::uint64_t{2} << 30U;
};

// An edge node serves clients, and has neither a disk nor replicas.
enum class NodeRole : std::uint8_t { kStorage, kEdge };

// The nodes that replicate the shards; see config/cluster_plan.h.
struct ClusterConfig {
  std::string members;  // Separated by blanks. Empty: this node runs alone.
  std::string self;
  std::string id;  // Secret.
  std::string bind = "localhost:7000";
  std::string ca_file;  // Empty: no certificates, so all nodes must be on this machine.
  std::string certificate_file;
  std::string key_file;
  std::size_t copy_bytes_per_second = std::size_t{8} << 20U;
  std::string zone;
  std::uint32_t replace_after_seconds = 60;
  std::uint32_t recopy_after_seconds = 600;
  bool may_found = true;
  std::uint32_t lease_milliseconds = 5000;
  std::string client_address;
  std::uint32_t rebalance_per_second = 50;
  bool rebalance_on_start = false;
  NodeRole role = NodeRole::kStorage;
  std::uint16_t peer_threads = 1;

  [[nodiscard]] bool is_edge() const { return role == NodeRole::kEdge; }
};

// These are the limits of the process. The limits of a session and of a packet are in `session`.
struct LimitsConfig {
  session::SessionLimits session;
  routing::RetainedLimits retained;
  std::size_t memory_budget_bytes = std::size_t{2} << 30U;
  std::uint32_t connections_max = 1'000'000;
  std::uint32_t waiting_logins_max = 1'000'000;
  std::uint32_t authentication_queue_max = 1'000;  // Deprecated: sets waiting_logins_max.
  Duration close_grace = std::chrono::seconds(5);
  Duration handshake_deadline = std::chrono::seconds(5);  // PROXY, TLS and WebSocket together.
  std::uint32_t handshakes_max = 4'096;                   // Unfinished handshakes per process.
  std::uint32_t history_readers_max = 256;
};

// Selects how a shared group picks the member for a message (routing::ShareStrategy), or disables
// shared subscriptions.
enum class SharedSubscriptions : std::uint8_t {
  kRoundRobin,
  kHashTopic,
  kHashClient,
  kLocalFirst,
  kOff
};

struct MqttConfig {
  SharedSubscriptions shared_subscriptions = SharedSubscriptions::kRoundRobin;
  bool queue_prefix = false;
  bool retained_messages = true;
  std::uint8_t maximum_qos = 2;
  std::string response_information;
  std::string server_reference;
  bool server_has_moved = false;
  bool client_events = false;
};

// The first two fields restrict the connectors that the API defines. If empty, they allow nothing.
struct ConnectorSettings {
  std::string files_folder = {};
  std::vector<std::string> hosts = {};
  std::uint32_t dead_messages_max = 1'000'000;
  std::size_t dead_bytes_max = std::size_t{1} << 30U;

  friend bool operator==(const ConnectorSettings&, const ConnectorSettings&) = default;
};

// A named set of settings and restrictions; see config/sources/profile.h.
enum class Profile : std::uint8_t { kDevelopment, kDefault, kHardened };

// Decides the numbers of threads that no source sets; see config/sources/threads.h.
enum class DefaultThreads : std::uint8_t { kFew, kAuto };

// Says for the log why each number of threads is what it is.
struct ThreadReasons {
  std::string io = "default";
  std::string shard = "default";
  std::string peer = "default";
};

struct Config {
  Profile profile = Profile::kDefault;  // Set by a flag or the environment, never by a file.
  os::CgroupLimits cgroup;              // These are found, not set; see config/sources/sizing.h.
  std::uint32_t processors = 0;         // The process may run on this many. 0: unknown.
  ThreadReasons thread_reasons = {};

  std::uint16_t io_threads = 1;
  std::uint16_t shard_threads = 1;  // With 1, the first I/O thread runs the shards.
  DefaultThreads default_threads = DefaultThreads::kFew;
  std::uint32_t auto_millicores_max = 0;  // 0 sets no bound.
  PlacementRule connection_placement = PlacementRule::kGather;
  std::uint32_t gather_connections_max = 256;
  front::BeatMode beat = front::BeatMode::kAuto;
  std::uint32_t beat_milliseconds = 10;
  std::uint32_t sys_interval_seconds = 10;  // 0: $SYS is not published.
  std::uint32_t drain_seconds = 10;
  std::string default_bind = ListenerConfig().bind;

  ListenersConfig listeners;
  TlsConfig tls;
  HttpConfig http;
  MqttConfig mqtt;
  CoapConfig coap;
  AmqpConfig amqp;
  AccessConfig access;
  LogConfig log;
  TracingConfig tracing;
  StorageConfig storage;
  ClusterConfig cluster;
  LimitsConfig limits;
  std::vector<front::QueueRule> queues;
  std::vector<front::RateRule> rates = {};
  front::FlappingRule flapping = {};
  std::vector<connector::Definition> connectors = {};
  std::vector<front::StampRule> stamps = {};
  std::vector<front::GroupRule> groups = {};
  front::DelayedLimits delayed = {};
  tenancy::Options tenant_options = {};
  std::vector<tenancy::Definition> tenants = {};
  ConnectorSettings connector_settings = {};

  [[nodiscard]] bool has_disk() const { return storage.enabled && !cluster.is_edge(); }
  // Every program of this machine may administer the node.
  [[nodiscard]] bool has_open_administration() const {
    return profile == Profile::kDevelopment && http.tokens_file.empty() &&
           access.sign_on.authenticator.empty();
  }
};

}  // namespace godwit::config
