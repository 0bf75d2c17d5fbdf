#include "broker/cli/import/conf.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <system_error>
#include <tuple>
#include <utility>

#include "base/os/user_file.h"
#include "broker/config/sources/value.h"

namespace godwit::cli {
namespace {

constexpr std::size_t kDirectivesMax = 100'000;
constexpr std::size_t kIncludedFilesMax = 10'000;
constexpr std::size_t kPluginLinesMax = 1'000;
constexpr std::size_t kImportPathBytesMax = 4'096;

// Mosquitto reads A.conf, a.conf, B.conf, b.conf in this order.
bool is_included_before(const std::string& a, const std::string& b) {
  const auto key = [](char letter) {
    return std::pair(letter >= 'a' && letter <= 'z' ? letter - 'a' + 'A' : int{letter}, letter);
  };
  return std::ranges::lexicographical_compare(a, b, {}, key, key);
}

Result<std::vector<std::string>> included_files(const std::string& folder) {
  std::vector<std::string> files;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    if (entry->path().extension() != ".conf") {
      continue;
    }
    if (files.size() == kIncludedFilesMax) {
      return fail(Error{fmt::format("{} has more than {} files", folder, kIncludedFilesMax)});
    }
    files.push_back(entry->path().string());
  }
  if (error) {
    return fail(Error{fmt::format("{}: {}", folder, error.message())});
  }
  std::ranges::sort(files, is_included_before);
  return files;
}

// A line that is not an option may be a secret, so only text that looks like a name is shown.
std::string shown_name(const std::string& name) {
  const bool is_name =
      name.size() <= 64 &&
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_.") == std::string::npos;
  return is_name ? name : "this line";
}

bool is_plugin_option(const Directive& directive) {
  return directive.name.starts_with("plugin_opt_") || directive.name.starts_with("auth_opt_");
}

}  // namespace

MosquittoConf::MosquittoConf(const std::string& file, const std::vector<ImportLine>& lines,
                             ImportNotes& notes)
    : notes_(notes), folder_(std::filesystem::path(file).parent_path().string()), sources_{file} {
  read_lines(lines, false);
  is_per_listener_ = take_flag("per_listener_settings");
  number_plugins();
}

void MosquittoConf::read_lines(const std::vector<ImportLine>& lines, bool is_included) {
  std::size_t listener = 0;  // As in Mosquitto, each file begins with the default listener.
  for (const ImportLine& line : lines) {
    if (directives_.size() >= kDirectivesMax) {
      return notes_.add_mistake(line.place,
                                fmt::format("there are more than {} options", kDirectivesMax));
    }
    std::string_view value = line.text;
    const std::string name(take_first_word(value));
    if (name == "listener") {
      listener = ++listener_lines_;
    }
    Directive directive{.place = line.place,
                        .name = name,
                        .value = std::string(value),
                        .option = find_mosquitto_option(name),
                        .listener = name == "port" || name == "bind_address" ? 0 : listener};
    if (directive.option != nullptr) {
      read_value(directive);
    }
    if (name != "include_dir") {
      directives_.push_back(std::move(directive));
    } else if (is_included) {
      notes_.add(NoteKind::kNotNeeded, line.place,
                 "include_dir: Mosquitto follows it only in the main file");
    } else if (!value.empty()) {
      include(directive);
    }
  }
}

// Like Mosquitto, this reads only the first word of a boolean or a number.
void MosquittoConf::read_value(Directive& directive) {
  std::string_view rest = directive.value;
  const std::string_view word = take_first_word(rest);
  const MosquittoOption::Type type = directive.option->type;
  std::string_view wrong;
  if (type == MosquittoOption::Type::kBoolean) {
    directive.number = word == "true" || word == "1" ? 1 : 0;
    wrong = directive.number == 1 || word == "false" || word == "0" ? "" : "is true or false";
    directive.value = directive.number == 1 ? "true" : "false";
  } else if (type == MosquittoOption::Type::kNumber) {
    const std::optional<std::int64_t> number = config::parse_integer(word);
    directive.number = number.value_or(0);
    wrong = number ? "" : "takes a whole number";
    directive.value = std::to_string(directive.number);
  } else if (word.empty() && directive.option->scope != MosquittoOption::Scope::kBridge) {
    wrong = "needs a value";
  }
  if (!wrong.empty()) {
    notes_.add_mistake(directive.place, fmt::format("{} {}", directive.name, wrong));
  }
}

