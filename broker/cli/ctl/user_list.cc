#include "broker/cli/ctl/user_list.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "broker/access/lines.h"
#include "broker/access/passwords/drawn_secret.h"
#include "broker/access/passwords/password_file.h"
#include "broker/access/passwords/password_line.h"
#include "broker/cli/ctl/user_table.h"
#include "broker/mqtt/text/user_name.h"

namespace godwit::cli {
namespace {

// Removes empty columns, and the quotes that a spreadsheet puts around a line with commas.
std::string_view content_of_row(std::string_view line) {
  constexpr std::string_view kEmpty = ",;\t ";
  line.remove_prefix(std::min(line.find_first_not_of(kEmpty), line.size()));
  return unquoted_cell(line.substr(0, line.find_last_not_of(kEmpty) + 1));
}

// Splits at the colon, or between two columns. A hash may have both commas and colons itself.
ListedUser split_user_row(std::string_view row) {
  const auto split_at = [&](std::size_t at) {
    const std::string_view rest = row.substr(std::min(at, row.size() - 1) + 1);
    return ListedUser{unquoted_cell(row.substr(0, at)),
                      unquoted_cell(rest.substr(0, std::min(rest.find(" #"), rest.find("\t#"))))};
  };
  const std::size_t colon = mqtt::end_of_user_name(row);
  const std::size_t column = row.find_first_of(kCellSeparators);
  // A name with colons stays whole, so that a MAC address is read, and another is explained.
  return split_at(access::is_known_hash(split_at(column).value) &&
                          (column < colon || !access::is_known_hash(split_at(colon).value))
                      ? column
                      : colon);
}

// These functions return an empty text if all is well.
std::string_view fault_of_user(const ListedUser& user, ListOf kind) {
  if (user.name.starts_with('#')) {
    return "a password file takes this line for a user; put a space behind # to make it a comment, "
           "or add the user with `users set`";
  }
  if (kind == ListOf::kSecrets && !access::is_drawn_secret(user.value)) {
    return "this is no NAME:SECRET of an earlier import; let --secrets name another file";
  }
  if (kind == ListOf::kHashes && user.value.empty()) {
    return "a line is NAME:HASH; put # before a heading, or give --secrets FILE to draw secrets "
           "for names";
  }
  const bool has_bad_hash =
      kind != ListOf::kSecrets && !user.value.empty() && !access::is_known_hash(user.value);
  if (mqtt::end_of_user_name(user.name) < user.name.size() ||
      (has_bad_hash && access::is_known_hash(user.value.substr(user.value.rfind(':') + 1)))) {
    return "a name cannot have a colon, unless it is a MAC address";
  }
  if (has_bad_hash) {
    return "the hash is cut off, too costly or of an unknown form; a password in plain text cannot "
           "stand here";
  }
  if (!access::PasswordFile::valid_user_name(user.name) || printable(user.name) != user.name ||
      !odd_character_in(user.name).empty() || user.name.contains('"')) {
    return "the name is empty, has over 256 bytes, or has a quote or a character that is invisible "
           "or not UTF-8";
  }
  return "";
}

// Checks a line that has neither a hash nor a colon behind its name.
std::string_view fault_of_bare_name(std::string_view row) {
  if (row.find_first_of(kCellSeparators) != std::string_view::npos) {
    return "the second column is no hash of a known form, or more columns follow; give the columns "
           "a heading such as user_id,password_hash,salt, "
           "or put a colon behind a name that is meant so";
  }
  if (row.find_first_of(" $|") != std::string_view::npos || row.contains("E+") ||
      row.find_first_of("<['") == 0 ||
      row.find_first_not_of("-=+_.`{}()]") == std::string_view::npos || row.starts_with("sep=")) {
    return "this may be a heading, several columns or a rounded number; put # before a heading, or "
           "a colon behind a name that is meant so";
  }
  return "";
}

class ListReader {
 public:
  ListReader(std::string_view file, ListOf kind, std::optional<DigestForm> digests)
      : faults_(file), kind_(kind), digests_(digests) {}

  void read_lines(std::string_view text) {
    access::Lines lines(text);
    for (std::string_view line; lines.next(line);) {
      const std::string_view row = content_of_row(line);
      if (!access::PasswordLine::parse(row) || take_heading(line, lines.number())) {
        continue;
      }
      if (heading_ && !heading_->has_one_column()) {
        add_row(heading_->read(line, lines.number()));
        continue;
      }
      ListedUser user = split_user_row(row);
      user.line = lines.number();
      const bool is_bare = kind_ != ListOf::kSecrets && user.value.empty() && !row.contains(':');
      add(user, is_bare ? fault_of_bare_name(row) : "", line);
    }
  }

