#include "broker/config/connectors.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "broker/config/options/table.h"
#include "broker/config/sources/value.h"
#include "broker/connector/checks.h"
#include "broker/connector/selection/selection.h"

namespace godwit::config {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kDefinitionBytesMax = std::size_t{128} << 10U;
constexpr std::size_t kDefinitionKeysMax = 64;

std::optional<RawValue> raw_value_of(const nlohmann::json& value) {
  if (value.is_boolean()) {
    return value.get<bool>();
  }
  if (value.is_number_float() ||
      (value.is_number_unsigned() && value.get<std::uint64_t>() > std::uint64_t{INT64_MAX})) {
    return value.get<double>();
  }
  if (value.is_number()) {
    return value.get<std::int64_t>();
  }
  if (value.is_string()) {
    return value.get<std::string>();
  }
  if (value.is_array() &&
      std::all_of(value.begin(), value.end(), [](const auto& one) { return one.is_string(); })) {
    return value.get<Texts>();
  }
  return std::nullopt;
}

fs::path absolute_path(const std::string& path) {
  std::error_code error;
  return fs::absolute(path, error).lexically_normal();
}

bool leads_inside(const fs::path& relative) {
  return !relative.empty() && relative != "." &&
         std::find(relative.begin(), relative.end(), "..") == relative.end();
}

// The result keeps its links, because Kubernetes renews a Secret by turning one.
Result<OptionValue> confined_path(const fs::path& given, const ConnectorSettings& settings) {
  if (settings.files_folder.empty()) {
    return fail(Error{"the API may name no file until connectors.files_folder is set"});
  }
  fs::path path = absolute_path(settings.files_folder);
  const fs::path relative = given.is_absolute() ? given.lexically_relative(path) : given;
  if (!leads_inside(relative)) {
    return fail(
        Error{"must be a file in connectors.files_folder, relative to it and without `..`"});
  }
  std::error_code error;
  const fs::path real_folder = fs::canonical(path, error);
  for (const fs::path& part : relative) {
    path /= part;
    if (fs::is_symlink(path, error) &&
        !leads_inside(fs::canonical(path, error).lexically_relative(real_folder))) {
      return fail(Error{"has a symbolic link that leads to no file in connectors.files_folder"});
    }
  }
  return path.lexically_normal().string();
}

Result<OptionValue> value_from_json(const Option& option, const nlohmann::json& json,
                                    const ConnectorSettings& settings) {
  const std::optional<RawValue> raw = raw_value_of(json);
  if (!raw) {
    return fail(Error{fmt::format("must be of the type {}", type_text(option.type))});
  }
  auto value =
      to_option_value(option, {.option = {}, .value = *raw, .origin = {}, .base_folder = {}});
  if (value && is_path(option.type) && !std::get<std::string>(*value).empty()) {
    return confined_path(std::get<std::string>(*value), settings);
  }
  return value;
}

Problems problems_of_definition(const connector::Definition& definition,
                                const ConnectorSettings& settings) {
  Problems problems;
  for (const outbound::Flaw& flaw : connector::flaws_of(definition)) {
    problems.push_back(Error{fmt::format("{}: {}", flaw.option, flaw.text)});
  }
  if (const auto flaw = selection::flaw_of(definition)) {
    problems.push_back(Error{"select: " + flaw->text});
  }
  for (const outbound::Endpoint& endpoint : connector::endpoints_of(definition)) {
    if (std::ranges::none_of(settings.hosts, [&](const std::string& pattern) {
          return connector::host_matches(pattern, endpoint);
        })) {
      problems.push_back(Error{fmt::format(
          "{}: the API may not name {}; add it to connectors.hosts on every node",
          definition.kind == connector::Kind::kKafka ? "servers" : "url", endpoint.text())});
    }
  }
  return problems;
}

}  // namespace

Result<connector::Definition, Problems> connector_from_json(std::string_view name,
                                                            std::string_view json,
                                                            const ConnectorSettings& settings) {
  const auto object = json.size() <= kDefinitionBytesMax
                          ? nlohmann::json::parse(json, nullptr, false)
                          : nlohmann::json();
  if (!object.is_object() || object.size() > kDefinitionKeysMax) {
    return fail(Problems{
        Error{fmt::format("a definition must be a JSON object of at most {} options and {} bytes",
                          kDefinitionKeysMax, kDefinitionBytesMax)}});
  }
  Config config;
  const connector::Definition& definition =
      config.connectors.emplace_back(connector::Definition{.name = std::string(name)});
  Problems problems;
  for (const auto& [key, given] : object.items()) {
    const Option* option = find_option("connector." + key);
    if (option == nullptr) {
      problems.push_back(Error{unknown_option_text("connector." + key)});
    } else if (const auto value = value_from_json(*option, given, settings)) {
      option->field.write(config, 0, *value);
    } else {
      problems.push_back(Error{fmt::format("{}: {}", key, value.error().text)});
    }
  }
  if (definition.name != name) {
    problems.push_back(Error{"name: differs from the name of the connector; leave it out"});
  }
  if (problems.empty()) {
    problems = problems_of_definition(definition, settings);
  }
  if (!problems.empty()) {
    return fail(std::move(problems));
  }
  return definition;
}

std::string connector_json(const connector::Definition& definition,
                           const ConnectorSettings& settings) {
  Config config;
  config.connectors.push_back(definition);
  auto object = nlohmann::ordered_json::object();
  for (const Option& option : options()) {
    if (!option.name.starts_with("connector.") || key_of(option) == "name") {
      continue;
    }
    OptionValue value = option.field.read(config, 0);
    if (value == default_value(option)) {
      continue;
    }
    if (is_path(option.type) && !settings.files_folder.empty()) {
      const fs::path path = absolute_path(std::get<std::string>(value));
      const fs::path relative = path.lexically_relative(absolute_path(settings.files_folder));
      value = (leads_inside(relative) ? relative : path).string();
    }
    std::visit([&](const auto& one) { object[std::string(key_of(option))] = one; }, value);
  }
  return object.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace godwit::config
