#include "broker/cli/ctl/user_table.h"

#include <array>
#include <istream>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/encoding/plain_text.h"

namespace godwit::cli {

namespace {

// "User IDs" and "user_id" both give "userid".
std::string column_word(std::string_view column) {
  std::string word = in_lower_case(column);
  std::erase_if(word, [](char one) { return one == '_' || one == ' ' || one == '-'; });
  return word.ends_with('s') && !word.ends_with("ss") ? word.substr(0, word.size() - 1) : word;
}

bool is_name_column(std::string_view column) {
  constexpr auto kWords = std::to_array<std::string_view>(
      {"name",         "user",      "username", "userid",     "login",  "id",
       "clientid",     "device",    "deviceid", "devicename", "serial", "serialnumber",
       "macaddress",   "thingname", "mac",      "imei",       "iccid",  "deveui",
       "eui",          "uuid",      "hostname", "email",      "client", "thing",
       "benutzername", "benutzer"});
  return std::ranges::count(kWords, column_word(column)) > 0;
}

// The last cell takes the rest, because a hash may have commas.
std::vector<std::string_view> cells_of(std::string_view line, char separator, std::size_t most) {
  std::vector<std::string_view> cells;
  line = line.substr(0, line.find_last_not_of(separator) + 1);
  std::size_t begin = 0;
  bool is_quoted = false;
  for (std::size_t at = 0; at < line.size() && cells.size() + 1 < most; ++at) {
    is_quoted = is_quoted != (line[at] == '"');
    if (line[at] == separator && !is_quoted) {
      cells.push_back(unquoted_cell(line.substr(begin, at - begin)));
      begin = at + 1;
    }
  }
  cells.push_back(unquoted_cell(line.substr(begin)));
  return cells;
}

// Feeds the parser and takes its events, so that it knows the line of each, and builds no tree.
class JsonRows final : public nlohmann::json::json_sax_t, private std::streambuf {
 public:
  JsonRows(std::string_view text, const std::function<void(UserRow)>& take)
      : rest_(text), take_(take) {}

  void run() {
    std::istream stream(this);
    while (rest_.find_first_not_of(" \t\n") != std::string_view::npos) {
      if (!nlohmann::json::sax_parse(stream, this, nlohmann::json::input_format_t::json, false)) {
        return take_({.line = line_,
                      .fault = "this is JSON, but no valid list of names, or of objects with "
                               "user_id and password_hash; the list of EMQX's API has no hashes"});
      }
    }
  }

  bool start_array(std::size_t /*size*/) override {
    return !row_ && !std::exchange(is_in_list_, true);
  }
  bool end_array() override { return std::exchange(is_in_list_, false); }
  bool start_object(std::size_t /*size*/) override { return !std::exchange(row_, UserRow{line_}); }
  bool end_object() override {
    take_(*std::exchange(row_, std::nullopt));
    return true;
  }
  bool key(string_t& name) override {
    column_ = name;
    return true;
  }
  bool string(string_t& value) override {
    if (row_ || !is_in_list_) {
      return cell(value);
    }
    take_({line_, value});
    return true;
  }
  bool null() override { return cell(""); }
  bool boolean(bool value) override { return cell(value ? "true" : "false"); }
  bool number_unsigned(number_unsigned_t value) override { return cell(std::to_string(value)); }
  bool number_integer(number_integer_t /*value*/) override { return false; }
  bool number_float(number_float_t /*value*/, const string_t& /*text*/) override { return false; }
  bool binary(binary_t& /*value*/) override { return false; }
  bool parse_error(std::size_t /*position*/, const std::string& /*token*/,
                   const nlohmann::json::exception& /*error*/) override {
    return false;
  }

 private:
  bool cell(std::string_view value) {
    if (row_) {
      row_->take(column_, value);
    }
    return row_.has_value();
  }

  int_type uflow() override {
    if (rest_.empty()) {
      return traits_type::eof();
    }
    const char next = std::exchange(rest_, rest_.substr(1)).front();
    line_ += next == '\n' ? 1 : 0;
    return traits_type::to_int_type(next);
  }

  std::string_view rest_;
  const std::function<void(UserRow)>& take_;
  std::size_t line_ = 1;
  bool is_in_list_ = false;
  std::optional<UserRow> row_;
  std::string column_;
};

}  // namespace

void UserRow::take(std::string_view column, std::string_view value) {
  const std::string word = column_word(column);
  const bool is_hash = word == "passwordhash" || word == "hash" || word == "password";
  std::string* into = is_name_column(column) ? &name
                      : is_hash              ? &hash
                      : word == "salt"       ? &salt
                                             : nullptr;
  if (word == "issuperuser") {
    is_superuser = in_lower_case(value) == "true" || value == "1";
  } else if (into != nullptr && into->empty()) {
    *into = value;
  } else if (!value.empty()) {
    fault =
        "a column is unknown, or two hold names; keep only the name, password_hash, salt and "
        "is_superuser";
  }
}

std::string_view unquoted_cell(std::string_view cell) {
  cell = without_blanks(cell);
  const bool is_quoted = cell.starts_with('"') && cell.find('"', 1) == cell.size() - 1;
  return is_quoted ? without_blanks(cell.substr(1, cell.size() - 2)) : cell;
}

std::optional<Heading> Heading::parse(std::string_view line, std::string_view separators) {
  constexpr std::size_t kColumnsMax = 64;
  Heading heading;
  if (const std::size_t at = line.find_first_of(separators); at != std::string_view::npos) {
    heading.separator_ = line[at];
  }
  heading.columns_ = cells_of(line, heading.separator_, kColumnsMax);
  // `user,secret7` is a user with a password.
  const auto is_heading_word = [](std::string_view cell) {
    return cell.find_first_of("0123456789$:") == std::string_view::npos;
  };
  return std::ranges::any_of(heading.columns_, is_name_column) &&
                 std::ranges::all_of(heading.columns_, is_heading_word)
             ? std::optional(heading)
             : std::nullopt;
}

UserRow Heading::read(std::string_view line, std::size_t number) const {
  UserRow row{number};
  const bool ends_with_hash =
      column_word(columns_.back()).ends_with("hash") || column_word(columns_.back()) == "password";
  const auto cells = cells_of(line, separator_, columns_.size() + (ends_with_hash ? 0 : 1));
  for (std::size_t at = 0; at < cells.size(); ++at) {
    row.take(at < columns_.size() ? columns_[at] : "", cells[at]);
  }
  return row;
}

bool looks_like_json(std::string_view text) {
  const auto next = [&](std::string_view blanks) {
    text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
    return text.empty() ? '\n' : std::exchange(text, text.substr(1)).front();
  };
  const char first = next(" \t\n");
  return (first == '[' || first == '{') && std::string_view("\"'{}[]\n").contains(next(" \t"));
}

void read_json_rows(std::string_view text, const std::function<void(UserRow)>& take) {
  JsonRows(text, take).run();
}

}  // namespace godwit::cli
