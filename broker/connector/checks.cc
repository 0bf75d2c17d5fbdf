#include "broker/connector/checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/encoding/percent.h"
#include "broker/connector/field.h"
#include "broker/connector/routes.h"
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
                                    {"amqp, amqps", "GODWIT_RABBITMQ", GODWIT_RABBITMQ},
                                    {"", "", true},
                                    {"", "", true}};

const KindFacts& facts_of(Kind kind) { return kKindFacts[static_cast<std::size_t>(kind)]; }

template <auto Member>
bool is_set(const Definition& definition) {
  return definition.*Member != Definition().*Member;
}

struct OptionOfKinds {
  std::string_view option;
  bool (*is_set)(const Definition&);
  std::string_view kinds;
  bool is_of_level_4 = false;
};
constexpr std::string_view kSendingKinds = "mqtt, webhook, postgresql, kafka, rabbitmq, local";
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
    {"user", &is_set<&Definition::user>, "mqtt, webhook, postgresql, kafka, rabbitmq"},
    {"password_file", &is_set<&Definition::password_file>,
     "mqtt, webhook, postgresql, kafka, rabbitmq"},
    {"ca_file", &is_set<&Definition::ca_file>, "mqtt, webhook, postgresql, kafka, rabbitmq"},
    {"certificate_file", &is_set<&Definition::certificate_file>,
     "mqtt, webhook, postgresql, kafka, rabbitmq"},
    {"key_file", &is_set<&Definition::key_file>, "mqtt, webhook, postgresql, kafka, rabbitmq"},
    {"local_prefix", &is_set<&Definition::local_prefix>, kSendingKinds},
    {"remote_prefix", &is_set<&Definition::remote_prefix>, kSendingKinds},
    {"when_full", &is_set<&Definition::when_full>, kSendingKinds},
    {"messages_per_second_max", &is_set<&Definition::messages_per_second_max>, kSendingKinds},
    {"select", &is_set<&Definition::select>, kSendingKinds, true},
    {"select_bytes_max", &is_set<&Definition::select_bytes_max>, kSendingKinds, true},
    {"queue_qos0", &is_set<&Definition::queue_qos0>, kSendingKinds, true},
    {"keep_seconds", &is_set<&Definition::keep_seconds>, "history", true},
    {"parts", &is_set<&Definition::parts>, "webhook, postgresql, kafka, rabbitmq, local, history",
     true},
    {"tries_max", &is_set<&Definition::tries_max>, "mqtt, webhook, postgresql, kafka, rabbitmq",
     true},
    {"topics", &is_set<&Definition::topics>, "mqtt", true},
    {"clean_session", &is_set<&Definition::clean_session>, "mqtt", true},
    {"copy_retained", &is_set<&Definition::copy_retained>, "mqtt", true},
    {"try_private", &is_set<&Definition::try_private>, "mqtt", true},
    {"check_host_name", &is_set<&Definition::check_host_name>, "mqtt", true},
    {"body", &is_set<&Definition::body>, "webhook", true},
    {"content_type", &is_set<&Definition::content_type>, "webhook", true},
    {"headers", &is_set<&Definition::headers>, "webhook", true},
    {"headers_file", &is_set<&Definition::headers_file>, "webhook", true},
    {"signature", &is_set<&Definition::signature>, "webhook", true},
    {"retry_after_seconds_max", &is_set<&Definition::retry_after_seconds_max>, "webhook", true},
    {"start_at", &is_set<&Definition::start_at>, "kafka, rabbitmq", true},
};

