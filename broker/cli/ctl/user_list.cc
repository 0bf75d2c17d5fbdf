#include "broker/cli/ctl/user_list.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <tuple>

#include "broker/access/lines.h"
#include "broker/access/passwords/drawn_secret.h"
#include "broker/access/passwords/password_file.h"
#include "broker/access/passwords/password_line.h"

namespace godwit::cli {
namespace {

constexpr std::string_view kCellSeparators = ",;\t";

std::string_view unquoted_cell(std::string_view cell) {
  cell = without_blanks(cell);
  const bool is_quoted = cell.starts_with('"') && cell.find('"', 1) == cell.size() - 1;
  return is_quoted ? without_blanks(cell.substr(1, cell.size() - 2)) : cell;
}

// Removes empty columns, and the quotes that a spreadsheet puts around a line with commas.
std::string_view content_of_row(std::string_view line) {
  constexpr std::string_view kEmpty = ",;\t ";
  line.remove_prefix(std::min(line.find_first_not_of(kEmpty), line.size()));
  return unquoted_cell(line.substr(0, line.find_last_not_of(kEmpty) + 1));
}

bool is_column_heading(std::string_view name) {
  constexpr std::array<std::string_view, 12> kHeadings{
      "name",     "user",   "username", "userid",     "login",  "id",
      "clientid", "device", "deviceid", "devicename", "serial", "serialnumber"};
  std::string word = in_lower_case(name.substr(0, name.find_last_not_of("sS") + 1));
  std::erase(word, '_');
  return std::ranges::count(kHeadings, word) > 0;
}

// Splits at the colon, or between two columns. A hash may have both commas and colons itself.
ListedUser split_user_row(std::string_view row) {
  const auto split_at = [&](std::size_t at) {
    const std::string_view rest = row.substr(std::min(at, row.size() - 1) + 1);
    return ListedUser{unquoted_cell(row.substr(0, at)),
                      unquoted_cell(rest.substr(0, std::min(rest.find(" #"), rest.find("\t#"))))};
  };
  const std::size_t colon = row.find(':');
  const std::size_t column = row.find_first_of(kCellSeparators);
  return split_at(column < colon && access::is_known_hash(split_at(column).value) ? column : colon);
}

// Returns an empty text for a good row.
std::string_view fault_of_user_row(std::string_view row, const ListedUser& user, ListOf kind,
                                   bool is_first) {
  if (user.name.starts_with('#')) {
    return "a password file takes this line for a user; put a space behind # to make it a comment, "
           "or add the user with `users set`";
  }
  if (kind == ListOf::kSecrets && !access::is_drawn_secret(user.value)) {
    return "this is no NAME:SECRET of an earlier import; let --secrets name another file";
  }
  if (row.find(':') == std::string_view::npos && user.value.empty() &&
      row.find_first_of(kCellSeparators) != std::string_view::npos) {
    return "the second column is no hash of a known form, or more columns follow; put # before a "
           "heading, or a colon behind a name that is meant so";
  }
  if (kind == ListOf::kHashes && user.value.empty()) {
    return "a line is NAME:HASH; put # before a heading, or give --secrets FILE to draw secrets "
           "for names";
  }
  if (kind != ListOf::kSecrets && !user.value.empty() && !access::is_known_hash(user.value)) {
    return "the hash is cut off, too costly or of an unknown form; a password in plain text cannot "
           "stand here";
  }
  if (user.value.empty() && row.find(':') == std::string_view::npos &&
      (row.find_first_of(" $|") != std::string_view::npos ||
       row.find("E+") != std::string_view::npos || (is_first && is_column_heading(row)))) {
    return "this may be a heading, several columns or a rounded number; put # before a heading, or "
           "a colon behind a name that is meant so";
  }
  if (!access::PasswordFile::valid_user_name(user.name) || printable(user.name) != user.name ||
      !odd_character_in(user.name).empty() || user.name.find('"') != std::string_view::npos) {
    return "the name is empty, has over 256 bytes, or has a quote or a character that is invisible "
           "or not UTF-8";
  }
  return "";
}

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

Result<std::vector<ListedUser>> read_user_list(std::string_view text, std::string_view file,
                                               ListOf kind) {
  std::vector<ListedUser> users;
  LineFaults faults(file);
  access::Lines lines(text);
  for (std::string_view line; lines.next(line);) {
    const std::string_view row = content_of_row(line);
    if (!access::PasswordLine::parse(row)) {
      continue;
    }
    ListedUser user = split_user_row(row);
    user.line = lines.number();
    if (const auto fault = fault_of_user_row(row, user, kind, users.empty()); !fault.empty()) {
      faults.add(user.line, access::with_odd_character(std::string(fault), line));
    } else {
      users.push_back(user);
    }
  }
  std::ranges::sort(users, {}, [](const ListedUser& one) { return std::tie(one.name, one.line); });
  for (std::size_t index = 1; index < users.size(); ++index) {
    if (const ListedUser& before = users[index - 1]; before.name == users[index].name) {
      faults.add(users[index].line, fmt::format("the name stands in line {} already", before.line));
    }
  }
  if (auto checked = faults.result(); !checked) {
    return fail(std::move(checked.error()));
  }
  return users;
}

}  // namespace godwit::cli
