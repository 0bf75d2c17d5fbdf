#include "broker/cli/import/settings.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <string_view>
#include <utility>

#include "base/os/user_file.h"
#include "broker/cli/import/plugins.h"
#include "broker/config/sources/value.h"

namespace godwit::cli {
namespace {

// A numeric option of Mosquitto that maps directly to an option of Godwit.
struct ImportedLimit {
  std::string_view theirs;
  std::string_view ours;
  bool zero_is_unlimited;
};

constexpr std::array kImportedLimits = {
    ImportedLimit{"max_inflight_messages", "limits.send_window_max", true},
    ImportedLimit{"max_keepalive", "limits.keep_alive_seconds_max", false},
    ImportedLimit{"max_packet_size", "limits.maximum_packet_size", true},
    ImportedLimit{"max_queued_bytes", "limits.queue_bytes_max", true},
    ImportedLimit{"max_queued_messages", "limits.queue_messages_max", true},
    ImportedLimit{"memory_limit", "limits.memory_budget_bytes", true},
    ImportedLimit{"sys_interval", "sys_interval_seconds", false},
};

// A packet may have this many bytes in addition to a payload of message_size_limit.
constexpr std::int64_t kPayloadMarginBytes = 1'024;

bool is_writable_folder(const std::string& path) {
  return ::access((path + "/.").c_str(), W_OK | X_OK) == 0;
}

class SettingsTranslator {
 public:
  SettingsTranslator(MosquittoConf& conf, const std::vector<ImportedListener>& listeners,
                     ImportNotes& notes)
      : conf_(conf), listeners_(listeners), notes_(notes) {}

  ImportedSettings translate() {
    for (const ImportedLimit& limit : kImportedLimits) {
      if (const Directive* line = conf_.take(limit.theirs)) {
        const bool is_unlimited = limit.zero_is_unlimited && line->number <= 0;
        set_number(*line, limit.ours,
                   is_unlimited ? config::find_option(limit.ours)->max : line->number);
      }
    }
    if (const Directive* line = conf_.take("retain_available")) {
      settings_["mqtt.retained_messages"] = line->number != 0;
    }
    translate_payload_size();
    translate_expiration();
    translate_lowest({"max_qos", "maximum_qos"}, "mqtt.maximum_qos", 2);
    translate_lowest({"max_topic_alias"}, "limits.topic_alias_maximum", 10);
    translate_connections();
    translate_persistence();
    translate_log_types();
    note_defaults();
    return std::move(settings_);
  }

 private:
  void set_number(const Directive& line, std::string_view ours, std::int64_t wanted) {
    const config::Option& option = *config::find_option(ours);
    const std::int64_t number = std::clamp(wanted, option.min, option.max);
    settings_[std::string(ours)] = number;
    if (number != wanted) {
      notes_.add(number > wanted ? NoteKind::kAllowsMore : NoteKind::kDiffers, line.place,
                 fmt::format("{}: {} takes {}, so it is {}", line.name, ours,
                             config::bounds_text(option), config::value_text(option, number)));
    }
  }

  void translate_payload_size() {
    constexpr std::string_view kOurs = "limits.maximum_packet_size";
    const Directive* line = conf_.take("message_size_limit");
    if (line == nullptr) {
      return;
    }
    const auto earlier = settings_.find(kOurs);
    std::int64_t size = earlier == settings_.end() ? config::find_option(kOurs)->max
                                                   : std::get<std::int64_t>(earlier->second);
    if (line->number > 0 && line->number < size) {
      size = std::min(size, line->number + kPayloadMarginBytes);
      notes_.add(NoteKind::kAllowsMore, line->place,
                 fmt::format("message_size_limit: Godwit bounds the whole packet, not the payload. "
                             "{} is {}, and a larger packet closes its connection",
                             kOurs, size));
    }
    set_number(*line, kOurs, size);
  }

