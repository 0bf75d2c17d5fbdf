#include "broker/connector/checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/encoding/percent.h"
#include "broker/connector/field.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::connector {
namespace {

using Flaws = std::vector<Flaw>;

struct KindFacts {
  std::string_view schemes;
  std::string_view build_option;
  bool is_built;
};
// The rows are in the order of Kind.
constexpr KindFacts kKindFacts[] = {{"mqtt, mqtts, ws, wss", "", true},
                                    {"http, https", "GODWIT_WEBHOOK", GODWIT_WEBHOOK},
                                    {"postgresql", "GODWIT_POSTGRESQL", GODWIT_POSTGRESQL},
                                    {"", "GODWIT_KAFKA", GODWIT_KAFKA},
                                    {"amqp, amqps", "GODWIT_RABBITMQ", GODWIT_RABBITMQ}};

const KindFacts& facts_of(Kind kind) { return kKindFacts[static_cast<std::size_t>(kind)]; }

template <auto Member>
bool is_set(const Definition& definition) {
  return definition.*Member != Definition().*Member;
}

struct OptionOfKinds {
  std::string_view option;
  bool (*is_set)(const Definition&);
  std::string_view kinds;
};
constexpr OptionOfKinds kOptionsOfKinds[] = {
    {"url", &is_set<&Definition::url>, "mqtt, webhook, postgresql, rabbitmq"},
    {"in", &is_set<&Definition::in>, "mqtt, kafka, rabbitmq"},
    {"batch_messages_max", &is_set<&Definition::batch_messages_max>, "webhook, postgresql"},
    {"client_id", &is_set<&Definition::client_id>, "mqtt"},
    {"protocol", &is_set<&Definition::protocol>, "mqtt"},
    {"alpn", &is_set<&Definition::alpn>, "mqtt"},
    {"keep_alive_seconds", &is_set<&Definition::keep_alive_seconds>, "mqtt"},
    {"session_expiry_seconds", &is_set<&Definition::session_expiry_seconds>, "mqtt"},
    {"retain", &is_set<&Definition::retain>, "mqtt"},
    {"packet_bytes_max", &is_set<&Definition::packet_bytes_max>, "mqtt"},
    {"secret_file", &is_set<&Definition::secret_file>, "webhook"},
    {"token_file", &is_set<&Definition::token_file>, "webhook"},
    {"statement", &is_set<&Definition::statement>, "postgresql"},
    {"parameters", &is_set<&Definition::parameters>, "postgresql"},
    {"servers", &is_set<&Definition::servers>, "kafka"},
    {"topic", &is_set<&Definition::topic>, "kafka"},
    {"key", &is_set<&Definition::key>, "kafka"},
    {"group", &is_set<&Definition::group>, "kafka"},
    {"tls", &is_set<&Definition::tls>, "kafka"},
    {"sasl_mechanism", &is_set<&Definition::sasl_mechanism>, "kafka"},
    {"exchange", &is_set<&Definition::exchange>, "rabbitmq"},
};

// `list` is separated by a comma and a blank, and `word` has no blank.
bool is_among(std::string_view word, std::string_view list) {
  return fmt::format(" {}, ", list).find(fmt::format(" {}, ", word)) != std::string::npos;
}

void check_kind(const Definition& definition, Flaws& flaws) {
  const std::string_view kind = name_of(definition.kind);
  if (!facts_of(definition.kind).is_built) {
    flaws.push_back({"kind", fmt::format("this program was built without {}; build it with -D{}=ON",
                                         kind, facts_of(definition.kind).build_option)});
  }
  for (const OptionOfKinds& row : kOptionsOfKinds) {
    if (row.is_set(definition) && !is_among(kind, row.kinds)) {
      flaws.push_back(
          {row.option, fmt::format("is not for the kind {}, only for {}", kind, row.kinds)});
    }
  }
}

// `remedy` says how TLS is turned on.
void check_without_tls(const Definition& definition, std::string_view remedy, Flaws& flaws) {
  for (const auto& [option, value] : {std::pair("ca_file", &definition.ca_file),
                                      {"certificate_file", &definition.certificate_file},
                                      {"key_file", &definition.key_file},
                                      {"alpn", &definition.alpn}}) {
    if (!value->empty()) {
      flaws.push_back({option, fmt::format("has no effect without TLS; {}", remedy)});
    }
  }
}

void check_query(Kind kind, std::string_view query, Flaws& flaws) {
  if (query.empty() || kind == Kind::kWebhook) {
    return;
  }
  if (kind != Kind::kPostgresql) {
    flaws.push_back({"url", "must not have a query (?...)"});
  } else if (const auto flaw = outbound::flaw_of_database_query(query)) {
    flaws.push_back(*flaw);
  }
}

void check_url(const Definition& definition, Flaws& flaws) {
  const auto url = outbound::parse_url(definition.url);
  if (!url) {
    flaws.push_back({"url", definition.url.empty() ? "is missing" : url.error().text});
    return;
  }
  const std::string_view schemes = facts_of(definition.kind).schemes;
  if (!is_among(url->scheme, schemes)) {
    flaws.push_back({"url", fmt::format("has the scheme {}, but the kind {} takes {}", url->scheme,
                                        name_of(definition.kind), schemes)});
    return;
  }
  check_query(definition.kind, url->query, flaws);
  if (url->scheme.starts_with("mqtt") && url->path.size() > 1) {
    flaws.push_back({"url", "must not have a path; topics get theirs from remote_prefix"});
  }
  if (!url->user.empty() && !definition.user.empty() && url->user != definition.user) {
    flaws.push_back({"user", "differs from the user in the url; leave one out"});
  }
  if (is_among(url->scheme, "mqtt, ws, http, amqp")) {
    check_without_tls(definition, fmt::format("begin the url with {}s://", url->scheme), flaws);
  } else if (definition.kind == Kind::kPostgresql && url->query == "sslmode=disable") {
    check_without_tls(definition, "write sslmode=verify-full in the url", flaws);
  }
}

void check_filter(std::string_view option, const std::string& filter, Flaws& flaws) {
  if (const auto error = mqtt::TopicFilter::check(filter, {})) {
    flaws.push_back(
        {option, fmt::format("`{}` is no topic filter: {}", filter, mqtt::explain(*error))});
  } else if (option == "out" && (filter.starts_with("$share/") || filter.starts_with("$queue/"))) {
    flaws.push_back({option, fmt::format("`{}` is shared, which loses the order; use several "
                                         "connectors with disjoint filters",
                                         filter)});
  }
}

void check_topics(const Definition& definition, Flaws& flaws) {
  if (definition.out.empty() && definition.in.empty()) {
    flaws.push_back({"out", "is missing, so the connector would carry nothing"});
  }
  for (const auto& [option, prefix] : {std::pair("local_prefix", &definition.local_prefix),
                                       {"remote_prefix", &definition.remote_prefix}}) {
    if (prefix->find_first_of("+#") != std::string::npos) {
      flaws.push_back({option, "must not have the wildcards + and #"});
    }
  }
  for (const std::string& filter : definition.out) {
    check_filter("out", definition.local_prefix + filter, flaws);
  }
}

void check_field(std::string_view option, std::string_view text, Flaws& flaws) {
  if (const auto field = parse_field(text); !field) {
    flaws.push_back({option, fmt::format("{}, not `{}`", field.error().text, text)});
  }
}

void check_bridge(const Definition& definition, Flaws& flaws) {
  for (const std::string& filter : definition.in) {
    check_filter("in", definition.remote_prefix + filter, flaws);
  }
  if (definition.protocol == "3.1.1" && overlaps(definition)) {
    flaws.push_back({"in",
                     "overlaps `out`, and MQTT 3.1.1 would send each such message back; use "
                     "protocol 5.0, or filters that do not overlap"});
  }
}

void check_statement(const Definition& definition, Flaws& flaws) {
  if (definition.statement.find_first_not_of(" \t\r\n") == std::string::npos) {
    flaws.push_back({"statement", "is missing"});
  }
  for (const std::string& parameter : definition.parameters) {
    check_field("parameters", parameter, flaws);
  }
}

void check_kafka_topic(std::string_view option, std::string_view topic, Flaws& flaws) {
  if (!outbound::is_word(topic, 249, "._-") || topic == "." || topic == "..") {
    flaws.push_back({option, fmt::format("must name a topic of Kafka, with 1 to 249 of the "
                                         "characters a-z A-Z 0-9 . _ -, not `{}`",
                                         topic)});
  }
}

void check_kafka(const Definition& definition, Flaws& flaws) {
  if (const auto servers = outbound::parse_endpoints(definition.servers); !servers) {
    flaws.push_back({"servers", (definition.servers.empty() ? "is missing" : servers.error().text) +
                                    "; write HOST:PORT, separated by commas"});
  }
  if (!definition.out.empty()) {
    check_kafka_topic("topic", definition.topic, flaws);
  }
  for (const std::string& topic : definition.in) {
    check_kafka_topic("in", topic, flaws);
  }
  check_field("key", definition.key, flaws);
  if (definition.user.empty() != definition.password_file.empty()) {
    flaws.push_back({definition.user.empty() ? "user" : "password_file",
                     "is missing; SASL needs both user and password_file"});
  }
  if (!definition.tls) {
    check_without_tls(definition, "set tls = true", flaws);
  }
}

void check_own_options(const Definition& definition, Flaws& flaws) {
  switch (definition.kind) {
    case Kind::kMqtt:
      check_bridge(definition, flaws);
      break;
    case Kind::kWebhook:
      if (!definition.token_file.empty() && !definition.password_file.empty()) {
        flaws.push_back({"token_file", "and password_file both set Authorization; leave one out"});
      }
      break;
    case Kind::kPostgresql:
      check_statement(definition, flaws);
      break;
    case Kind::kKafka:
      check_kafka(definition, flaws);
      break;
    case Kind::kRabbitmq:
      if (std::ranges::any_of(definition.in, [](const std::string& queue) {
            return queue.empty() || queue.size() > 255;
          })) {
        flaws.push_back({"in", "must name queues, with 1 to 255 bytes each"});
      }
      break;
  }
}

// The port is 0 if the pattern has none.
std::optional<Endpoint> endpoint_of_pattern(std::string_view pattern) {
  pattern.remove_prefix(pattern.starts_with("*.") ? 2 : 0);
  const bool has_port = !pattern.ends_with(']') && pattern.find(':') != std::string_view::npos;
  const auto all = outbound::parse_endpoints(std::string(pattern) + (has_port ? "" : ":1"));
  if (!all || all->size() != 1) {
    return std::nullopt;
  }
  return has_port ? all->front() : Endpoint{all->front().host, 0};
}

}  // namespace