// `list` is separated by a comma and a blank, and `word` has no blank.
bool is_among(std::string_view word, std::string_view list) {
  return fmt::format(" {}, ", list).contains(fmt::format(" {}, ", word));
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

void check_filter(std::string_view option, bool is_out, const std::string& filter, Flaws& flaws) {
  if (const auto error = mqtt::TopicFilter::check(filter, {})) {
    flaws.push_back(
        {option, fmt::format("`{}` is no topic filter: {}", filter, mqtt::explain(*error))});
  } else if (is_out && (filter.starts_with("$share/") || filter.starts_with("$queue/"))) {
    flaws.push_back({option, fmt::format("`{}` is shared, which loses the order; use several "
                                         "connectors with disjoint filters",
                                         filter)});
  }
}

void check_topics(const Definition& definition, Flaws& flaws) {
  if (definition.out.empty() && definition.in.empty() && definition.topics.empty()) {
    flaws.push_back({"out", "is missing, so the connector would carry nothing"});
  }
  for (const auto& [option, prefix] : {std::pair("local_prefix", &definition.local_prefix),
                                       {"remote_prefix", &definition.remote_prefix}}) {
    if (prefix->find_first_of("+#") != std::string::npos) {
      flaws.push_back({option, "must not have the wildcards + and #"});
    }
  }
  const Routes routes(definition);
  const bool has_topics = !definition.topics.empty();
  for (const Way& way : routes.out()) {
    check_filter(has_topics ? "topics" : "out", true, way.filter, flaws);
  }
  for (const Way& way : routes.in()) {
    check_filter(has_topics ? "topics" : "in", false, way.filter, flaws);
  }
}

void check_field(const Definition& definition, std::string_view option, std::string_view text,
                 Flaws& flaws) {
  if (const auto field = parse_field(text); !field) {
    flaws.push_back({option, fmt::format("{}, not `{}`", field.error().text, text)});
  } else if (field->part == Field::Part::kColumn && definition.select.empty()) {
    flaws.push_back({option, fmt::format("has `{}`, but there is no select", text)});
  }
}

void check_bridge(const Definition& definition, Flaws& flaws) {
  for (const std::string& text : definition.topics) {
    if (const auto route = parse_route(text); !route) {
      flaws.push_back({"topics", fmt::format("`{}` {}", text, route.error().text)});
    }
  }
  if (!definition.topics.empty() &&
      !(definition.out.empty() && definition.in.empty() && definition.local_prefix.empty() &&
        definition.remote_prefix.empty())) {
    flaws.push_back(
        {"topics", "replaces out, in, local_prefix and remote_prefix; leave those out"});
  }
  if (definition.protocol == "3.1.1" && !definition.try_private && Routes(definition).overlap()) {
    flaws.push_back({definition.topics.empty() ? "in" : "topics",
                     "overlaps `out`, and MQTT 3.1.1 would send each such message back; use "
                     "protocol 5.0, try_private, or filters that do not overlap"});
  }
}

void check_webhook(const Definition& definition, Flaws& flaws) {
  if (!definition.token_file.empty() && !definition.password_file.empty()) {
    flaws.push_back({"token_file", "and password_file both set Authorization; leave one out"});
  }
  if (definition.body == Body::kPayload && definition.batch_messages_max > 1) {
    flaws.push_back({"batch_messages_max", R"(needs body = "lines" or "envelope")"});
  }
  if (!definition.content_type.empty() &&
      !outbound::why_no_header("Type: " + definition.content_type).empty()) {
    flaws.push_back({"content_type", "must be printable ASCII"});
  }
  for (std::size_t at = 0; at < definition.headers.size(); ++at) {
    if (const auto why = outbound::why_no_header(definition.headers[at]); !why.empty()) {
      flaws.push_back({"headers", fmt::format("number {} {}", at + 1, why)});
    }
  }
  if (definition.signature != Signature::kGodwit && definition.secret_file.empty()) {
    flaws.push_back({"signature", "needs secret_file"});
  }
}

void check_statement(const Definition& definition, Flaws& flaws) {
  if (definition.statement.find_first_not_of(" \t\r\n") == std::string::npos) {
    flaws.push_back({"statement", "is missing"});
  }
  for (const std::string& parameter : definition.parameters) {
    check_field(definition, "parameters", parameter, flaws);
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
  check_field(definition, "key", definition.key, flaws);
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
      check_webhook(definition, flaws);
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
    case Kind::kHistory:
      break;
    case Kind::kLocal:
      if (definition.select.empty() && definition.local_prefix == definition.remote_prefix) {
        flaws.push_back({"select", "is missing; it or remote_prefix must give the new topic"});
      }
      break;
  }
}

// The port is 0 if the pattern has none.
std::optional<Endpoint> endpoint_of_pattern(std::string_view pattern) {
  pattern.remove_prefix(pattern.starts_with("*.") ? 2 : 0);
  const bool has_port = !pattern.ends_with(']') && pattern.contains(':');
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
  if (!facts_of(definition.kind).schemes.empty()) {
    check_url(definition, flaws);
  }
  if (definition.certificate_file.empty() != definition.key_file.empty()) {
    flaws.push_back({definition.key_file.empty() ? "key_file" : "certificate_file",
                     "is missing; name both certificate_file and key_file"});
  }
  if (definition.parts > 1 && !definition.in.empty()) {
    flaws.push_back({"parts", "is only for `out`; give `in` a connector of its own"});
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
          .token_form = outbound::SecretForm::kWord,
          .headers = definition.headers_file};
}

bool share_a_session(const Definition& one, const Definition& other) {
  return !one.client_id.empty() && one.client_id == other.client_id &&
         std::ranges::equal(endpoints_of(one), endpoints_of(other), {}, &Endpoint::text,
                            &Endpoint::text);
}

Flaws doubts_about(const Definition& definition) {
  Flaws doubts;
  if (!definition.check_host_name) {
    doubts.push_back({"check_host_name",
                      "is false, so anybody with a certificate of the same authority can pose as "
                      "the remote broker"});
  }
  const Routes routes(definition);
  for (auto one = routes.in().begin(); one != routes.in().end(); ++one) {
    const auto other = std::find_if(routes.in().begin(), one, [&](const Way& earlier) {
      return earlier.filter != one->filter && filters_overlap(earlier.filter, one->filter);
    });
    if (other != one) {
      doubts.push_back({definition.topics.empty() ? "in" : "topics",
                        fmt::format("has the overlapping filters `{}` and `{}`; some brokers, such "
                                    "as Mosquitto, send a message once for each",
                                    other->filter, one->filter)});
      break;
    }
  }
  return doubts;
}

std::string_view option_of_level_4(const Definition& definition) {
  const auto* found = std::ranges::find_if(kOptionsOfKinds, [&](const OptionOfKinds& row) {
    return row.is_of_level_4 && row.is_set(definition);
  });
  if (found != std::end(kOptionsOfKinds)) {
    return found->option;
  }
  return definition.kind == Kind::kLocal || definition.kind == Kind::kHistory ? "kind" : "";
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
