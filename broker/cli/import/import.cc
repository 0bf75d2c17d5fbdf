#include "broker/cli/import/import.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "base/encoding/plain_text.h"
#include "base/os/user_file.h"
#include "broker/access/rules/policy.h"
#include "broker/cli/import/access.h"
#include "broker/cli/import/acl.h"
#include "broker/cli/import/bridges.h"
#include "broker/cli/import/passwords.h"
#include "broker/cli/import/settings.h"
#include "broker/config/print/report.h"

namespace godwit::cli {
namespace {

// Mosquitto has no files with these names, so they can be written into its folder.
constexpr const char* kImportedConfig = "godwit.toml";
constexpr const char* kImportedPasswords = "godwit.passwords";
constexpr const char* kImportedRules = "godwit.rules";

struct Translation {
  std::vector<std::pair<std::string, std::string>> files;  // Name and text.
  std::vector<std::string> sources;                        // Input files, which are never replaced.
  std::string_view next_step;  // Format string that takes the last path.
};

enum class MosquittoFile : std::uint8_t { kConf, kAcl, kPasswords, kUnknown };

// `user` and `topic` occur in both a configuration and an ACL file, but a configuration has topics
// only in a bridge. If the lines are ambiguous, the file's name decides.
MosquittoFile kind_of_file(const std::string& file, const std::vector<ImportLine>& lines) {
  bool has_topics = false;
  bool has_options = false;
  bool has_hashes = false;
  bool has_only_users = true;
  for (const ImportLine& line : lines) {
    std::string_view rest = line.text;
    const std::string_view word = take_first_word(rest);
    if (word == "connection") {
      return MosquittoFile::kConf;
    }
    has_only_users = has_only_users && word == "user";
    if (word == "topic" || word == "pattern") {
      has_topics = true;
    } else if (line.text.contains(":$6$") || line.text.contains(":$7$") ||
               line.text.contains(":$argon2id$")) {
      has_hashes = true;
    } else if (word != "user" && find_mosquitto_option(word) != nullptr) {
      has_options = has_options || !rest.starts_with('=');  // A line with `=` would be TOML.
    }
  }
  const std::string name = in_lower_case(std::filesystem::path(file).filename().string());
  if (has_topics || (has_only_users && name.contains("acl"))) {
    return MosquittoFile::kAcl;
  }
  if (has_options || has_only_users) {
    return MosquittoFile::kConf;
  }
  return has_hashes ? MosquittoFile::kPasswords : MosquittoFile::kUnknown;
}

std::string imported_toml(const ImportedSettings& settings,
                          const std::vector<ImportedListener>& listeners) {
  std::string text = "# Translated from a mosquitto.conf by `godwit import mosquitto`.\n";
  const auto add_section = [&](const config::Section& section) {
    std::string rows;
    for (const auto& [name, value] : settings) {
      const config::Option& option = *config::find_option(name);
      if (config::section_of(option).name == section.name) {
        rows += fmt::format("{} = {}\n", config::key_of(option), config::value_text(option, value));
      }
    }
    if (!rows.empty()) {
      text += section.name.empty() ? "\n" + rows : fmt::format("\n[{}]\n{}", section.name, rows);
    }
  };
  for (const config::Section& section : config::sections()) {
    add_section(section);
    for (const ImportedListener& listener : listeners) {
      if (listener.section != section.name) {
        continue;
      }
      text +=
          fmt::format("\n[[{}]]\nbind = {}\n", section.name, config::quoted_text(listener.bind));
      for (const auto& [key, value] : listener.options) {
        const bool is_flag =
            config::find_option(listener.section + '.' + key)->type == config::OptionType::kBoolean;
        text += fmt::format("{} = {}\n", key, is_flag ? value : config::quoted_text(value));
      }
    }
  }
  for (const ImportedTenant& tenant : tenants_of_listeners(listeners)) {
    text += fmt::format("\n[[tenant]]\nname = {}\nlistener = {}\nmount = {}\n",
                        config::quoted_text(tenant.name), config::quoted_text(tenant.listener()),
                        config::quoted_text(tenant.mount));
  }
  return text;
}

Translation translate_conf(const std::string& file, const std::vector<ImportLine>& lines,
                           ImportNotes& notes) {
  MosquittoConf conf(file, lines, notes);
  if (!notes.mistakes().empty()) {
    return {};
  }
  std::vector<ImportedListener> listeners = import_listeners(conf, notes);
  if (listeners.empty()) {
    notes.add_mistake(file, "none of its listeners can be carried over");
    return {};
  }
  ImportedAccess access = import_access(conf, listeners, notes);
  if (!notes.mistakes().empty()) {
    return {};
  }
  ImportedSettings settings = import_settings(conf, listeners, notes);
  const Directive* checks_source = conf.take("check_retain_source");
  if (access.rules && (checks_source == nullptr || checks_source->number != 0)) {
    notes.add(NoteKind::kAllowsMore, checks_source == nullptr ? "" : checks_source->place,
              "check_retain_source: a retained message is still delivered after its publisher has "
              "lost the right to its topic");
  } else if (checks_source != nullptr) {
    notes.add(NoteKind::kNotNeeded, checks_source->place,
              "check_retain_source: it changes nothing here");
  }
  const ImportedBridges bridges = import_bridges(conf, notes);
  conf.note_the_rest();

  Translation translation{bridges.password_files, conf.sources(),
                          "Start the broker with: godwit serve --config {}"};
  settings["access.allow_anonymous"] = access.allows_anonymous;
  // The clients of a listener without a mount_point have no tenant, and must stay welcome.
  if (std::ranges::none_of(listeners, [](const auto& one) { return one.tenant.name.empty(); })) {
    settings["tenants.required"] = true;
  }
  if (access.passwords) {
    settings["access.password_file"] = std::string(kImportedPasswords);
    translation.files.emplace_back(kImportedPasswords, std::move(*access.passwords));
  }
  if (access.rules) {
    settings["access.rules_file"] = std::string(kImportedRules);
    translation.files.emplace_back(kImportedRules, std::move(*access.rules));
  }
  // The configuration comes last, so that it never names a file that is not written yet.
  translation.files.emplace_back(kImportedConfig,
                                 imported_toml(settings, listeners) + bridges.tables);
  return translation;
}

Translation translate_file(const std::string& file, std::string_view text, ImportNotes& notes) {
  const std::vector<ImportLine> lines = import_lines(text, file, notes);
  switch (kind_of_file(file, lines)) {
    case MosquittoFile::kConf:
      return translate_conf(file, lines, notes);
    case MosquittoFile::kAcl:
      return {{{kImportedRules, import_acl(lines, {}, notes)}},
              {file},
              "Name it as access.rules_file, or with: --rules-file {}"};
    case MosquittoFile::kPasswords:
      return {{{kImportedPasswords, import_passwords(lines, notes).text()}},
              {file},
              "Name it as access.password_file, or with: --password-file {}"};
    case MosquittoFile::kUnknown:
      break;
  }
  notes.add_mistake(file, "is neither a mosquitto.conf nor an ACL or password file of Mosquitto");
  return {};
}

// Parses the texts as a start would. The listeners' files and the passwords are checked already.
Problems check_translation(const Translation& translation) {
  Problems problems;
  for (const auto& [name, text] : translation.files) {
    if (name == kImportedRules) {
      if (const auto policy = access::Policy::parse(text, name); !policy) {
        config::add_problems(policy.error(), problems);
      }
    } else if (name == kImportedConfig) {
      config::ConfigSources sources{.file = std::nullopt};
      config::read_toml(text, name, sources.flags, sources.problems);
      if (const auto config = config::load_config(sources); !config) {
        config::add_problems(config.error(), problems);
      }
    }
  }
  for (Error& problem : problems) {
    problem.text = "the translation cannot be used: " + printable(problem.text);
  }
  return problems;
}

// Returns why the file may not be written, or an empty text.
std::string_view obstacle(const std::string& path, const Translation& translation, bool force) {
  std::error_code error;
  if (!std::filesystem::exists(std::filesystem::symlink_status(path, error))) {
    return {};
  }
  const bool is_source = std::ranges::any_of(translation.sources, [&](const std::string& source) {
    return std::filesystem::equivalent(source, path, error);
  });
  if (is_source) {
    return "is one of the files that are imported; choose another folder with --output";
  }
  if (!std::filesystem::is_regular_file(path, error)) {
    return "is in the way, and is no regular file";
  }
  return force ? "" : "exists already; --force replaces it, and --output names another folder";
}

// Returns the lines that say what was written.
Result<std::string, Problems> write_translation(const Translation& translation,
                                                const ImportCommand& command) {
  const std::filesystem::path folder(command.output);
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) {
    return fail(Problems{{fmt::format("{}: cannot make the folder: {}", printable(command.output),
                                      error.message())}});
  }
  const os::FolderLock lock((folder / kImportedConfig).string());
  Problems problems;
  for (const auto& file : translation.files) {
    const std::string path = (folder / file.first).string();
    if (const std::string_view why = obstacle(path, translation, command.force); !why.empty()) {
      problems.push_back({fmt::format("{}: {}", printable(path), why)});
    }
  }
  if (!problems.empty()) {
    return fail(std::move(problems));
  }
  std::string said;
  std::string path;
  for (const auto& [name, text] : translation.files) {
    path = (folder / name).string();
    if (auto written = os::replace_file(path, text); !written) {
      return fail(Problems{written.error()});
    }
    said += fmt::format("Wrote {}\n", printable(path));
  }
  return said + fmt::format(fmt::runtime(translation.next_step), printable(path)) + '\n';
}

}  // namespace

Result<std::string, Problems> import_mosquitto(const ImportCommand& command) {
  const auto text = os::read_text_file(command.file, kImportFileBytesMax);
  if (!text) {
    return fail(Problems{text.error()});
  }
  ImportNotes notes;
  const Translation translation = translate_file(command.file, *text, notes);
  if (!notes.mistakes().empty()) {
    // The error also lists the lines that were left out, because they may be its cause.
    Problems problems = notes.mistakes();
    for (const std::string& line : notes.of(NoteKind::kLeftOut)) {
      problems.push_back({"not carried over: " + line});
    }
    return fail(std::move(problems));
  }
  if (Problems problems = check_translation(translation); !problems.empty()) {
    return fail(std::move(problems));
  }
  auto said = write_translation(translation, command);
  if (said) {
    *said += notes.text();
  }
  return said;
}

int run_command(const ImportCommand& command) {
  const auto summary = import_mosquitto(command);
  return summary ? print_text(*summary) : config::report(summary.error());
}

}  // namespace godwit::cli
