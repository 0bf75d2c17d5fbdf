#include "broker/node/listeners/listener_facts.h"

#include <fmt/format.h>

#include <array>

#include "broker/config/options/field.h"

namespace godwit::node {
namespace {

// These words are in the order of their enumeration.
constexpr std::array kProtocolWords{"mqtt", "http", "coap", "amqp"};

// Returns the word that the configuration has for the value.
template <class Enum>
std::string choice_word(Enum value) {
  return std::string(config::option_field::kChoices<Enum>[static_cast<std::size_t>(value)]);
}

// Returns the options of a table [[rate]] that are set, apart from `listener`.
std::string rate_line(const front::RateRule& rule) {
  std::string line;
  const auto add = [&]<class Value>(std::string_view name, const Value& value) {
    if (value != Value()) {
      line += fmt::format("{}{}={}", line.empty() ? "" : " ", name, value);
    }
  };
  add("user", rule.selector.user);
  add("client_id", rule.selector.client_id);
  add("role", rule.selector.role);
  add("tenant", rule.selector.tenant);
  add("address", rule.address);
  add("per", choice_word(rule.per));
  add("messages_per_second", rule.messages.per_second);
  add("messages_burst", rule.messages.burst);
  add("bytes_per_second", rule.bytes.per_second);
  add("bytes_burst", rule.bytes.burst);
  add("connects_per_second", rule.connects.per_second);
  add("connects_burst", rule.connects.burst);
  add("connections_max", rule.connections_max);
  add("subscriptions_max", rule.subscriptions_max);
  return line;
}

std::vector<std::string> rate_lines(std::span<const front::RateRule> rates,
                                    std::string_view listener) {
  std::vector<std::string> lines;
  for (const front::RateRule& rule : rates) {
    if (rule.selector.listener.empty() || rule.selector.listener == listener) {
      lines.push_back(rate_line(rule));
    }
  }
  return lines;
}

admin::ListenerFacts describe_listener(const config::ListenerKind& kind,
                                       const config::ListenerConfig& listener, bool is_stored) {
  const char* const stream = kind.websocket ? "websocket" : "tcp";
  return {.protocol = kProtocolWords.at(static_cast<std::size_t>(kind.gateway)),
          .transport = kind.uses_udp() ? "udp" : stream,
          .tls = kind.tls,
          .client_certificates = choice_word(listener.tls.client_certificates),
          .proxy_protocol = listener.proxy_protocol,
          .durability = is_stored ? choice_word(listener.durability) : "none"};
}

}  // namespace

std::vector<admin::ListenerFacts> describe_listeners(const config::Config& started,
                                                     std::span<const front::RateRule> rates,
                                                     std::span<const BoundAddress> bound,
                                                     std::uint32_t connections_max) {
  const std::vector<std::string> names = config::listener_names(started.listeners);
  const bool is_stored = started.storage.enabled || started.cluster.is_edge();
  std::vector<admin::ListenerFacts> all;
  for (const config::ListenerKind& kind : config::kListenerKinds) {
    for (const config::ListenerConfig& listener : started.listeners.*kind.list) {
      admin::ListenerFacts& facts = all.emplace_back(describe_listener(kind, listener, is_stored));
      facts.name = names.at(all.size() - 1);
      facts.node_connections_max = connections_max;
      facts.rates = rate_lines(rates, facts.name);
    }
  }
  for (const BoundAddress& one : bound) {
    if (one.listener) {
      all.at(*one.listener).addresses.push_back(one.address);
    }
  }
  return all;
}

}  // namespace godwit::node
