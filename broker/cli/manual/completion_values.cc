#include "broker/cli/manual/completion_values.h"

#include <algorithm>

#include "broker/config/options/table.h"

namespace godwit::cli {

CompletedBy completed_by(const ArgumentInfo& argument) {
  if (!argument.choices.empty()) {
    return CompletedBy::kChoices;
  }
  if (std::ranges::find(argument.names, "--set") != argument.names.end()) {
    return CompletedBy::kOptionNames;
  }
  if (argument.placeholder == "FOLDER") {
    return CompletedBy::kFolders;
  }
  const bool file = argument.placeholder == "FILE" ||
                    std::ranges::find(argument.names, "FILE") != argument.names.end();
  return file ? CompletedBy::kFiles : CompletedBy::kNothing;
}

std::vector<std::string> completed_option_names() {
  std::vector<std::string> names;
  for (const config::Option& option : config::options()) {
    names.emplace_back(option.name);
  }
  return names;
}

std::string word_list(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) {
    text += (text.empty() ? "" : " ") + word;
  }
  return text;
}

}  // namespace godwit::cli
