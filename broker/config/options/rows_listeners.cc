// Listeners of different kinds share most of their options. Each shared option is a function here,
// and a row calls it with the name and the field for one kind.

#include <algorithm>
#include <array>

#include "broker/config/options/field.h"
#include "broker/config/options/rows.h"

namespace godwit::config {
namespace {

// The path must be valid as the target of a GET line: printable ASCII without blank, `?` and `#`.
std::string_view refuse_path(std::string_view path) {
  const bool plain = std::ranges::all_of(
      path, [](char c) { return c > ' ' && c < '\x7f' && c != '?' && c != '#'; });
  return path == "*" || (path.starts_with('/') && plain)
             ? ""
             : "must begin with `/` and be printable ASCII without blank, `?` and `#`, or be `*`";
}

// Accepts an origin as browsers send it: "https://app.example", "http://localhost:8000" or "null".
bool is_origin(std::string_view word) {
  const std::size_t scheme = word.find("://");
  const bool plain = std::ranges::all_of(word, [](char c) { return c > ' ' && c < '\x7f'; });
  if (word == "null") {
    return true;
  }
  return plain && scheme != std::string_view::npos && scheme > 0 && word.size() > scheme + 3 &&
         word.find_first_of("/?#*", scheme + 3) == std::string_view::npos;
}

std::string_view refuse_origins(std::string_view text) {
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(' '), text.size());
    if (end > 0 && !is_origin(text.substr(0, end))) {
      return "must be origins such as `https://app.example`, parted by blanks, without a path";
    }
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return "";
}

constexpr Option bind(std::string_view name, std::string_view help, OptionField field) {
  return {.name = name,
          .type = OptionType::kAddress,
          .flag = name == "listener.tcp.bind" ? "--bind" : "",
          .help = help,
          .field = field};
}

constexpr Option proxy_protocol(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kBoolean,
          .help =
              "Each connection must begin with a PROXY header, version 1 or 2, which says who "
              "the client is. Only behind a load balancer that writes it: whoever else reaches "
              "the listener could claim any address.",
          .field = field};
}

constexpr Option durability(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kChoice,
          .choices = "quorum-fsync memory",
          .help =
              "When a client that publishes at QoS 1 is answered: `quorum-fsync`, once the message "
              "is on disk, or `memory`, at once, so that a crash may take the last messages it was "
              "told are safe. QoS 2 and retained messages always wait for the disk.",
          .field = field};
}

constexpr Option certificate_file(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kPath,
          .reloadable = true,
          .help = "The server's certificate in PEM, followed by the chain that leads to its CA.",
          .field = field};
}

constexpr Option key_file(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kPath,
          .reloadable = true,
          .help = "The private key of the certificate, in PEM.",
          .field = field};
}

constexpr Option key_password(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kText,
          .reloadable = true,
          .secret = true,
          .help =
              "The password of the private key. Empty: it has none. The command line shows it "
              "to everybody on the machine.",
          .field = field};
}

constexpr Option minimum_version(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kChoice,
          .choices = "1.2 1.3",
          .help = "The oldest version of TLS that is spoken.",
          .field = field};
}

constexpr Option client_certificates(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kChoice,
          .choices = "off optional required",
          .help =
              "Whether clients are asked for a certificate of `client_ca_file`, and whether "
              "they may come without one. A wrong one is always refused.",
          .field = field};
}

constexpr Option client_ca_file(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kPath,
          .reloadable = true,
          .help = "The certificates in PEM of those who sign the certificates of clients.",
          .field = field};
}

constexpr Option crl_file(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kPath,
          .reloadable = true,
          .help = "Lists in PEM of revoked certificates of clients. Empty: none is revoked.",
          .field = field};
}

constexpr Option identity(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kChoice,
          .choices = "none common_name san_dns san_email san_uri",
          .help =
              "Which name of a client's certificate is its user name, without a password: the "
              "common name of the subject or the first alternative name of that kind. `none`: "
              "the certificate lets it in to log in.",
          .field = field};
}

constexpr Option tls_user_name(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kChoice,
          .choices = "checked ignored",
          .help =
              "What becomes of the user name of a client whom a certificate or a key names. "
              "`checked`: it must be absent or that name. `ignored`: it may be anything.",
          .field = field};
}

