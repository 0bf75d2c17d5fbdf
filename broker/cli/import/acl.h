// Translates an ACL file of Mosquitto into rules. Pure.
//
// Mosquitto checks the `deny` lines of a user's section, then the section's other lines, then the
// `deny` patterns, then the other patterns. In Godwit the first matching rule decides, so the rules
// are written in that order. If a rule cannot express a line, the result allows less.
#pragma once

#include <string>
#include <vector>

#include "broker/cli/import/notes.h"

namespace godwit::cli {

struct AclContext {
  std::vector<std::string> user_names;  // The users in the password file.
  bool client_id_is_user_name = false;  // Mosquitto's use_username_as_clientid.
};

// Returns the text of the rules file. A line that Mosquitto would reject is noted as a mistake.
[[nodiscard]] std::string import_acl(const std::vector<ImportLine>& lines,
                                     const AclContext& context, ImportNotes& notes);

}  // namespace godwit::cli
