#include "broker/connector/kinds/postgresql/plain_insert.h"

#include <algorithm>
#include <charconv>

#include "base/encoding/plain_text.h"

namespace godwit::postgresql {
namespace {

// Any other function might read the rows before it.
constexpr std::string_view kHarmlessCalls[] = {
    "cast",   "coalesce", "convert_from", "decode",     "encode",       "lower", "now",
    "nullif", "numeric",  "round",        "split_part", "to_timestamp", "upper", "varchar"};
constexpr std::string_view kQueryWords[] = {"select", "table", "values"};

bool is_digit(char one) { return one >= '0' && one <= '9'; }

bool is_in_word(char one) {
  return (one >= 'a' && one <= 'z') || (one >= 'A' && one <= 'Z') || is_digit(one) || one == '_' ||
         one == '$' || static_cast<unsigned char>(one) >= 0x80;
}

// Takes a word, a quoted text or a sign. A doubled quote gives two texts, which does no harm.
std::string_view take_token(std::string_view& rest) {
  rest.remove_prefix(std::min(rest.find_first_not_of(" \t\r\n\f\v"), rest.size()));
  std::size_t size = 1;
  if (rest.starts_with('\'') || rest.starts_with('"')) {
    size += std::min(rest.find(rest.front(), 1), rest.size());
  } else if (!rest.empty() && is_in_word(rest.front())) {
    size = static_cast<std::size_t>(std::ranges::find_if_not(rest, is_in_word) - rest.begin());
  }
  const std::string_view token = rest.substr(0, size);
  rest.remove_prefix(token.size());
  return token;
}

bool take_if(std::string_view& rest, std::string_view wanted) {
  std::string_view after = rest;
  const bool is_next = in_lower_case(take_token(after)) == wanted;
  rest = is_next ? after : rest;
  return is_next;
}

bool is_harmless(const std::string& token, const std::string& before) {
  if (token == "(" && (is_in_word(before.front()) || before.front() == '"')) {
    return std::ranges::count(kHarmlessCalls, before) > 0;
  }
  if (token == ".") {  // Behind a name it may lead to a function of any schema.
    return is_digit(before.front());
  }
  if (is_in_word(token.front()) && token.contains('$')) {
    return token.size() > 1 && std::all_of(token.begin() + 1, token.end(), is_digit);
  }
  return std::ranges::count(kQueryWords, token) == 0;
}

// Takes a list in parentheses, if one is next. Returns false if it is not harmless.
bool take_list(std::string_view& rest) {
  std::string before = "(";
  for (int depth = take_if(rest, "(") ? 1 : 0; depth > 0;) {
    const std::string token = in_lower_case(take_token(rest));
    if (token.empty() || !is_harmless(token, before)) {
      return false;
    }
    depth += token == "(" ? 1 : 0;
    depth -= token == ")" ? 1 : 0;
    before = token;
  }
  return true;
}

bool is_harmless_tail(std::string_view rest) {
  if (take_if(rest, "on") && !(take_if(rest, "conflict") && take_list(rest) &&
                               take_if(rest, "do") && take_if(rest, "nothing"))) {
    return false;
  }
  take_if(rest, ";");
  return take_token(rest).empty();
}

}  // namespace

std::optional<PlainInsert> as_plain_insert(std::string_view statement) {
  for (const std::string_view unknown : {"--", "/*", "\\"}) {
    if (statement.contains(unknown)) {
      return std::nullopt;
    }
  }
  std::string_view rest = statement;
  if (!take_if(rest, "insert") || !take_if(rest, "into")) {
    return std::nullopt;
  }
  const char* name = take_token(rest).data();
  while (take_if(rest, ".")) {
    take_token(rest);
  }
  const std::string_view table(name, rest.data());
  if (!take_list(rest) || !take_if(rest, "values")) {
    return std::nullopt;
  }
  const char* row = rest.data();
  if (!take_list(rest) || !is_harmless_tail(rest)) {
    return std::nullopt;
  }
  return PlainInsert{table, {statement.data(), row}, {row, rest.data()}, rest};
}

std::string PlainInsert::repeated(std::size_t rows, std::size_t parameters) const {
  std::string text(head);
  for (std::size_t i = 0; i < rows; ++i) {
    text += i == 0 ? "" : ",";
    for (std::string_view rest = row; !rest.empty();) {
      const char* from = rest.data();
      const std::string_view token = take_token(rest);
      text.append(from, token.data());
      if (token.starts_with('$')) {
        std::size_t number = 0;
        std::from_chars(token.data() + 1, rest.data(), number);
        text.append("$").append(std::to_string(i * parameters + number));
      } else {
        text += token;
      }
    }
  }
  return text.append(tail);
}

}  // namespace godwit::postgresql