Flaws flaws_of(const Definition& definition, std::span<const Definition> earlier) {
  Flaws flaws;
  if (!outbound::is_valid_name(definition.name)) {
    flaws.push_back({"name", "must have 1 to 48 of the characters a-z A-Z 0-9 _ -"});
  } else if (std::ranges::count(earlier, definition.name, &Definition::name) > 0) {
    flaws.push_back({"name", fmt::format("another connector is called `{}`", definition.name)});
  }
  if (std::ranges::any_of(
          earlier, [&](const Definition& other) { return share_a_session(definition, other); })) {
    flaws.push_back({"client_id", "is also that of another connector at this host and port"});
  }
  check_kind(definition, flaws);
  if (definition.kind != Kind::kKafka) {
    check_url(definition, flaws);
  }
  if (definition.certificate_file.empty() != definition.key_file.empty()) {
    flaws.push_back({definition.key_file.empty() ? "key_file" : "certificate_file",
                     "is missing; name both certificate_file and key_file"});
  }
  check_topics(definition, flaws);
  check_own_options(definition, flaws);
  return flaws;
}

std::optional<Flaw> obstacle_of(const Definition& definition) {
  constexpr std::size_t kAmqpNameBytesMax = 255;
  const bool is_rabbitmq = definition.kind == Kind::kRabbitmq;
  const auto url = outbound::parse_url(definition.url);
  if (!url || (!is_rabbitmq && definition.kind != Kind::kPostgresql)) {
    return std::nullopt;
  }
  const auto path = percent_decoded(url->path);
  if (!path) {
    return Flaw{"url", is_rabbitmq ? "has a wrong %XX in its virtual host"
                                   : "has a wrong %XX in its database"};
  }
  if (!is_rabbitmq) {
    return definition.parameters.empty()
               ? std::optional(Flaw{"parameters",
                                    "is missing; the statement must take a parameter, such as $1"})
               : std::nullopt;
  }
  if (const bool is_host = path->size() > kAmqpNameBytesMax + 1;
      is_host || definition.exchange.size() > kAmqpNameBytesMax) {
    return Flaw{
        is_host ? "url" : "exchange",
        "is too long; virtual host, exchange and queues need valid names of at most 255 bytes"};
  }
  if (definition.password_file.empty() && definition.certificate_file.empty()) {
    return Flaw{"password_file",
                "is missing; RabbitMQ needs a user with password_file, or certificate_file"};
  }
  return std::nullopt;
}

