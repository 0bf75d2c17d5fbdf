#include "broker/cli/users/passwd.h"

#include <fmt/format.h>

#include <cstdio>

#include "base/os/exit_code.h"
#include "base/os/user_file.h"
#include "broker/access/crypto/drawn_hasher.h"
#include "broker/access/crypto/password_hasher.h"
#include "broker/access/crypto/scram_hasher.h"
#include "broker/access/passwords/password_edit.h"
#include "broker/access/passwords/password_limits.h"
#include "broker/cli/common/ask_password.h"
#include "broker/config/print/report.h"
#include "broker/config/sources/mosquitto_hint.h"

namespace godwit::cli {
namespace {

std::unexpected<Problems> refuse_user(std::string text) {
  return fail(Problems{Error{std::move(text)}});
}

// Returns the text of the file if it parses without errors.
Result<std::string, Problems> read_password_file(const std::string& file) {
  Result<std::string> text = os::read_text_file(file, access::kPasswordFileBytesMax);
  if (!text) {
    return refuse_user(text.error().text);
  }
  if (auto parsed = access::PasswordFile::parse(*text, file); !parsed) {
    return fail(config::or_mosquitto_hint(std::move(parsed.error()), *text, file));
  }
  return std::move(*text);
}

Result<void, Problems> write_password_file(const std::string& file, std::string_view text) {
  if (const auto written = os::replace_file(file, text, {.overwrite_if_mounted = true}); !written) {
    return refuse_user(written.error().text);
  }
  return {};
}

Result<void, Problems> set_password(const PasswdCommand& command, std::string_view password) {
  if (command.token && !command.scram) {
    return set_user(command.file, command.user_name, password, crypto::DrawnHasher());
  }
  const crypto::Argon2PasswordHasher argon2;
  const crypto::ScramHasher scram(command.iterations);
  return set_user(command.file, command.user_name, password,
                  command.scram ? static_cast<const access::PasswordHasher&>(scram) : argon2);
}

int set_and_print_token(const PasswdCommand& command) {
  const std::string password = crypto::draw_secret().password;
  if (const auto set = set_password(command, password); !set) {
    return config::report(set.error());
  }
  const std::string token = access::bearer_token_of(command.user_name, password);
  return std::puts(token.c_str()) >= 0 && std::fflush(stdout) == 0 ? os::kExitOk : os::kExitFailure;
}

}  // namespace

Result<void, Problems> set_user(const std::string& file, std::string_view user_name,
                                std::string_view password, const access::PasswordHasher& hasher) {
  if (!access::PasswordFile::valid_user_name(user_name)) {
    return refuse_user("a user name is 1 to 256 bytes, without `:` and control characters");
  }
  if (!access::PasswordFile::can_be_added(user_name)) {
    return refuse_user("a line with this user name would be a comment; leave the space at # out");
  }
  if (password.empty()) {
    return refuse_user("the password is empty");
  }
  if (password.size() > access::kPasswordBytesMax) {
    return refuse_user(
        fmt::format("the password is longer than {} bytes", access::kPasswordBytesMax));
  }
  const os::FolderLock lock(file);
  std::string text;
  if (os::file_exists(file)) {
    auto read = read_password_file(file);
    if (!read) {
      return fail(std::move(read.error()));
    }
    text = std::move(*read);
  }
  const Result<std::string> hash = hasher.hash(password);
  if (!hash) {
    return refuse_user(hash.error().text);
  }
  return write_password_file(file, access::with_user(text, user_name, *hash));
}

Result<void, Problems> erase_user(const std::string& file, std::string_view user_name) {
  const os::FolderLock lock(file);
  auto text = read_password_file(file);
  if (!text) {
    return fail(std::move(text.error()));
  }
  if (access::PasswordFile::parse(*text, file)->find(user_name) == nullptr) {
    return refuse_user(fmt::format("{}: there is no user `{}`", file, user_name));
  }
  return write_password_file(file, access::without_user(*text, user_name));
}

int run_command(const PasswdCommand& command) {
  if (command.erase) {
    const auto erased = erase_user(command.file, command.user_name);
    return erased ? os::kExitOk : config::report(erased.error());
  }
  if (command.token) {
    return set_and_print_token(command);
  }
  Result<access::SecretBytes> password =
      command.from_standard_input ? read_password_line(0) : ask_password_twice();
  if (!password) {
    return config::report({password.error()});
  }
  const auto set = set_password(command, as_text(password->view()));
  return set ? os::kExitOk : config::report(set.error());
}

}  // namespace godwit::cli
