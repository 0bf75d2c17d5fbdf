// `godwit passwd` sets or removes one user of a password file.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/access/passwords/password_file.h"
#include "broker/access/passwords/scram_verifier.h"
#include "broker/cli/common/subcommand.h"

namespace godwit::cli {

struct PasswdCommand {
  std::string file;
  std::string user_name;
  bool erase = false;
  bool scram = false;  // A verifier for SCRAM-SHA-256 instead of an Argon2id hash.
  std::uint32_t iterations = access::kScramIterationsMin;  // SCRAM iteration count.
  bool from_standard_input = false;                        // Read one line instead of asking twice.
  bool token = false;  // The password is random, and is printed as a bearer token.
};

// Reads the file, changes it and replaces it. `set_user` treats a missing file as empty. The error
// lists all mistakes of a file that does not parse, or is one sentence.
[[nodiscard]] Result<void, Problems> set_user(const std::string& file, std::string_view user_name,
                                              std::string_view password,
                                              const access::PasswordHasher& hasher);
[[nodiscard]] Result<void, Problems> erase_user(const std::string& file,
                                                std::string_view user_name);

// Runs the subcommand, including its password prompts. Returns the exit code.
[[nodiscard]] int run_command(const PasswdCommand& command);

[[nodiscard]] std::unique_ptr<Subcommand> add_passwd(CLI::App& root);

}  // namespace godwit::cli
