// Checks settings against the option table and applies them.

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <optional>

#include "base/encoding/plain_text.h"
#include "broker/config/listener_kind.h"
#include "broker/config/options/table.h"
#include "broker/config/sources/setting.h"
#include "broker/config/sources/value.h"

namespace godwit::config {
namespace {

// Returns the edit distance between two names, for "did you mean".
std::size_t distance(std::string_view from, std::string_view to) {
  std::vector<std::size_t> row(to.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 0; i < from.size(); ++i) {
    std::size_t diagonal = row[0];
    row[0] = i + 1;
    for (std::size_t j = 0; j < to.size(); ++j) {
      const std::size_t replaced = diagonal + (from[i] == to[j] ? 0 : 1);
      diagonal = row[j + 1];
      row[j + 1] = std::min({replaced, row[j] + 1, row[j + 1] + 1});
    }
  }
  return row.back();
}

// Returns how many instances of the section the settings need, or 0 if they do not mention it.
std::size_t instances_of(const Section& section, const std::vector<Setting>& settings) {
  std::size_t count = 0;
  for (const Setting& setting : settings) {
    const Option* option = find_option(setting.option);
    const std::string_view name = option == nullptr ? setting.option : section_of(*option).name;
    if (name == section.name) {
      count = std::max(count, setting.instance + 1);
    }
  }
  return count;
}

// Creates every section instance that a setting refers to.
void make_instances(const std::vector<Setting>& settings, Config& config) {
  if (names_a_listener(settings)) {
    // A file with nothing but `listener.tls` must not open the plain port.
    config.listeners.tcp.clear();
  }
  for (const Section& section : sections()) {
    if (!section.repeatable()) {
      continue;
    }
    if (const std::size_t count = instances_of(section, settings); count > 0) {
      section.resize(config, count);
    }
  }
}

std::string problem_text(const Option& option, const Setting& setting, const Error& error) {
  const std::string name = instance_name(option.name, setting.instance);
  if (option.type == OptionType::kAddress && error.text.starts_with('`')) {
    // The error already quotes the value.
    return fmt::format("{}: {}: {}", setting.origin, name, error.text);
  }
  if (option.secret || option.may_hold_token()) {
    return fmt::format("{}: {} {}", setting.origin, name, error.text);
  }
  return fmt::format("{}: {} {}, not {}", setting.origin, name, error.text,
                     described(setting.value));
}

// Finds the option with the same key, for a name whose section is missing, incomplete or wrong.
const Option* option_in_another_section(std::string_view name, bool any_section) {
  const std::size_t key_at = name.rfind('.') + 1;
  for (const Option& option : options()) {
    if (key_of(option) == name.substr(key_at) &&
        (any_section || option.name.starts_with(name.substr(0, key_at)))) {
      return &option;
    }
  }
  return nullptr;
}

}  // namespace

const Option* nearest_option(std::string_view name, std::size_t edits_max) {
  const std::string lower = in_lower_case(name);
  if (const Option* option = option_in_another_section(lower, false)) {
    return option;
  }
  const Option* nearest = nullptr;
  std::size_t best = edits_max + 1;
  for (const Option& option : options()) {
    if (std::max(name.size(), option.name.size()) - std::min(name.size(), option.name.size()) >
        edits_max) {
      continue;
    }
    const std::size_t edits = distance(lower, option.name);
    if (edits < best) {
      best = edits;
      nearest = &option;
    }
  }
  return nearest != nullptr ? nearest : option_in_another_section(lower, true);
}

std::string unknown_option_text(std::string_view name) {
  constexpr std::size_t kNameShownMax = 100;
  if (name.size() > kNameShownMax) {
    return fmt::format("unknown option `{}…`, a name of {} bytes", name.substr(0, kNameShownMax),
                       name.size());
  }
  const std::string lower = in_lower_case(name);
  const bool is_section = std::ranges::any_of(sections(), [&](const Section& section) {
    return section.name == lower || section.name.starts_with(lower + '.');
  });
  if (lower != name && (is_section || find_option(lower) != nullptr)) {
    return fmt::format("unknown option `{}`; names are written in lower case: `{}`", name, lower);
  }
  const Option* nearest = nearest_option(name);
  if (nearest == nullptr) {
    return fmt::format("unknown option `{}`; `godwit config reference` lists all", name);
  }
  return fmt::format("unknown option `{}`; did you mean `{}`?", name, nearest->name);
}

bool names_a_listener(const std::vector<Setting>& settings) {
  return std::ranges::any_of(settings, [](const Setting& setting) {
    const Option* option = find_option(setting.option);
    const std::string_view name = option == nullptr ? setting.option : section_of(*option).name;
    const auto* kind = std::ranges::find(kListenerKinds, name, &ListenerKind::section);
    return kind != kListenerKinds.end() && kind->gateway == gateway::GatewayId::kNone;
  });
}

void apply_settings(const std::vector<Setting>& settings, Config& config, Origins& origins,
                    Problems& problems) {
  make_instances(settings, config);
  for (const Setting& setting : settings) {
    if (std::holds_alternative<Stands>(setting.value)) {
      origins.note(setting.option, setting.instance, setting.origin);
      continue;
    }
    const Option* option = find_option(setting.option);
    if (option == nullptr) {
      problems.push_back(
          Error{fmt::format("{}: {}", setting.origin, unknown_option_text(setting.option))});
      continue;
    }
    const Result<OptionValue> value = to_option_value(*option, setting);
    if (value) {
      option->field.write(config, setting.instance, *value);
      origins.note(option->name, setting.instance, setting.origin);
    } else {
      problems.push_back(Error{problem_text(*option, setting, value.error())});
    }
  }
}

Result<InstanceOf> find_instance(std::string_view dotted) {
  for (const Section& section : sections()) {
    const std::string prefix = fmt::format("{}.", section.name);
    if (!section.repeatable() || !dotted.starts_with(prefix)) {
      continue;
    }
    const std::string_view rest = dotted.substr(prefix.size());
    const std::size_t dot = rest.find('.');
    if (dot == std::string_view::npos) {
      continue;
    }
    const std::optional<std::int64_t> instance = parse_integer(rest.substr(0, dot));
    if (!instance.has_value()) {
      continue;
    }
    if (*instance < 0 || static_cast<std::size_t>(*instance) >= kSectionInstancesMax) {
      return fail(
          Error{fmt::format("{} stands at most {} times", section.name, kSectionInstancesMax)});
    }
    return InstanceOf{prefix + std::string(rest.substr(dot + 1)),
                      static_cast<std::size_t>(*instance)};
  }
  return InstanceOf{std::string(dotted), 0};
}

void read_assignment(std::string_view assignment, const std::string& origin,
                     std::vector<Setting>& settings, Problems& problems) {
  const std::size_t equals = assignment.find('=');
  for (const Option& option : options()) {
    // The message omits the text behind the name of a secret, because that may be its value.
    if (option.secret && assignment.starts_with(option.name) && equals != option.name.size()) {
      problems.push_back(Error{fmt::format("{}: write {}=VALUE", origin, option.name)});
      return;
    }
  }
  if (equals == std::string_view::npos || equals == 0) {
    problems.push_back(Error{fmt::format("{}: `{}` is not NAME=VALUE", origin, assignment)});
    return;
  }
  auto found = find_instance(assignment.substr(0, equals));
  if (!found) {
    problems.push_back(Error{fmt::format("{}: {}", origin, found.error().text)});
    return;
  }
  settings.push_back({.option = std::move(found->option),
                      .instance = found->instance,
                      .value = Untyped{std::string(assignment.substr(equals + 1))},
                      .origin = origin,
                      .base_folder = {}});
}

}  // namespace godwit::config
