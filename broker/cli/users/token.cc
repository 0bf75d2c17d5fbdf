#include "broker/cli/users/token.h"

#include <cstdio>

#include "base/encoding/hex.h"
#include "base/os/exit_code.h"
#include "base/os/user_file.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/access/crypto/sha256.h"
#include "broker/config/files/access_load.h"
#include "broker/config/print/report.h"

namespace godwit::cli {

int run_command(const TokenCommand& command) {
  if (!admin::Tokens::is_name(command.name)) {
    return config::report({Error{"NAME has 1 to 64 letters, digits and the characters . _ @ -"}});
  }
  const os::FolderLock lock(command.file);
  const Result<std::string> before =
      os::file_exists(command.file) || command.erase
          ? os::read_text_file(command.file, config::kTokensFileBytesMax)
          : std::string();
  if (!before) {
    return config::report({before.error()});
  }
  if (const auto errors = admin::Tokens().add(*before, command.file); !errors.empty()) {
    return config::report(errors);
  }
  std::string text = admin::Tokens::without(*before, command.name);
  if (command.erase && text.size() >= before->size()) {
    return config::report({Error{command.file + ": there is no token `" + command.name + '`'}});
  }
  access::Digest256 secret;
  crypto::fill_random(secret);
  // The prefix lets scanners of source code recognise a token.
  const std::string token = "godwit_" + to_hex(secret);
  if (!command.erase) {
    text += admin::Tokens::line_of({command.name, admin::role_named(command.role).value()},
                                   crypto::OpensslSha256().hash(as_bytes(token)));
  }
  if (const auto written = os::replace_file(command.file, text, {.overwrite_if_mounted = true});
      !written) {
    return config::report({written.error()});
  }
  const bool is_told = command.erase || (std::puts(token.c_str()) >= 0 && std::fflush(stdout) == 0);
  return is_told ? os::kExitOk : os::kExitFailure;
}

}  // namespace godwit::cli
