// Translates a password file of Mosquitto. Pure.
#pragma once

#include <vector>

#include "broker/access/passwords/password_file.h"
#include "broker/cli/import/notes.h"

namespace godwit::cli {

// The hashes are copied unchanged. A user who cannot be carried over gets a note, which never shows
// the text after the name.
[[nodiscard]] access::PasswordFile import_passwords(const std::vector<ImportLine>& lines,
                                                    ImportNotes& notes);

}  // namespace godwit::cli
