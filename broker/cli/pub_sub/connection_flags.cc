#include "broker/cli/pub_sub/connection_flags.h"

#include <fmt/format.h>
#include <unistd.h>

#include <limits>
#include <utility>

#include "base/os/text_decode.h"
#include "base/os/user_file.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/access/passwords/password_limits.h"
#include "broker/access/secret_bytes.h"
#include "broker/cli/common/flags.h"
#include "broker/cli/pub_sub/url.h"
#include "broker/client/send_window.h"

namespace godwit::cli {
namespace {

constexpr std::uint32_t kNeverExpires = std::numeric_limits<std::uint32_t>::max();
// A password file holds at most the longest password and a line end.
constexpr std::size_t kPasswordFileMax = access::kPasswordBytesMax + 2;

std::unexpected<Error> misuse(std::string text) { return fail(Error{std::move(text)}); }

// Returns the first line of the file.
Result<std::string> read_password(const std::string& path) {
  auto text = os::read_file(path, kPasswordFileMax);
  if (!text) {
    return text;
  }
  return std::string(as_text(access::SecretBytes(os::first_line_of_secret(*text)).view()));
}

}  // namespace

void ConnectionFlags::add_to(CLI::App& command) {
  // -h is the host, as in mosquitto_pub.
  command.set_help_flag("--help", "Print this help message and exit");
  command.add_option("-h,--host", host_, "The broker's name or address [localhost]")
      ->type_name("HOST");
  command
      .add_option("-p,--port", port_,
                  "The broker's port [1883; with TLS 8883; WebSocket 8083, with TLS 8084]")
      ->type_name("N")
      ->check(CLI::Range(1, 65'535));
  command
      .add_option("-L,--url", url_,
                  "All of it at once: mqtt[s]://user:password@host:port/topic, or "
                  "ws[s]://user:password@host:port/path")
      ->type_name("URL");
  add_identity(command);
  add_will(command);
  add_transport(command);
  add_tls(command);
  command
      .add_option("-M,--max-inflight", in_flight_max_,
                  "Messages at QoS 1 and 2 that are sent ahead of their acknowledgements; 0: as "
                  "many as the broker allows [256]")
      ->type_name("N");
  command.add_flag("-d,--debug", debug_, "Print a line for each packet");
  command.add_flag("--quiet", quiet_, "Print no errors while running; the exit code tells");
}

void ConnectionFlags::add_identity(CLI::App& command) {
  command.add_option("-i,--id", id_, "The client id; without it the broker makes one up")
      ->type_name("ID");
  command.add_option("-I,--id-prefix", id_prefix_, "The client id is this and the process id")
      ->type_name("TEXT");
  command.add_option("-u,--username", user_name_, "The user name")->type_name("NAME");
  CLI::Option* password =
      command
          .add_option("-P,--password,--pw", password_,
                      "The password. Every user of this machine can see it in the list of "
                      "processes: better --password-file")
          ->type_name("TEXT");
  command.add_option("--password-file", password_file_, "A file whose first line is the password")
      ->type_name("FILE")
      ->excludes(password);
  command
      .add_option("-V,--protocol,--protocol-version", protocol_,
                  "The version of MQTT: 5, 3.1.1 or 3.1")
      ->type_name("N")
      ->check(
          CLI::IsMember({"5", "5.0", "mqttv5", "3.1.1", "311", "mqttv311", "3.1", "31", "mqttv31"}))
      ->default_str("5");
  command
      .add_option("-k,--keep-alive,--keepalive", keep_alive_seconds_,
                  "Seconds of silence after which broker and client look after each other; 0: "
                  "never")
      ->type_name("N")
      ->capture_default_str();
  command.add_flag("-c,--keep-session,--disable-clean-session", keep_session_,
                   "Take up the session of this client id, and leave it behind; needs --id");
  command
      .add_option("-x,--session-expiry", session_expiry_seconds_,
                  "Seconds that the broker keeps the session afterwards [0; with --keep-session "
                  "for ever]; -1 is for ever; MQTT 5")
      ->transform([](const std::string& text) {
        return text == "-1" || text == "∞" ? std::to_string(kNeverExpires) : text;
      })
      ->type_name("N");
}

void ConnectionFlags::add_will(CLI::App& command) {
  CLI::Option* topic =
      command
          .add_option("--will-topic", will_topic_,
                      "Where the broker publishes the will if this program is cut off")
          ->type_name("TOPIC");
  command.add_option("--will-payload", will_payload_, "The will's payload")
      ->type_name("TEXT")
      ->needs(topic);
  command.add_option("--will-qos", will_qos_, "The will's QoS [0]")
      ->type_name("N")
      ->check(CLI::Range(0, 2))
      ->needs(topic);
  command.add_flag("--will-retain", will_retain_, "The will is retained")->needs(topic);
}

void ConnectionFlags::add_tls(CLI::App& command) {
  command.add_flag("--tls,--tls-use-os-certs", transport_.tls, "Connect over TLS");
  command
      .add_option("--ca-file,--cafile", transport_.ca_file,
                  "The certificates to trust, PEM [the system's]; means --tls")
      ->type_name("FILE");
  command
      .add_option("--capath", transport_.ca_folder,
                  "A folder of certificates to trust, prepared by `openssl rehash`; means --tls")
      ->type_name("FOLDER");
  CLI::Option* cert = command
                          .add_option("--cert-file,--cert", transport_.cert_file,
                                      "This client's own certificate, PEM; means --tls")
                          ->type_name("FILE");
  CLI::Option* key =
      command
          .add_option("--key-file,--key", transport_.key_file, "The key of the certificate, PEM")
          ->type_name("FILE")
          ->needs(cert);
  cert->needs(key);
  command.add_flag("--insecure", transport_.insecure,
                   "Trust any certificate: for tests only, anybody may listen");
  command.add_option("--tls-alpn", transport_.application_protocol, "The protocol to name in ALPN")
      ->type_name("TEXT");
  command.add_option("--tls-version", tls_version_, "The oldest version of TLS; only tlsv1.2")
      ->type_name("TEXT");
}

void ConnectionFlags::add_transport(CLI::App& command) {
  command.add_option("-A,--bind-address", transport_.from, "The local address to connect from")
      ->type_name("HOST");
  command.add_flag("--nodelay")
      ->description("Changes nothing: small packets are always sent at once");
  command.add_flag("--ws", transport_.websocket, "Connect over WebSocket");
  command.add_flag("--wss", websocket_tls_, "Connect over WebSocket and TLS");
  command.add_option("--ws-path", path_, "The path of the WebSocket [/mqtt]")->type_name("PATH");
}

Result<ClientTransport> ConnectionFlags::transport() const {
  ClientTransport transport = transport_;
  std::optional<std::uint16_t> port = port_;
  std::optional<std::string> path = path_;
  transport.tls = transport.tls || websocket_tls_ || !transport.ca_file.empty() ||
                  !transport.cert_file.empty() || !transport.ca_folder.empty();
  if (tls_version_.value_or("tlsv1.2") != "tlsv1.2") {
    return misuse("--tls-version takes only tlsv1.2; TLS 1.3 is used wherever the broker has it");
  }
  if (transport.application_protocol.value_or("").size() > 255) {
    return misuse("--tls-alpn takes at most 255 bytes");
  }
  transport.websocket = transport.websocket || websocket_tls_;
  if (url_) {
    if (host_ || port_) {
      return misuse("--url says host and port; leave out --host and --port");
    }
    auto url = parse_client_url(*url_);
    if (!url) {
      return fail(std::move(url.error()));
    }
    transport.tls = transport.tls || url->tls;
    transport.websocket = transport.websocket || url->websocket;
    transport.host = url->host;
    port = url->port;
    if (!url->path.empty()) {
      path = url->path;
    }
  } else if (host_) {
    transport.host = *host_;
  }
  // A URL defaults to the web's standard ports; flags default to the ports of our own listeners.
  const std::uint16_t usual = transport.websocket && !url_
                                  ? (transport.tls ? 8084 : 8083)
                                  : default_port(transport.tls, transport.websocket);
  transport.port = port.value_or(usual);
  if (path) {
    transport.path = path->starts_with('/') ? *path : '/' + *path;
  }
  return transport;
}

Result<std::string> ConnectionFlags::client_id(mqtt::ProtocolVersion version) const {
  if (id_prefix_ && !id_.empty()) {
    return misuse("give --id or --id-prefix, not both");
  }
  if (id_prefix_) {
    return *id_prefix_ + std::to_string(::getpid());
  }
  // In MQTT 3.1 the broker assigns no id, and may refuse ids longer than 23 characters.
  if (id_.empty() && version == mqtt::ProtocolVersion::k3_1) {
    return fmt::format("godwit-{:016x}", crypto::KernelRandom().next_u64());
  }
  return id_;
}

Result<void> ConnectionFlags::read_identity(client::ClientSettings& settings) const {
  settings.version =
      protocol_.starts_with('5') || protocol_ == "mqttv5" ? mqtt::ProtocolVersion::k5_0
      : protocol_.ends_with("31") || protocol_ == "3.1"   ? mqtt::ProtocolVersion::k3_1
                                                          : mqtt::ProtocolVersion::k3_1_1;
  auto id = client_id(settings.version);
  if (!id) {
    return fail(std::move(id.error()));
  }
  settings.client_id = std::move(*id);
  settings.keep_alive_seconds = keep_alive_seconds_;
  settings.user_name = user_name_;
  settings.password = password_;
  if (url_) {
    auto url = parse_client_url(*url_);
    if (!url) {
      return fail(std::move(url.error()));
    }
    settings.user_name = user_name_ ? user_name_ : url->user_name;
    settings.password = password_ ? password_ : url->password;
  }
  if (password_file_) {
    auto password = read_password(*password_file_);
    if (!password) {
      return fail(std::move(password.error()));
    }
    settings.password = std::move(*password);
  }
  return {};
}

Result<void> ConnectionFlags::read_session(client::ClientSettings& settings) const {
  const bool is_v5 = mqtt::is_v5(settings.version);
  if (keep_session_ && id_.empty()) {
    return misuse("--keep-session needs --id: a session is found by its client id");
  }
  if (in_flight_max_) {
    constexpr auto kMost = static_cast<std::uint16_t>(client::kInFlightCeiling);
    settings.limits.in_flight_max = *in_flight_max_ == 0 ? kMost : std::min(*in_flight_max_, kMost);
  }
  settings.clean_start = !keep_session_;
  // The client accepts a session that an earlier run of this program has created.
  settings.adopts_session = keep_session_;
  settings.session_expiry_seconds =
      session_expiry_seconds_.value_or(keep_session_ && is_v5 ? kNeverExpires : 0);
  return {};
}

Result<void> ConnectionFlags::read_will(client::ClientSettings& settings) const {
  if (will_topic_) {
    settings.will = client::WillSettings{.topic = *will_topic_,
                                         .payload = will_payload_.value_or(""),
                                         .qos = static_cast<mqtt::Qos>(will_qos_.value_or(0)),
                                         .retain = will_retain_};
  }
  return {};
}

Result<PubSubConnection> ConnectionFlags::connection() const {
  auto transport = this->transport();
  if (!transport) {
    return fail(std::move(transport.error()));
  }
  PubSubConnection connection{std::move(*transport), {}, debug_, quiet_};
  client::ClientSettings& settings = connection.settings;
  for (const auto read : {&ConnectionFlags::read_identity, &ConnectionFlags::read_session,
                          &ConnectionFlags::read_will}) {
    if (auto done = (this->*read)(settings); !done) {
      return fail(std::move(done.error()));
    }
  }
  if (auto checked = client::check(settings); !checked) {
    return fail(std::move(checked.error()));
  }
  return connection;
}

Result<std::string> ConnectionFlags::url_topic() const {
  if (!url_) {
    return std::string();
  }
  auto url = parse_client_url(*url_);
  if (!url) {
    return fail(std::move(url.error()));
  }
  return std::move(url->topic);
}

}  // namespace godwit::cli