outbound::CredentialFiles files_of(const Definition& definition) {
  return {.password = definition.password_file,
          .token = definition.token_file,
          .signing_key = definition.secret_file,
          .tls = {definition.ca_file, definition.certificate_file, definition.key_file},
          .password_form = definition.kind == Kind::kWebhook ? outbound::SecretForm::kSomeBytes
                                                             : outbound::SecretForm::kAnyBytes,
          .token_form = outbound::SecretForm::kWord};
}

bool share_a_session(const Definition& one, const Definition& other) {
  return !one.client_id.empty() && one.client_id == other.client_id &&
         std::ranges::equal(endpoints_of(one), endpoints_of(other), {}, &Endpoint::text,
                            &Endpoint::text);
}

bool overlaps(const Definition& definition) {
  const bool has_prefix = !definition.remote_prefix.empty() || !definition.local_prefix.empty();
  for (std::string_view in : definition.in) {
    if (definition.remote_prefix.empty() && !mqtt::TopicFilter::check(in, {})) {
      in = mqtt::TopicFilter::from_checked(in).pattern();
    }
    for (const std::string& out : definition.out) {
      // MQTT-4.7.2-1: a wildcard at the beginning does not match a $.
      if ((has_prefix || in.starts_with('$') == out.starts_with('$')) &&
          mqtt::patterns_overlap(in, out)) {
        return true;
      }
    }
  }
  return false;
}

std::vector<Endpoint> endpoints_of(const Definition& definition) {
  if (definition.kind == Kind::kKafka) {
    const auto servers = outbound::parse_endpoints(definition.servers);
    return servers ? *servers : std::vector<Endpoint>();
  }
  const auto url = outbound::parse_url(definition.url);
  return url ? std::vector{url->endpoint} : std::vector<Endpoint>();
}

bool is_host_pattern(std::string_view pattern) { return endpoint_of_pattern(pattern).has_value(); }

bool host_matches(std::string_view pattern, const Endpoint& endpoint) {
  const auto allowed = endpoint_of_pattern(pattern);
  return allowed && (allowed->port == 0 || allowed->port == endpoint.port) &&
         (pattern.starts_with("*.") ? endpoint.host.ends_with('.' + allowed->host)
                                    : endpoint.host == allowed->host);
}

}  // namespace godwit::connector
