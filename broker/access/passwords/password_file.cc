#include "broker/access/passwords/password_file.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/encoding/plain_text.h"
#include "broker/access/lines.h"
#include "broker/access/passwords/imported_hash.h"
#include "broker/access/passwords/mosquitto_hash.h"
#include "broker/access/passwords/password_line.h"
#include "broker/mqtt/text/user_name.h"

namespace godwit::access {
namespace {

constexpr std::size_t kUserNameBytesMax = 256;
constexpr std::size_t kPasswordWarningsMax = 20;

// This hash belongs to no user: salt and digest are made up, so no known password matches it. It
// has the current default cost.
constexpr std::string_view kDummyHash =
    "$argon2id$v=19$m=19456,t=2,p=1$Z29kd2l0LWR1bW15LXNhbA$"
    "R09EV0lUIERVTU1ZIEhBU0ggT0YgTk8gUEFTU1dPUkQ";

// Says what is wrong with a line, if anything is. Never repeats a hash.
std::optional<std::string> find_fault(const PasswordLine& line) {
  if (!line.is_well_formed) {
    return "a line is name:hash, and nothing else";
  }
  if (!PasswordFile::valid_user_name(line.name)) {
    return "the user name is empty, over 256 bytes long, or has a control character";
  }
  if (is_known_hash(line.hash)) {
    return std::nullopt;
  }
  const std::string subject = "the password hash of \"" + std::string(line.name) + "\" is ";
  if (MosquittoHash::is_form(line.hash)) {
    return subject + "not a whole $6$ or $7$ hash of mosquitto_passwd with at most " +
           std::to_string(kMosquittoIterationsMax) +
           " iterations; set it with godwit passwd FILE USER";
  }
  if (const auto demands = demands_of_imported_form(line.hash)) {
    return subject + "not " + *demands + "; set it with godwit passwd FILE USER";
  }
  const bool may_be_plain = !line.hash.contains('$');
  return subject +
         "neither a valid $argon2id$v=19$m=…,t=…,p=…$salt$hash, a valid "
         "SCRAM-SHA-256$iterations:salt$key:key nor one of Mosquitto, bcrypt, $sha256$ or "
         "$pbkdf2-…$" +
         (may_be_plain ? " (a password in plain text cannot stand here)" : "") +
         "; remove the line and set it with godwit passwd FILE USER";
}

// Returns a warning if the name may be a mistake.
std::optional<std::string> find_doubt(std::string_view user_name) {
  const std::string name = "\"" + std::string(user_name) + "\"";
  if (user_name.starts_with('#')) {
    return name + " is a user who can log in; to make the line a comment, put a space behind #";
  }
  if (user_name.starts_with('"') || user_name.starts_with('\'')) {
    return "the quotes are a part of the name " + std::string(user_name) +
           ", and a client has to send them";
  }
  if (const std::string_view odd = odd_character_in(user_name); !odd.empty()) {
    return "a client has to send exactly the name " + name + ", but " + std::string(odd);
  }
  return std::nullopt;
}

}  // namespace

Result<PasswordFile, std::vector<Error>> PasswordFile::parse(std::string_view text,
                                                             std::string_view file_name) {
  PasswordFile file;
  std::vector<Error> errors;
  std::map<std::string_view, std::size_t> first_line;
  std::vector<PasswordLine> padded;
  Lines lines(text);
  for (std::string_view line; lines.next(line);) {
    const std::optional<PasswordLine> user = PasswordLine::parse(line);
    if (!user) {
      continue;
    }
    if (auto fault = find_fault(*user)) {
      errors.push_back(error_at(file_name, lines.number(), with_odd_character(*fault, line)));
      continue;
    }
    const auto [first, is_new] = first_line.try_emplace(user->name, lines.number());
    if (!is_new && user->name.starts_with('#')) {
      continue;  // Two lines of one user are commented out.
    }
    if (!is_new) {
      errors.push_back(error_at(file_name, lines.number(),
                                "\"" + std::string(user->name) + "\" stands in line " +
                                    std::to_string(first->second) + " already"));
      continue;
    }
    const auto doubt = find_doubt(user->name);
    if (doubt && file.warnings_.size() < kPasswordWarningsMax) {
      file.warnings_.push_back(error_at(file_name, lines.number(), *doubt).text);
    }
    file.set(user->name, user->hash);
    if (without_blanks(user->name) != user->name) {
      padded.push_back(*user);
    }
  }
  if (!errors.empty()) {
    return fail(std::move(errors));
  }
  for (const PasswordLine& user : padded) {
    const std::string_view name = without_blanks(user.name);
    if (!name.empty() && file.hashes_.emplace(name, user.hash).second) {
      file.second_names_.emplace(name);
    }
  }
  return file;
}

const std::string* PasswordFile::find(std::string_view user_name) const {
  const auto found = hashes_.find(user_name);
  return found == hashes_.end() ? nullptr : &found->second;
}

std::string_view PasswordFile::dummy_hash() { return kDummyHash; }

void PasswordFile::set(std::string_view user_name, std::string_view encoded_hash) {
  CHECK(valid_user_name(user_name));
  CHECK(!encoded_hash.contains('\n'));
  hashes_.insert_or_assign(std::string(user_name), std::string(encoded_hash));
}

bool PasswordFile::erase(std::string_view user_name) {
  const auto found = hashes_.find(user_name);
  if (found == hashes_.end()) {
    return false;
  }
  second_names_.erase(found->first);
  hashes_.erase(found);
  return true;
}

std::string PasswordFile::text() const {
  std::string text;
  for (const auto& [user_name, hash] : hashes_) {
    text.append(user_name).append(":").append(hash).append("\n");
  }
  return text;
}

bool PasswordFile::can_be_added(std::string_view user_name) {
  const bool is_comment =
      user_name.starts_with("# ") ||
      (user_name.starts_with(' ') && without_blanks(user_name).starts_with('#'));
  return valid_user_name(user_name) && !is_comment;
}

bool PasswordFile::valid_user_name(std::string_view user_name) {
  const auto forbidden = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == '\x7F'; };
  return !user_name.empty() && user_name.size() <= kUserNameBytesMax &&
         mqtt::end_of_user_name(user_name) == user_name.size() &&
         std::ranges::none_of(user_name, forbidden);
}

}  // namespace godwit::access
