// `godwit passwd` sets or removes one user of a password file.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/access/passwords/password_file.h"
#include "broker/app/cli/cli.h"

namespace godwit::app {

// Reads the file, changes it and replaces it. `set_user` treats a missing file as empty. The error
// lists all mistakes of a file that does not parse, or is one sentence.
[[nodiscard]] Result<void, Problems> set_user(const std::string& file, std::string_view user_name,
                                              std::string_view password,
                                              const access::PasswordHasher& hasher);
[[nodiscard]] Result<void, Problems> erase_user(const std::string& file,
                                                std::string_view user_name);

// Runs the subcommand, including its password prompts. Returns the exit code.
[[nodiscard]] int run_passwd(const PasswdCommand& command);

}  // namespace godwit::app