constexpr Option tls_client_id(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kChoice,
          .choices = "any user",
          .help = "`user`: the client id must be the user name that the client has proven.",
          .field = field};
}

constexpr Option psk_file(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kPath,
          .help =
              "Pre-shared keys, one `identity:key` a line, with the key in hexadecimal. The "
              "identity is the client's user name, without a password. With this file, the "
              "listener needs no certificate. Changes in the file need no restart.",
          .field = field};
}

constexpr Option path(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kText,
          .help =
              "The path of the address, `ws://host:port/mqtt`, that is served; others are "
              "answered with 404. `*`: every path.",
          .refuse = &refuse_path,
          .field = field};
}

constexpr Option origins(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kText,
          .help =
              "Origins of the web pages that may connect, parted by blanks, such as "
              "`https://app.example`. Empty: any, or in development mode those of this machine. "
              "Programs that name no origin are let in.",
          .refuse = &refuse_origins,
          .field = field};
}

constexpr Option door_origins(std::string_view name, OptionField field) {
  return {.name = name,
          .type = OptionType::kText,
          .help =
              "Origins of other web pages that may send requests, parted by blanks, such as "
              "`https://app.example`. Empty: none. Programs that name no origin are let in.",
          .refuse = &refuse_origins,
          .field = field};
}

