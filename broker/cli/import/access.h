// Decides who may connect and what they may do after an import.
//
// Mosquitto can have different users and rules on each listener, but Godwit has one set for all.
// The import takes the set that serves the most listeners without allowing more on any of them. It
// leaves out each listener on which that set would allow more.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/cli/import/conf.h"
#include "broker/cli/import/listeners.h"

namespace godwit::cli {

struct ImportedAccess {
  bool allows_anonymous = false;
  std::optional<std::string> passwords;  // The text of the password file, if one is needed.
  std::optional<std::string> rules;      // The text of the rules file, if one is needed.
};

// `listeners` must not be empty. Listeners that are left out are removed from it, but at least one
// stays.
[[nodiscard]] ImportedAccess import_access(MosquittoConf& conf,
                                           std::vector<ImportedListener>& listeners,
                                           ImportNotes& notes);

}  // namespace godwit::cli