  void add_row(UserRow row) {
    if (row.name.contains("E+") &&
        row.name.find_first_not_of("0123456789.,E+") == std::string::npos) {
      row.fault = "the name is a number that a spreadsheet has rounded";
    }
    superusers_ += row.is_superuser ? 1 : 0;
    const auto [form, iterations] =
        digests_.value_or(DigestForm{access::ImportedHash::Form::kPbkdf2Sha256, 1});
    if (const auto hash =
            access::ImportedHash::make(form, iterations, as_bytes(row.salt), row.hash)) {
      row.hash = hash->text();
      row.fault = digests_ ? row.fault
                           : "the hash does not name its form, as in a file of EMQX; give that "
                             "with --hash, such as --hash sha256-suffix";
    }
    add({list_.texts.emplace_back(std::move(row.name)),
         list_.texts.emplace_back(std::move(row.hash)), row.line},
        row.fault, {});
  }

  Result<UserList> finish() {
    std::vector<ListedUser>& users = list_.users;
    const auto has_digit = [](const ListedUser& one) {
      return one.name.find_first_of("0123456789") != std::string_view::npos;
    };
    if (!heading_ && users.size() > 2 && users[0].value.empty() && !has_digit(users[0]) &&
        std::all_of(users.begin() + 1, users.end(), has_digit)) {
      list_.notes.push_back(
          fmt::format("line {} is taken for a user, although it may be a heading", users[0].line));
    }
    std::ranges::sort(users, {},
                      [](const ListedUser& one) { return std::tie(one.name, one.line); });
    for (std::size_t index = 1; index < users.size(); ++index) {
      if (const ListedUser& before = users[index - 1]; before.name == users[index].name) {
        faults_.add(users[index].line,
                    fmt::format("the name stands in line {} already", before.line));
      }
    }
    if (auto checked = faults_.result(); !checked) {
      return fail(std::move(checked.error()));
    }

    if (superusers_ > 0) {
      list_.notes.push_back(fmt::format(
          "is_superuser is left out for {} of the users; a stored user gets its rights from rules",
          superusers_));
    }
    return std::move(list_);
  }

 private:
  // Excel names the separator in a line of its own. Joined files repeat their heading.
  bool take_heading(std::string_view line, std::size_t number) {
    if (kind_ == ListOf::kSecrets) {
      return false;
    }
    const std::string_view bare = line.substr(line.starts_with('"') ? 1 : 0);
    if (in_lower_case(bare.substr(0, 4)) == "sep=" && bare.size() > 4 &&
        bare.find_first_not_of("\",;\t ", 5) == std::string_view::npos) {
      separators_ = bare.substr(4, 1);
      return true;
    }
    if (std::exchange(has_begun_, true)) {
      return heading_ && line == heading_line_;
    }
    heading_ = Heading::parse(line, separators_);
    heading_line_ = line;
    if (heading_) {
      list_.notes.push_back(fmt::format("line {} is taken for a heading", number));
    }
    return heading_.has_value();
  }

  void add(const ListedUser& user, std::string_view fault, std::string_view line) {
    if (fault = fault.empty() ? fault_of_user(user, kind_) : fault; fault.empty()) {
      list_.users.push_back(user);
    } else {
      faults_.add(user.line, access::with_odd_character(std::string(fault), line));
    }
  }

  LineFaults faults_;
  ListOf kind_;
  std::optional<DigestForm> digests_;
  UserList list_;
  std::string_view separators_ = kCellSeparators;
  std::optional<Heading> heading_;
  std::string_view heading_line_;
  bool has_begun_ = false;
  std::size_t superusers_ = 0;
};

}  // namespace

void LineFaults::add(std::size_t line, std::string_view sentence) {
  if (++count_ <= kShownMax) {
    shown_.append("\n").append(access::error_at(file_, line, sentence).text);
  }
}

Result<void> LineFaults::result() const {
  if (count_ == 0) {
    return {};
  }
  return fail(Error{fmt::format("nothing is changed, because of {} line{}:{}{}", count_,
                                count_ == 1 ? "" : "s", shown_, count_ > kShownMax ? "\n…" : "")});
}

Result<UserList> read_user_list(std::string_view text, std::string_view file, ListOf kind,
                                std::optional<DigestForm> digests) {
  ListReader list(file, kind, digests);
  if (kind != ListOf::kSecrets && looks_like_json(text)) {
    read_json_rows(text, [&](UserRow row) { list.add_row(std::move(row)); });
  } else {
    list.read_lines(text);
  }
  return list.finish();
}

}  // namespace godwit::cli