constexpr std::array kListenerRows = {
    bind("listener.tcp.bind",
         "Where MQTT clients connect. `192.0.2.1:1883`, `[2001:db8::1]:1883`, `localhost:1883` "
         "(both loopback addresses) or `*:1883` (every address of the machine, IPv4 and IPv6). "
         "Port 0 takes a free one, which the log names.",
         OPTION_FIELD(config.listeners.tcp.at(instance).bind)),
    proxy_protocol("listener.tcp.proxy_protocol",
                   OPTION_FIELD(config.listeners.tcp.at(instance).proxy_protocol)),
    durability("listener.tcp.durability",
               OPTION_FIELD(config.listeners.tcp.at(instance).durability)),

    bind("listener.tls.bind",
         "Where MQTT clients connect with TLS, written as `listener.tcp.bind`.",
         OPTION_FIELD(config.listeners.tls.at(instance).bind)),
    proxy_protocol("listener.tls.proxy_protocol",
                   OPTION_FIELD(config.listeners.tls.at(instance).proxy_protocol)),
    durability("listener.tls.durability",
               OPTION_FIELD(config.listeners.tls.at(instance).durability)),
#define TLS(field) OPTION_FIELD(config.listeners.tls.at(instance).tls.field)
    certificate_file("listener.tls.certificate_file", TLS(certificate.certificate_file)),
    key_file("listener.tls.key_file", TLS(certificate.key_file)),
    key_password("listener.tls.key_password", TLS(certificate.key_password)),
    minimum_version("listener.tls.minimum_version", TLS(minimum_version)),
    client_certificates("listener.tls.client_certificates", TLS(client_certificates)),
    client_ca_file("listener.tls.client_ca_file", TLS(client_ca_file)),
    crl_file("listener.tls.crl_file", TLS(crl_file)),
    identity("listener.tls.identity", TLS(identity)),
    psk_file("listener.tls.psk_file", TLS(psk_file)),
    tls_user_name("listener.tls.user_name", TLS(user_name)),
    tls_client_id("listener.tls.client_id", TLS(client_id)),
#undef TLS

    bind("listener.ws.bind",
         "Where MQTT clients connect with WebSocket, written as `listener.tcp.bind`.",
         OPTION_FIELD(config.listeners.ws.at(instance).bind)),
    proxy_protocol("listener.ws.proxy_protocol",
                   OPTION_FIELD(config.listeners.ws.at(instance).proxy_protocol)),
    durability("listener.ws.durability", OPTION_FIELD(config.listeners.ws.at(instance).durability)),
    path("listener.ws.path", OPTION_FIELD(config.listeners.ws.at(instance).websocket.path)),
    origins("listener.ws.origins",
            OPTION_FIELD(config.listeners.ws.at(instance).websocket.origins)),

    bind("listener.wss.bind",
         "Where MQTT clients connect with WebSocket over TLS, written as `listener.tcp.bind`.",
         OPTION_FIELD(config.listeners.wss.at(instance).bind)),
    proxy_protocol("listener.wss.proxy_protocol",
                   OPTION_FIELD(config.listeners.wss.at(instance).proxy_protocol)),
    durability("listener.wss.durability",
               OPTION_FIELD(config.listeners.wss.at(instance).durability)),
    path("listener.wss.path", OPTION_FIELD(config.listeners.wss.at(instance).websocket.path)),
    origins("listener.wss.origins",
            OPTION_FIELD(config.listeners.wss.at(instance).websocket.origins)),
#define WSS(field) OPTION_FIELD(config.listeners.wss.at(instance).tls.field)
    certificate_file("listener.wss.certificate_file", WSS(certificate.certificate_file)),
    key_file("listener.wss.key_file", WSS(certificate.key_file)),
    key_password("listener.wss.key_password", WSS(certificate.key_password)),
    minimum_version("listener.wss.minimum_version", WSS(minimum_version)),
    client_certificates("listener.wss.client_certificates", WSS(client_certificates)),
    client_ca_file("listener.wss.client_ca_file", WSS(client_ca_file)),
    crl_file("listener.wss.crl_file", WSS(crl_file)),
    identity("listener.wss.identity", WSS(identity)),
    psk_file("listener.wss.psk_file", WSS(psk_file)),
    tls_user_name("listener.wss.user_name", WSS(user_name)),
    tls_client_id("listener.wss.client_id", WSS(client_id)),
#undef WSS

    bind("listener.http.bind", "Where HTTP clients connect, written as `listener.tcp.bind`.",
         OPTION_FIELD(config.listeners.http.at(instance).bind)),
    proxy_protocol("listener.http.proxy_protocol",
                   OPTION_FIELD(config.listeners.http.at(instance).proxy_protocol)),
    durability("listener.http.durability",
               OPTION_FIELD(config.listeners.http.at(instance).durability)),
    door_origins("listener.http.origins",
                 OPTION_FIELD(config.listeners.http.at(instance).door_origins)),

    bind("listener.https.bind", "Where HTTPS clients connect, written as `listener.tcp.bind`.",
         OPTION_FIELD(config.listeners.https.at(instance).bind)),
    proxy_protocol("listener.https.proxy_protocol",
                   OPTION_FIELD(config.listeners.https.at(instance).proxy_protocol)),
    durability("listener.https.durability",
               OPTION_FIELD(config.listeners.https.at(instance).durability)),
    door_origins("listener.https.origins",
                 OPTION_FIELD(config.listeners.https.at(instance).door_origins)),
#define HTTPS(field) OPTION_FIELD(config.listeners.https.at(instance).tls.field)
    certificate_file("listener.https.certificate_file", HTTPS(certificate.certificate_file)),
    key_file("listener.https.key_file", HTTPS(certificate.key_file)),
    key_password("listener.https.key_password", HTTPS(certificate.key_password)),
    minimum_version("listener.https.minimum_version", HTTPS(minimum_version)),
    client_certificates("listener.https.client_certificates", HTTPS(client_certificates)),
    client_ca_file("listener.https.client_ca_file", HTTPS(client_ca_file)),
    crl_file("listener.https.crl_file", HTTPS(crl_file)),
    identity("listener.https.identity", HTTPS(identity)),
    psk_file("listener.https.psk_file", HTTPS(psk_file)),
    tls_user_name("listener.https.user_name", HTTPS(user_name)),
#undef HTTPS

    bind("listener.coap.bind",
         "Where CoAP devices send their datagrams (UDP), written as `listener.tcp.bind`.",
         OPTION_FIELD(config.listeners.coap.at(instance).bind)),
    durability("listener.coap.durability",
               OPTION_FIELD(config.listeners.coap.at(instance).durability)),
    Option{
        .name = "listener.coap.verify_addresses",
        .type = OptionType::kBoolean,
        .help = "A device must prove its address with the Echo option (RFC 9175) before it may "
                "observe or gets more bytes than it sent. Without that, a forged request makes the "
                "node send data to a stranger.",
        .field = OPTION_FIELD(config.listeners.coap.at(instance).verify_addresses),
    },

    bind("listener.coaps.bind",
         "Where CoAP devices connect with DTLS (UDP), written as `listener.tcp.bind`.",
         OPTION_FIELD(config.listeners.coaps.at(instance).bind)),
    durability("listener.coaps.durability",
               OPTION_FIELD(config.listeners.coaps.at(instance).durability)),
#define COAPS(field) OPTION_FIELD(config.listeners.coaps.at(instance).tls.field)
    certificate_file("listener.coaps.certificate_file", COAPS(certificate.certificate_file)),
    key_file("listener.coaps.key_file", COAPS(certificate.key_file)),
    key_password("listener.coaps.key_password", COAPS(certificate.key_password)),
    client_certificates("listener.coaps.client_certificates", COAPS(client_certificates)),
    client_ca_file("listener.coaps.client_ca_file", COAPS(client_ca_file)),
    crl_file("listener.coaps.crl_file", COAPS(crl_file)),
    identity("listener.coaps.identity", COAPS(identity)),
    psk_file("listener.coaps.psk_file", COAPS(psk_file)),
#undef COAPS

    bind("listener.amqp.bind", "Where AMQP 1.0 clients connect, written as `listener.tcp.bind`.",
         OPTION_FIELD(config.listeners.amqp.at(instance).bind)),
    proxy_protocol("listener.amqp.proxy_protocol",
                   OPTION_FIELD(config.listeners.amqp.at(instance).proxy_protocol)),
    durability("listener.amqp.durability",
               OPTION_FIELD(config.listeners.amqp.at(instance).durability)),

    bind("listener.amqps.bind",
         "Where AMQP 1.0 clients connect with TLS, written as `listener.tcp.bind`.",
         OPTION_FIELD(config.listeners.amqps.at(instance).bind)),
    proxy_protocol("listener.amqps.proxy_protocol",
                   OPTION_FIELD(config.listeners.amqps.at(instance).proxy_protocol)),
    durability("listener.amqps.durability",
               OPTION_FIELD(config.listeners.amqps.at(instance).durability)),
#define AMQPS(field) OPTION_FIELD(config.listeners.amqps.at(instance).tls.field)
    certificate_file("listener.amqps.certificate_file", AMQPS(certificate.certificate_file)),
    key_file("listener.amqps.key_file", AMQPS(certificate.key_file)),
    key_password("listener.amqps.key_password", AMQPS(certificate.key_password)),
    minimum_version("listener.amqps.minimum_version", AMQPS(minimum_version)),
    client_certificates("listener.amqps.client_certificates", AMQPS(client_certificates)),
    client_ca_file("listener.amqps.client_ca_file", AMQPS(client_ca_file)),
    crl_file("listener.amqps.crl_file", AMQPS(crl_file)),
    identity("listener.amqps.identity", AMQPS(identity)),
    psk_file("listener.amqps.psk_file", AMQPS(psk_file)),
    tls_user_name("listener.amqps.user_name", AMQPS(user_name)),
#undef AMQPS

    Option{
        .name = "tls.reload_check_seconds",
        .type = OptionType::kSeconds,
        .min = 0,
        .max = 86'400,
        .help = "How often the files of certificates, keys, CAs and revocations are looked at for "
                "changes; 0: never.",
        .field = OPTION_FIELD(config.tls.reload_check_seconds),
    },
    Option{
        .name = "tls.session_tickets",
        .type = OptionType::kBoolean,
        .help = "Clients that come back may resume their TLS session, which costs less than a new "
                "handshake.",
        .field = OPTION_FIELD(config.tls.session_tickets),
    },
    certificate_file("tls.certificate.certificate_file",
                     OPTION_FIELD(config.tls.certificates.at(instance).certificate_file)),
    key_file("tls.certificate.key_file",
             OPTION_FIELD(config.tls.certificates.at(instance).key_file)),
    key_password("tls.certificate.key_password",
                 OPTION_FIELD(config.tls.certificates.at(instance).key_password)),
};

}  // namespace

std::span<const Option> listener_option_rows() { return kListenerRows; }

}  // namespace godwit::config