  void translate_expiration() {
    constexpr std::string_view kUnits = "shdwmy";
    constexpr std::array<std::int64_t, 6> kSeconds = {1,       3'600,     86'400,
                                                      604'800, 2'592'000, 31'536'000};
    const Directive* line = conf_.take("persistent_client_expiration");
    if (line == nullptr) {
      return;
    }
    std::string_view rest = line->value;
    const std::string_view word = take_first_word(rest);
    const std::size_t unit = kUnits.find(word.back());
    const std::int64_t count = config::parse_integer(word.substr(0, word.size() - 1)).value_or(0);
    if (unit == std::string_view::npos || count <= 0) {
      return notes_.add_mistake(
          line->place,
          "persistent_client_expiration takes a number and h, d, w, m or y, as in 14d");
    }
    set_number(*line, "limits.session_expiry_seconds_max",
               std::min<std::int64_t>(count, std::int64_t{1} << 33U) * kSeconds.at(unit));
  }

  // Takes the lowest value, because Godwit has one value where Mosquitto has one per listener.
  void translate_lowest(const std::vector<std::string_view>& names, std::string_view ours,
                        std::int64_t usual) {
    const Directive* any = nullptr;
    std::vector<std::int64_t> values;
    for (const ImportedListener& listener : listeners_) {
      values.push_back(usual);
      for (const std::string_view name : names) {
        if (const Directive* line = conf_.take(name, listener.index)) {
          any = line;
          values.back() = line->number;
        }
      }
    }
    if (any == nullptr) {
      return;
    }
    const auto [lowest, highest] = std::ranges::minmax(values);
    set_number(*any, ours, lowest);
    if (lowest != highest) {
      notes_.add(
          NoteKind::kDiffers, any->place,
          fmt::format("{}: the lowest value, {}, holds for all listeners", any->name, lowest));
    }
  }

  void translate_connections() {
    constexpr std::string_view kOurs = "limits.connections_max";
    std::vector<const Directive*> bounded;
    std::int64_t sum = 0;
    for (const ImportedListener& listener : listeners_) {
      const Directive* line = conf_.take("max_connections", listener.index);
      if (line != nullptr && line->number > 0) {
        bounded.push_back(line);
        sum += std::min(line->number, config::find_option(kOurs)->max + 1);
      }
    }
    const bool is_bounded = bounded.size() == listeners_.size();
    const Directive* global = conf_.take("global_max_connections");
    std::string_view outcome = "keeps its default";
    if (global != nullptr && global->number > 0 && (!is_bounded || global->number < sum)) {
      set_number(*global, kOurs, global->number);
      outcome = "is global_max_connections";
    } else if (is_bounded) {
      set_number(*bounded.front(), kOurs, sum);
      outcome = "is their sum";
    }
    for (std::size_t i = 0; i < bounded.size() && listeners_.size() > 1; ++i) {
      notes_.add(
          NoteKind::kAllowsMore, bounded[i]->place,
          fmt::format("max_connections: {} counts all listeners together, and {}", kOurs, outcome));
    }
  }

  const Directive* persistence_plugin() {
    for (const ImportedListener& listener : listeners_) {
      for (const MosquittoPlugin& plugin : take_plugins(conf_, listener.index)) {
        if (plugin.stands_for == "persistence") {
          return plugin.line;
        }
      }
    }
    return nullptr;
  }

  void translate_persistence() {
    const Directive* line = conf_.take("persistence");
    line = line == nullptr ? conf_.take("retained_persistence") : line;
    if (const Directive* plugin = persistence_plugin()) {
      line = plugin;
    } else if (line == nullptr || line->number == 0) {
      settings_["storage.enabled"] = false;
      return notes_.add(NoteKind::kNotNeeded, line == nullptr ? "" : line->place,
                        "persistence is off, so storage.enabled is false and a restart loses "
                        "sessions and retained messages, as before unless a plugin stored them; "
                        "remove that line to keep them");
    }
    const auto usual =
        std::get<std::string>(config::default_value(*config::find_option("storage.directory")));
    std::string directory = usual;
    const Directive* location = conf_.take("persistence_location");
    // The folder of Mosquitto's package belongs to its user, and is removed with the package.
    if (location != nullptr && location->value.starts_with('/') &&
        !location->value.starts_with("/var/lib/mosquitto") && is_writable_folder(location->value)) {
      directory = (std::filesystem::path(location->value) / "godwit-data").string();
    } else if (!is_writable_folder(os::file_exists(usual)
                                       ? usual
                                       : std::filesystem::path(usual).parent_path().string())) {
      directory = "godwit-data";
    }
    settings_["storage.directory"] = directory;
    notes_.add(
        NoteKind::kLeftOut, line->place,
        fmt::format("persistence: the sessions and retained messages in Mosquitto's database "
                    "are not read; Godwit keeps its own in {}",
                    directory));
  }

  void translate_log_types() {
    constexpr std::array<std::string_view, 5> kLevels = {"debug", "info", "warn", "error", "off"};
    constexpr std::array<std::pair<std::string_view, std::size_t>, 7> kTypes = {{{"all", 0},
                                                                                 {"debug", 0},
                                                                                 {"information", 1},
                                                                                 {"notice", 1},
                                                                                 {"warning", 2},
                                                                                 {"error", 3},
                                                                                 {"none", 4}}};
    std::optional<std::size_t> lowest;
    for (const Directive* line : conf_.take_all("log_type")) {
      std::string_view rest = line->value;
      const auto* type = std::ranges::find(kTypes, take_first_word(rest),
                                           &std::pair<std::string_view, std::size_t>::first);
      if (type == kTypes.end()) {
        notes_.add(NoteKind::kLeftOut, line->place, "log_type: Godwit's log has only levels");
      } else {
        lowest = std::min(lowest.value_or(type->second), type->second);
      }
    }
    if (lowest) {
      settings_["log.level"] = std::string(kLevels.at(*lowest));
    }
  }

  void note_defaults() {
    const auto default_of = [](std::string_view name) {
      return config::default_text(*config::find_option(name));
    };
    if (!settings_.contains("limits.maximum_packet_size")) {
      notes_.add(NoteKind::kDiffers, {},
                 fmt::format("packets had no size limit, or 2,000,000 bytes since Mosquitto 2.1, "
                             "and now limits.maximum_packet_size is {}",
                             default_of("limits.maximum_packet_size")));
    }
    notes_.add(NoteKind::kDiffers, {},
               fmt::format("a full queue drops its oldest message, not the newest. Limits that the "
                           "file does not name have Godwit's defaults, such as {} queued messages",
                           default_of("limits.queue_messages_max")));
    const auto http =
        std::get<std::string>(config::default_value(*config::find_option("http.bind")));
    const bool is_taken = std::ranges::any_of(listeners_, [&](const ImportedListener& listener) {
      return listener.bind.ends_with(http.substr(http.rfind(':')));
    });
    if (is_taken) {
      settings_["http.bind"] = std::string("off");
    } else {
      notes_.add(NoteKind::kAllowsMore, {},
                 fmt::format("Godwit serves metrics and health checks on {} without a login; "
                             "http.bind = \"off\" closes that",
                             http));
    }
  }

  MosquittoConf& conf_;
  const std::vector<ImportedListener>& listeners_;
  ImportNotes& notes_;
  ImportedSettings settings_;
};

}  // namespace

ImportedSettings import_settings(MosquittoConf& conf,
                                 const std::vector<ImportedListener>& listeners,
                                 ImportNotes& notes) {
  return SettingsTranslator(conf, listeners, notes).translate();
}

}  // namespace godwit::cli
