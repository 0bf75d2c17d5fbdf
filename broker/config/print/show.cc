#include "broker/config/print/show.h"

#include <fmt/format.h>

#include <filesystem>
#include <iterator>
#include <nlohmann/json.hpp>
#include <vector>

#include "base/encoding/plain_text.h"
#include "broker/config/options/table.h"
#include "broker/config/sources/profile.h"
#include "broker/config/sources/threads.h"

namespace godwit::config {
namespace {

// A Row is one option of one instance, ready to be shown.
struct Row {
  const Option* option;
  std::size_t instance;
  OptionValue value;
  std::string_view origin;
  bool is_auto;

  [[nodiscard]] bool changed() const { return origin != kDefaultOrigin; }
  [[nodiscard]] bool masked() const {
    return option->secret && !std::get<std::string>(value).empty();
  }
};

// A Table is one table of the TOML file.
struct Table {
  const Section* section;
  std::vector<Row> rows;
};

OptionValue shown_value(const Option& option, OptionValue value) {
  if (!is_path(option.type) || std::get<std::string>(value).empty()) {
    return value;
  }
  std::error_code error;
  const auto path = std::filesystem::absolute(std::get<std::string>(value), error);
  return error ? value : path.lexically_normal().string();
}

Table table_of(const LoadedConfig& loaded, const Section& section, std::size_t instance,
               Shown shown) {
  Table table{&section, {}};
  for (const Option& option : options()) {
    if (&section_of(option) == &section) {
      table.rows.push_back(
          {&option, instance, shown_value(option, option.field.read(loaded.config, instance)),
           loaded.origins.of(option.name, instance), is_auto(loaded.config, option.name)});
    }
  }
  if (shown == Shown::kChanged) {
    std::erase_if(table.rows, [](const Row& row) { return !row.changed(); });
  }
  return table;
}

// Returns whether a source names an instance of the section. All instances are shown then, because
// a file made from the output must have the same number of them.
bool is_named(const LoadedConfig& loaded, const Section& section, std::size_t count) {
  for (std::size_t instance = 0; instance < count; ++instance) {
    if (loaded.origins.of(section.name, instance) != kDefaultOrigin ||
        !table_of(loaded, section, instance, Shown::kChanged).rows.empty()) {
      return true;
    }
  }
  return false;
}

std::vector<Table> tables_of(const LoadedConfig& loaded, Shown shown) {
  std::vector<Table> tables;
  for (const Section& section : sections()) {
    const std::size_t count = section.repeatable() ? section.size(loaded.config) : 1;
    if (shown == Shown::kChanged && !is_named(loaded, section, count)) {
      continue;
    }
    for (std::size_t instance = 0; instance < count; ++instance) {
      tables.push_back(table_of(loaded, section, instance, shown));
    }
  }
  return tables;
}

std::string line_of(const Row& row) {
  if (row.masked()) {
    return fmt::format("# {} = \"***\"  # {}", key_of(*row.option), row.origin);
  }
  return fmt::format("{} = {}  # {}{}", key_of(*row.option), value_text(*row.option, row.value),
                     row.origin, row.is_auto ? " (auto)" : "");
}

// Replaces control characters: a line end in a file name would end the TOML comment.
std::string in_one_line(std::string text) {
  for (char& c : text) {
    if (static_cast<unsigned char>(c) < ' ' || c == '\x7f') {
      c = '?';
    }
  }
  return text;
}

nlohmann::ordered_json json_of(const Row& row, bool repeatable) {
  nlohmann::ordered_json entry;
  entry["name"] = row.option->name;
  if (repeatable) {
    entry["instance"] = row.instance;
  }
  if (row.masked()) {
    entry["value"] = "***";
  } else {
    std::visit([&](const auto& value) { entry["value"] = value; }, row.value);
  }
  entry["origin"] = row.origin;
  if (row.is_auto) {
    entry["auto"] = true;
  }
  return entry;
}

std::string cgroup_comment(const os::CgroupLimits& cgroup) {
  std::string text;
  if (cgroup.memory_bytes.has_value()) {
    const std::uint64_t mib = *cgroup.memory_bytes >> 20U;
    const bool in_gib = mib % 1024 == 0;
    text += fmt::format("# The cgroup allows {} {} of memory.\n", in_gib ? mib / 1024 : mib,
                        in_gib ? "GiB" : "MiB");
  }
  if (cgroup.cpu_millicores.has_value()) {
    text += fmt::format("# The cgroup allows {} millicores.\n", *cgroup.cpu_millicores);
  }
  return cgroup.any() ? text : "# No limit of a cgroup was found.\n";
}

nlohmann::ordered_json number_or_null(std::optional<std::uint64_t> number) {
  return number.has_value() ? nlohmann::ordered_json(*number) : nlohmann::ordered_json();
}

}  // namespace

std::string show_toml(const LoadedConfig& loaded, Shown shown) {
  std::string text =
      fmt::format("# The profile is `{}`.\n", description_of(loaded.config.profile).name);
  if (shown == Shown::kAll || loaded.config.cgroup.any()) {
    text += cgroup_comment(loaded.config.cgroup);
  }
  for (const Table& table : tables_of(loaded, shown)) {
    if (table.section->repeatable()) {
      fmt::format_to(std::back_inserter(text), "\n[[{}]]\n", table.section->name);
    } else if (!table.section->name.empty()) {
      fmt::format_to(std::back_inserter(text), "\n[{}]\n", table.section->name);
    } else {
      text += '\n';
    }
    for (const Row& row : table.rows) {
      text += printable(in_one_line(line_of(row))) + '\n';
    }
  }
  return text;
}

std::string show_json(const LoadedConfig& loaded, Shown shown) {
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const Table& table : tables_of(loaded, shown)) {
    for (const Row& row : table.rows) {
      list.push_back(json_of(row, table.section->repeatable()));
    }
  }
  nlohmann::ordered_json shown_config;
  shown_config["profile"] = description_of(loaded.config.profile).name;
  shown_config["cgroup"]["memory_bytes"] = number_or_null(loaded.config.cgroup.memory_bytes);
  shown_config["cgroup"]["cpu_millicores"] = number_or_null(loaded.config.cgroup.cpu_millicores);
  shown_config["options"] = std::move(list);
  // Invalid UTF-8 in a path is replaced. ASCII output keeps C1 controls away from a terminal.
  return shown_config.dump(2, ' ', true, nlohmann::ordered_json::error_handler_t::replace) + '\n';
}

}  // namespace godwit::config
