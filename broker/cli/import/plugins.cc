#include "broker/cli/import/plugins.h"

#include <fmt/format.h>

namespace godwit::cli {
namespace {

std::string_view option_of_plugin(const Directive& load) {
  std::string_view path = load.value;
  if (load.name == "plugin_load") {
    take_first_word(path);
  }
  path = without_blanks_around(path.substr(0, path.find('#')));
  const std::string_view file = path.substr(path.find_last_of("/\\") + 1);
  const std::string_view library = file.substr(0, file.rfind('.'));
  if (library == "mosquitto_password_file") {
    return "password_file";
  }
  if (library == "mosquitto_acl_file") {
    return "acl_file";
  }
  return library == "mosquitto_persist_sqlite" ? "persistence" : "";
}

}  // namespace

std::vector<MosquittoPlugin> take_plugins(MosquittoConf& conf, std::size_t listener) {
  std::vector<MosquittoPlugin> plugins;
  for (const std::string_view name : {"global_plugin", "plugin", "auth_plugin", "plugin_use"}) {
    for (const Directive* line : conf.take_all(name, listener)) {
      plugins.push_back({line, option_of_plugin(conf.take_plugin(line->plugin))});
    }
  }
  return plugins;
}

const Directive* take_plugin_file(MosquittoConf& conf, const MosquittoPlugin& plugin,
                                  ImportNotes& notes) {
  if (!plugin.stands_for.ends_with("_file")) {
    return nullptr;
  }
  const Directive* file = nullptr;
  for (const Directive* line : conf.take_plugin_options(plugin.line->plugin)) {
    if (line->name != fmt::format("plugin_opt_{}", plugin.stands_for) &&
        line->name != fmt::format("auth_opt_{}", plugin.stands_for)) {
      notes.add(NoteKind::kAllowsMore, line->place, kWhyUnknownOption);
    } else if (file == nullptr) {
      file = line;
    } else {
      notes.add(NoteKind::kAllowsMore, line->place,
                fmt::format("{}: only the plugin's first file is read", line->name));
    }
  }
  return file;
}

}  // namespace godwit::cli
