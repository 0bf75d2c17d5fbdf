#include "broker/cli/import/options.h"

#include <algorithm>
#include <array>

namespace godwit::cli {
namespace {

using Scope = MosquittoOption::Scope;
using Type = MosquittoOption::Type;

constexpr std::string_view kWhyCiphers = "the ciphers of Godwit cannot be chosen";
constexpr std::string_view kWhyPlugins = "Godwit has no plugins";
constexpr std::string_view kWhyIdPrefix =
    "the client ids that Godwit makes up have no prefix to choose";
constexpr std::string_view kWhyLog = "Godwit logs to standard error, in one format";
constexpr std::string_view kWhyStore =
    "the store of Godwit writes each change at once, in files of its own";

constexpr MosquittoOption kMosquittoOptions[] = {
    // These options are translated.
    {"include_dir", Scope::kGlobal, Type::kText},
    {"log_type", Scope::kGlobal, Type::kText},
    {"persistence_location", Scope::kGlobal, Type::kText},
    {"persistent_client_expiration", Scope::kGlobal, Type::kText},
    {"check_retain_source", Scope::kGlobal, Type::kBoolean},
    {"per_listener_settings", Scope::kGlobal, Type::kBoolean},
    {"persistence", Scope::kGlobal, Type::kBoolean},
    {"retained_persistence", Scope::kGlobal, Type::kBoolean},
    {"retain_available", Scope::kGlobal, Type::kBoolean},
    {"global_max_connections", Scope::kGlobal, Type::kNumber},
    {"max_inflight_messages", Scope::kGlobal, Type::kNumber},
    {"max_keepalive", Scope::kGlobal, Type::kNumber},
    {"max_packet_size", Scope::kGlobal, Type::kNumber},
    {"max_queued_bytes", Scope::kGlobal, Type::kNumber},
    {"max_queued_messages", Scope::kGlobal, Type::kNumber},
    {"memory_limit", Scope::kGlobal, Type::kNumber},
    {"message_size_limit", Scope::kGlobal, Type::kNumber},
    {"sys_interval", Scope::kGlobal, Type::kNumber},
    {"listener", Scope::kListener, Type::kText},
    {"bind_address", Scope::kListener, Type::kText},
    {"bind_interface", Scope::kListener, Type::kText},
    {"protocol", Scope::kListener, Type::kText},
    {"socket_domain", Scope::kListener, Type::kText},
    {"mount_point", Scope::kListener, Type::kText},
    {"cafile", Scope::kListener, Type::kText},
    {"capath", Scope::kListener, Type::kText},
    {"certfile", Scope::kListener, Type::kText},
    {"keyfile", Scope::kListener, Type::kText},
    {"crlfile", Scope::kListener, Type::kText},
    {"tls_version", Scope::kListener, Type::kText},
    {"psk_hint", Scope::kListener, Type::kText},
    {"tls_engine", Scope::kListener, Type::kText},
    {"tls_keyform", Scope::kListener, Type::kText},
    {"websockets_origin", Scope::kListener, Type::kText},
    {"plugin_use", Scope::kListener, Type::kText},
    {"enable_proxy_protocol", Scope::kListener, Type::kNumber},
    {"port", Scope::kListener, Type::kNumber},
    {"max_connections", Scope::kListener, Type::kNumber},
    {"max_qos", Scope::kListener, Type::kNumber},
    {"maximum_qos", Scope::kListener, Type::kNumber},
    {"max_topic_alias", Scope::kListener, Type::kNumber},
    {"listener_allow_anonymous", Scope::kListener, Type::kBoolean},
    {"proxy_protocol_v2_require_tls", Scope::kListener, Type::kBoolean},
    {"require_certificate", Scope::kListener, Type::kBoolean},
    {"use_identity_as_username", Scope::kListener, Type::kBoolean},
    {"use_subject_as_username", Scope::kListener, Type::kBoolean},
    {"use_username_as_clientid", Scope::kListener, Type::kBoolean},
    {"acl_file", Scope::kSecurity, Type::kText},
    {"password_file", Scope::kSecurity, Type::kText},
    {"plugin", Scope::kSecurity, Type::kText},
    {"auth_plugin", Scope::kSecurity, Type::kText},
    {"global_plugin", Scope::kGlobal, Type::kText},
    {"plugin_load", Scope::kGlobal, Type::kText},
    {"allow_anonymous", Scope::kSecurity, Type::kBoolean},
    // Godwit lacks these options and therefore allows more.
    {"clientid_prefixes", Scope::kGlobal, Type::kText, NoteKind::kAllowsMore,
     "Godwit lets in clients with any client id"},
    {"allow_zero_length_clientid", Scope::kSecurity, Type::kBoolean, NoteKind::kAllowsMore,
     "Godwit lets in clients without a client id", "true"},
    {"accept_protocol_versions", Scope::kListener, Type::kText, NoteKind::kAllowsMore,
     "every listener of Godwit speaks MQTT 3.1, 3.1.1 and 5.0"},
    {"global_max_clients", Scope::kGlobal, Type::kNumber, NoteKind::kAllowsMore,
     "Godwit has no bound on the number of sessions", "-1"},
    {"ciphers", Scope::kListener, Type::kText, NoteKind::kAllowsMore, kWhyCiphers},
    {"ciphers_tls1.3", Scope::kListener, Type::kText, NoteKind::kAllowsMore, kWhyCiphers},
    // Godwit has nothing like these options.
    {"plugin_opt_*", Scope::kSecurity, Type::kText, NoteKind::kLeftOut, kWhyPlugins},
    {"auth_opt_*", Scope::kSecurity, Type::kText, NoteKind::kLeftOut, kWhyPlugins},
    {"auth_plugin_deny_special_chars", Scope::kSecurity, Type::kText, NoteKind::kLeftOut,
     kWhyPlugins},
    {"psk_file", Scope::kSecurity, Type::kText, NoteKind::kLeftOut,
     "no listener that is carried over uses it"},
    {"auto_id_prefix", Scope::kSecurity, Type::kText, NoteKind::kLeftOut, kWhyIdPrefix},
    {"listener_auto_id_prefix", Scope::kListener, Type::kText, NoteKind::kLeftOut, kWhyIdPrefix},
    {"disable_client_cert_date_checks", Scope::kListener, Type::kBoolean, NoteKind::kLeftOut,
     "Godwit refuses an expired certificate", "false"},
    {"enable_control_api", Scope::kGlobal, Type::kBoolean, NoteKind::kLeftOut,
     "Godwit is administered by `godwit ctl` and over HTTP", "false"},
    {"http_dir", Scope::kListener, Type::kText, NoteKind::kLeftOut,
     "Godwit serves no files over HTTP"},
    {"tls_engine_kpass_sha1", Scope::kListener, Type::kText, NoteKind::kLeftOut,
     "Godwit reads keys from PEM files only"},
    {"max_inflight_bytes", Scope::kGlobal, Type::kNumber, NoteKind::kLeftOut,
     "Godwit bounds the messages in flight by their number", "0"},
    {"queue_qos0_messages", Scope::kGlobal, Type::kBoolean},
    {"upgrade_outgoing_qos", Scope::kGlobal, Type::kBoolean, NoteKind::kLeftOut,
     "Godwit never raises the QoS of a message", "false"},
    {"allow_duplicate_messages", Scope::kGlobal, Type::kBoolean, NoteKind::kLeftOut,
     "Godwit sends one copy when subscriptions overlap", "false"},
    {"log_dest", Scope::kGlobal, Type::kText, NoteKind::kLeftOut, kWhyLog},
    {"log_facility", Scope::kGlobal, Type::kText, NoteKind::kLeftOut, kWhyLog},
    {"log_timestamp", Scope::kGlobal, Type::kText, NoteKind::kLeftOut, kWhyLog},
    {"log_timestamp_format", Scope::kGlobal, Type::kText, NoteKind::kLeftOut, kWhyLog},
    {"connection_messages", Scope::kGlobal, Type::kText, NoteKind::kLeftOut, kWhyLog},
    {"websockets_log_level", Scope::kGlobal, Type::kText, NoteKind::kLeftOut, kWhyLog},
    {"user", Scope::kGlobal, Type::kText, NoteKind::kLeftOut,
     "Godwit runs as the user who starts it; the Debian package has a user of its own"},
    {"pid_file", Scope::kGlobal, Type::kText, NoteKind::kLeftOut,
     "Godwit stays in the foreground and writes no pid file"},
    {"websockets_headers_size", Scope::kGlobal, Type::kText, NoteKind::kLeftOut,
     "the size of the WebSocket handshake has a fixed bound"},
    // Godwit needs none of these options.
    {"autosave_interval", Scope::kGlobal, Type::kText, NoteKind::kNotNeeded, kWhyStore},
    {"autosave_on_changes", Scope::kGlobal, Type::kText, NoteKind::kNotNeeded, kWhyStore},
    {"persistence_file", Scope::kGlobal, Type::kText, NoteKind::kNotNeeded, kWhyStore},
    {"set_tcp_nodelay", Scope::kGlobal, Type::kText, NoteKind::kNotNeeded,
     "Godwit always sends small packets at once"},
    {"dhparamfile", Scope::kListener, Type::kText, NoteKind::kNotNeeded,
     "the key exchange needs no file of parameters"},
    {"retry_interval", Scope::kGlobal, Type::kText, NoteKind::kNotNeeded,
     "Mosquitto 2 ignores it too"},
    {"store_clean_interval", Scope::kGlobal, Type::kText, NoteKind::kNotNeeded,
     "Mosquitto 2 ignores it too"},
};

constexpr MosquittoOption kBridgeOption{"bridge_*", Scope::kBridge, Type::kText, NoteKind::kLeftOut,
                                        "it stands before the first `connection`"};
// These bridge options do not begin with `bridge_`.
constexpr auto kBridgeNames = std::to_array<std::string_view>({
    "address",
    "addresses",
    "cleansession",
    "clientid",
    "connection",
    "idle_timeout",
    "keepalive_interval",
    "local_cleansession",
    "local_clientid",
    "local_password",
    "local_username",
    "notification_topic",
    "notifications",
    "notifications_local_only",
    "password",
    "remote_clientid",
    "remote_password",
    "remote_username",
    "restart_timeout",
    "round_robin",
    "start_type",
    "threshold",
    "topic",
    "try_private",
    "username",
});

bool fits_option_name(std::string_view known, std::string_view name) {
  return known.ends_with('*') ? name.starts_with(known.substr(0, known.size() - 1)) : name == known;
}

}  // namespace

const MosquittoOption* find_mosquitto_option(std::string_view name) {
  for (const MosquittoOption& option : kMosquittoOptions) {
    if (fits_option_name(option.name, name)) {
      return &option;
    }
  }
  const bool is_of_bridge = fits_option_name(kBridgeOption.name, name) ||
                            std::ranges::find(kBridgeNames, name) != kBridgeNames.end();
  return is_of_bridge ? &kBridgeOption : nullptr;
}

}  // namespace godwit::cli
