// Turns a member of Config into the field of a row. Only the files that hold rows include this.
//
//   .field = OPTION_FIELD(config.limits.memory_budget_bytes)
//   .field = OPTION_FIELD(config.listeners.tcp.at(instance).bind)
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <type_traits>
#include <variant>

#include "base/time.h"
#include "broker/config/options/table.h"

namespace godwit::config {

namespace option_field {

// kChoices lists the names of an enumeration's values, in the order of its enumerators.
template <class Enum>
inline constexpr std::string_view kChoices[] = {""};
template <>
inline constexpr std::string_view kChoices<LogLevel>[] = {"trace", "debug", "info",
                                                          "warn",  "error", "off"};
template <>
inline constexpr std::string_view kChoices<SharedSubscriptions>[] = {
    "round_robin", "hash_topic", "hash_client", "local_first", "off"};
template <>
inline constexpr std::string_view kChoices<LogFormat>[] = {"logfmt", "json"};
template <>
inline constexpr std::string_view kChoices<PlacementRule>[] = {"gather", "spread"};
template <>
inline constexpr std::string_view kChoices<TlsVersion>[] = {"1.2", "1.3"};
template <>
inline constexpr std::string_view kChoices<ClientCertificates>[] = {"off", "optional", "required"};
template <>
inline constexpr std::string_view kChoices<CertificateIdentity>[] = {
    "none", "common_name", "san_dns", "san_email", "san_uri"};
template <>
inline constexpr std::string_view kChoices<TlsUserName>[] = {"checked", "ignored"};
template <>
inline constexpr std::string_view kChoices<TlsClientId>[] = {"any", "user"};
template <>
inline constexpr std::string_view kChoices<Durability>[] = {"quorum-fsync", "memory"};
template <>
inline constexpr std::string_view kChoices<front::RateScope>[] = {"client", "user", "address",
                                                                  "all", "tenant"};
template <>
inline constexpr std::string_view kChoices<NodeRole>[] = {"storage", "edge"};
template <>
inline constexpr std::string_view kChoices<DefaultThreads>[] = {"few", "auto"};
template <>
inline constexpr std::string_view kChoices<front::BeatMode>[] = {"auto", "fixed", "off"};
template <>
inline constexpr std::string_view kChoices<connector::Kind>[] = {
    "mqtt", "webhook", "postgresql", "kafka", "rabbitmq", "local", "history"};
template <>
inline constexpr std::string_view kChoices<connector::Body>[] = {"envelope", "payload", "lines"};
template <>
inline constexpr std::string_view kChoices<connector::Signature>[] = {"godwit", "standard"};
template <>
inline constexpr std::string_view kChoices<connector::StartAt>[] = {"auto", "oldest", "end"};
template <>
inline constexpr std::string_view kChoices<connector::WhenFull>[] = {"refuse", "drop_oldest"};
template <>
inline constexpr std::string_view kChoices<records::WhenFull>[] = {"auto", "drop_oldest", "refuse"};
template <>
inline constexpr std::string_view kChoices<login::Kind>[] = {"jwt", "http", "postgresql"};

template <class Field>
OptionValue to_value(const Field& field) {
  if constexpr (std::is_same_v<Field, bool> || std::is_same_v<Field, std::string> ||
                std::is_same_v<Field, Texts>) {
    return field;
  } else if constexpr (std::is_same_v<Field, Duration>) {
    return std::int64_t{std::chrono::duration_cast<std::chrono::seconds>(field).count()};
  } else if constexpr (std::is_enum_v<Field>) {
    static_assert(std::size(kChoices<Field>) > 1, "kChoices lacks this enumeration");
    return std::string(kChoices<Field>[static_cast<std::size_t>(field)]);
  } else {
    return static_cast<std::int64_t>(field);
  }
}

// The caller has checked `name` against the row's choices.
template <class Enum>
Enum choice(std::string_view name) {
  std::size_t number = 0;
  while (number + 1 < std::size(kChoices<Enum>) && kChoices<Enum>[number] != name) {
    ++number;
  }
  return static_cast<Enum>(number);
}

template <class Field>
void from_value(Field& field, const OptionValue& value) {
  if constexpr (std::is_same_v<Field, bool>) {
    field = std::get<bool>(value);
  } else if constexpr (std::is_same_v<Field, std::string> || std::is_same_v<Field, Texts>) {
    field = std::get<Field>(value);
  } else if constexpr (std::is_same_v<Field, Duration>) {
    field = std::chrono::seconds(std::get<std::int64_t>(value));
  } else if constexpr (std::is_enum_v<Field>) {
    field = choice<Field>(std::get<std::string>(value));
  } else {
    field = static_cast<Field>(std::get<std::int64_t>(value));
  }
}

template <auto Select>
OptionValue read(const Config& config, std::size_t instance) {
  return to_value(Select(config, instance));
}

template <auto Select>
void write(Config& config, std::size_t instance, const OptionValue& value) {
  from_value(Select(config, instance), value);
}

template <auto Select>
consteval OptionField make() {
  return {.read = &read<Select>, .write = &write<Select>};
}

}  // namespace option_field
}  // namespace godwit::config

#define OPTION_FIELD(expression)        \
  ::godwit::config::option_field::make< \
      [](auto& config, [[maybe_unused]] ::std::size_t instance) -> auto& { return expression; }>()