void MosquittoConf::include(const Directive& directive) {
  const auto folder = locate(directive);
  if (!folder) {
    return notes_.add_mistake(directive.place, folder.error().text);
  }
  const auto files = included_files(*folder);
  if (!files) {
    return notes_.add_mistake(directive.place, files.error().text);
  }
  for (const std::string& file : *files) {
    std::error_code error;
    if (!std::filesystem::is_regular_file(file, error)) {
      notes_.add_mistake(directive.place, fmt::format("{} is no regular file", file));
      continue;
    }
    const auto text = os::read_text_file(file, kImportFileBytesMax);
    if (!text) {
      notes_.add_mistake(directive.place, text.error().text);
      continue;
    }
    included_bytes_ += text->size();
    if (included_bytes_ > kImportFileBytesMax || sources_.size() > kIncludedFilesMax) {
      return notes_.add_mistake(directive.place, "the included files are too many or too large");
    }
    sources_.push_back(file);
    read_lines(import_lines(*text, file, notes_), true);
  }
}

// As in Mosquitto, an option belongs to the plugin that was loaded or used last.
void MosquittoConf::number_plugins() {
  std::map<std::string_view, std::size_t> named;
  std::size_t current = 0;
  std::size_t count = 0;
  for (std::size_t i = 0; i < directives_.size(); ++i) {
    Directive& line = directives_[i];
    std::string_view rest = line.value;
    const std::string_view name = take_first_word(rest);
    if (line.name == "plugin_use") {
      current = named.contains(name) ? named.at(name) : 0;
      if (current == 0) {
        notes_.add_mistake(line.place, "plugin_use needs a plugin_load of that name before it");
      }
    } else if (line.name == "plugin_load" || line.name == "plugin" || line.name == "auth_plugin" ||
               line.name == "global_plugin") {
      plugin_lines_.push_back(i);
      current = plugin_lines_.size();
      if (line.name == "plugin_load" && (rest.empty() || !named.emplace(name, current).second)) {
        notes_.add_mistake(line.place, "plugin_load takes a new name and a path");
      }
    } else if (!is_plugin_option(line)) {
      continue;
    }
    line.plugin = current;
    if (++count > kPluginLinesMax) {
      return notes_.add_mistake(
          line.place, fmt::format("more than {} lines are about plugins", kPluginLinesMax));
    }
  }
}

std::vector<std::vector<const Directive*>> MosquittoConf::take_bridges() {
  std::vector<std::vector<const Directive*>> bridges;
  for (Directive& directive : directives_) {
    if (directive.name == "connection") {
      bridges.emplace_back();
    }
    if (!bridges.empty() && directive.option != nullptr &&
        directive.option->scope == MosquittoOption::Scope::kBridge) {
      directive.is_taken = true;
      bridges.back().push_back(&directive);
    }
  }
  return bridges;
}

bool MosquittoConf::belongs_to_listener(const Directive& directive) const {
  return directive.option != nullptr &&
         (directive.option->scope == MosquittoOption::Scope::kListener ||
          (directive.option->scope == MosquittoOption::Scope::kSecurity && is_per_listener_));
}

const Directive* MosquittoConf::take(std::string_view name, std::size_t listener) {
  for (auto line = directives_.rbegin(); line != directives_.rend(); ++line) {
    if (line->name == name && (line->listener == listener || !belongs_to_listener(*line))) {
      line->is_taken = true;
      return &*line;
    }
  }
  return nullptr;
}

bool MosquittoConf::take_flag(std::string_view name, std::size_t listener) {
  const Directive* directive = take(name, listener);
  return directive != nullptr && directive->number != 0;
}

