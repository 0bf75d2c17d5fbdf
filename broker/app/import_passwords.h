// Translates a password file of Mosquitto. Pure.
#pragma once

#include <vector>

#include "broker/access/password_file.h"
#include "broker/app/import_notes.h"

namespace godwit::app {

// The hashes are copied as they are. A user who cannot be carried over gets a note, which never
// shows what stands behind the name.
[[nodiscard]] access::PasswordFile import_passwords(const std::vector<ImportLine>& lines,
                                                    ImportNotes& notes);

}  // namespace godwit::app
