// Translates an ACL file of Mosquitto into rules. Pure.
//
// Mosquitto asks the `deny` lines of a user's section, then its other lines, then the `deny`
// patterns, then the other patterns. The first rule that applies decides in Godwit, so the rules
// are written in that order. Where a rule cannot say what a line says, the result allows less.
#pragma once

#include <string>
#include <vector>

#include "broker/app/import_notes.h"

namespace godwit::app {

struct AclContext {
  std::vector<std::string> user_names;  // Of the password file.
  bool client_id_is_user_name = false;  // Mosquitto's use_username_as_clientid.
};

// Returns the text of the rules file. A line at which Mosquitto would stop is a mistake.
[[nodiscard]] std::string import_acl(const std::vector<ImportLine>& lines,
                                     const AclContext& context, ImportNotes& notes);

}  // namespace godwit::app