std::vector<const Directive*> MosquittoConf::take_all(std::string_view name, std::size_t listener) {
  std::vector<const Directive*> all;
  for (Directive& directive : directives_) {
    if (directive.name == name &&
        (directive.listener == listener || !belongs_to_listener(directive))) {
      directive.is_taken = true;
      all.push_back(&directive);
    }
  }
  return all;
}

const Directive& MosquittoConf::take_plugin(std::size_t plugin) {
  Directive& line = directives_[plugin_lines_.at(plugin - 1)];
  line.is_taken = true;
  return line;
}

std::vector<const Directive*> MosquittoConf::take_plugin_options(std::size_t plugin) {
  std::vector<const Directive*> all;
  for (Directive& directive : directives_) {
    if (directive.plugin == plugin && is_plugin_option(directive)) {
      directive.is_taken = true;
      all.push_back(&directive);
    }
  }
  return all;
}

std::string MosquittoConf::take_listener(std::size_t listener) {
  std::set<std::string> names;
  for (Directive& directive : directives_) {
    if (directive.listener == listener && belongs_to_listener(directive)) {
      directive.is_taken = true;
      names.insert(directive.name);
    }
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

bool MosquittoConf::has_lines_of(std::size_t listener) const {
  return std::ranges::any_of(directives_, [&](const Directive& directive) {
    return directive.listener == listener && belongs_to_listener(directive);
  });
}

Result<std::string> MosquittoConf::locate(const Directive& directive) {
  if (directive.value.size() > kImportPathBytesMax || directive.value.contains('\0')) {
    return fail(Error{fmt::format("{} is no path", directive.name)});
  }
  std::string slashed = directive.value;
  std::ranges::replace(slashed, '\\', '/');  // The path may come from Windows.
  const std::filesystem::path folder(folder_);
  std::vector<std::filesystem::path> candidates = {folder / directive.value, directive.value};
  for (std::size_t slash = slashed.find('/'); slash != std::string::npos;
       slash = slashed.find('/', slash + 1)) {
    if (slash + 1 < slashed.size() && slashed[slash + 1] != '/') {
      candidates.push_back(folder / slashed.substr(slash + 1));
    }
  }
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    std::error_code error;
    std::string path = std::filesystem::canonical(candidates[i], error).string();
    if (error == std::errc::no_such_file_or_directory || error == std::errc::not_a_directory) {
      continue;
    }
    if (error) {
      return fail(Error{fmt::format("{}: {}", candidates[i].string(), error.message())});
    }
    if (i >= 2 && std::ranges::find(sources_, path) == sources_.end()) {
      notes_.add(NoteKind::kDiffers, directive.place,
                 fmt::format("{} does not exist here, so {} is used", directive.value, path));
    }
    sources_.push_back(path);
    return path;
  }
  return fail(Error{fmt::format("{} {} does not exist, here or beside the configuration",
                                directive.name, directive.value)});
}

void MosquittoConf::note_the_rest() {
  std::set<std::tuple<std::string, std::size_t, std::size_t>> taken;
  const auto key = [this](const Directive& directive) {
    return std::tuple(directive.name, belongs_to_listener(directive) ? directive.listener : 0,
                      directive.plugin);
  };
  for (const Directive& directive : directives_) {
    if (directive.is_taken) {
      taken.insert(key(directive));
    }
  }
  for (const Directive& directive : directives_) {
    const MosquittoOption* option = directive.option;
    if (directive.is_taken) {
      continue;
    }
    const auto note = [&](NoteKind kind, std::string_view why) {
      notes_.add(kind, directive.place, fmt::format("{}: {}", shown_name(directive.name), why));
    };
    if (option == nullptr) {
      note(NoteKind::kAllowsMore, kWhyUnknownOption);
    } else if (taken.contains(key(directive))) {
      note(NoteKind::kLeftOut, "another line sets the same option, and that one counts");
    } else if (!option->as_godwit.empty() && directive.value == option->as_godwit) {
      note(NoteKind::kNotNeeded, "Godwit always behaves so");
    } else {
      note(option->kind, option->why);
    }
  }
}

}  // namespace godwit::cli
