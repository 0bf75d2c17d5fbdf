#include "broker/cli/import/passwords.h"

#include <fmt/format.h>

#include <string_view>

namespace godwit::cli {

access::PasswordFile import_passwords(const std::vector<ImportLine>& lines, ImportNotes& notes) {
  access::PasswordFile users;
  for (const ImportLine& line : lines) {
    const auto leave_out = [&](std::string_view why) {
      notes.add(NoteKind::kLeftOut, line.place, why);
    };
    const std::size_t colon = line.text.find(':');
    if (colon == std::string_view::npos) {
      leave_out("this line is not name:hash, and Mosquitto ignores it too");
      continue;
    }
    const std::string_view name = without_blanks_around(line.text.substr(0, colon));
    const std::string_view rest = line.text.substr(colon + 1);
    const std::string_view hash = without_blanks_around(rest.substr(0, rest.find(':')));
    if (!access::PasswordFile::valid_user_name(name)) {
      leave_out("this user's name is empty, longer than 256 bytes, or has a control character");
      continue;
    }
    if (users.erase(name)) {
      leave_out(fmt::format("an earlier line of the user `{}`: this one replaces it", name));
    }
    const auto parsed = access::PasswordFile::parse(fmt::format("{}:{}\n", name, hash), {});
    if (hash.starts_with('$') && parsed && parsed->find(name) != nullptr) {
      users.set(name, hash);
    } else {
      leave_out(fmt::format(
          "the user `{}` has no valid hash, as when the password is plain text; set it with "
          "`godwit passwd FILE USER`",
          name));
    }
  }
  return users;
}

}  // namespace godwit::cli
