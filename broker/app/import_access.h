// Decides who may connect and what they may do after an import.
//
// Mosquitto can have other users and rules on each listener, and Godwit has one set for all. The
// import takes the set that serves the most listeners without allowing more on any of them, and
// leaves out the listeners on which it would.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/app/import_conf.h"
#include "broker/app/import_listeners.h"

namespace godwit::app {

struct ImportedAccess {
  bool allows_anonymous = false;
  std::optional<std::string> passwords;  // The text of our file, if one is needed.
  std::optional<std::string> rules;      // The same.
};

// `listeners` is not empty, and at least one of them stays.
[[nodiscard]] ImportedAccess import_access(MosquittoConf& conf,
                                           std::vector<ImportedListener>& listeners,
                                           ImportNotes& notes);

}  // namespace godwit::app
