#include "broker/connector/selection/functions.h"

#include <fmt/format.h>
#include <sqlite3.h>

#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "base/encoding/plain_text.h"
#include "broker/connector/field.h"

namespace godwit::selection {
namespace {

// None of them reads a file or chance, so a repeat has the same result. Each has a blank on both
// sides.
constexpr std::string_view kAllowedFunctions =
    " -> ->> abs acos asin atan atan2 avg ceil ceiling char coalesce cos count current_date "
    "current_time current_timestamp date datetime degrees exp floor format glob group_concat hex "
    "ifnull iif instr json json_array json_array_length json_extract json_group_array "
    "json_group_object json_insert json_object json_patch json_quote json_remove json_replace "
    "json_set json_type json_valid julianday length level like line_string line_tag ln log log10 "
    "log2 lower ltrim max min mod nullif pi pow power printf property quote radians replace round "
    "rtrim sign sin sqrt strftime substr substring sum tan time total trim trunc typeof unicode "
    "unixepoch upper ";

std::optional<std::string_view> text_in(sqlite3_value* value) {
  const auto* text = reinterpret_cast<const char*>(sqlite3_value_text(value));
  return text == nullptr ? std::nullopt
                         : std::optional(std::string_view(
                               text, static_cast<std::size_t>(sqlite3_value_bytes(value))));
}

void give_field(sqlite3_context* context, const connector::Field& field) {
  std::string scratch;
  const connector::Outgoing& message = **static_cast<Current>(sqlite3_user_data(context));
  if (const auto value = connector::value_of(field, message, scratch)) {
    give_text(context, *value);
  }
}

void property(sqlite3_context* context, int /*count*/, sqlite3_value** arguments) {
  if (const auto name = text_in(*arguments)) {
    give_field(context, {.part = connector::Field::Part::kProperty, .name = std::string(*name)});
  }
}

void level(sqlite3_context* context, int /*count*/, sqlite3_value** arguments) {
  if (const sqlite3_int64 number = sqlite3_value_int64(*arguments);
      number > 0 && number <= UINT16_MAX) {
    give_field(context, {connector::Field::Part::kLevel, static_cast<std::uint32_t>(number)});
  }
}

// The line protocol of InfluxDB has no form for a line end, so it becomes a backslash and a letter.
std::string escaped(std::string_view text, std::string_view special) {
  std::string result;
  for (const char one : text) {
    const bool is_line_end = one == '\n' || one == '\r';
    if (is_line_end || special.contains(one)) {
      result += '\\';
    }
    result += !is_line_end ? one : one == '\n' ? 'n' : 'r';
  }
  return result;
}

void line_tag(sqlite3_context* context, int /*count*/, sqlite3_value** arguments) {
  const std::string_view text = text_in(*arguments).value_or("");
  // The versions of InfluxDB disagree about a backslash, which could undo an escape.
  if (text.empty() || text.contains('\\')) {
    return sqlite3_result_error(context, "a tag must not be empty, or have a backslash", -1);
  }
  give_text(context, escaped(text, " ,="));
}

void line_string(sqlite3_context* context, int /*count*/, sqlite3_value** arguments) {
  give_text(context, '"' + escaped(text_in(*arguments).value_or(""), "\"\\") + '"');
}

// Returns the length of the conversion at the start of `form`, or 0 if it is none that we allow.
std::size_t conversion_in(std::string_view form) {
  constexpr std::string_view kDigits = "0123456789";
  constexpr std::size_t kDigitsMax = 3;
  const std::size_t width = form.find_first_not_of("-+ #0,!", 1);
  const std::size_t point = form.find_first_not_of(kDigits, width);
  const bool has_precision = point < form.size() && form[point] == '.';
  const std::size_t letter = has_precision ? form.find_first_not_of(kDigits, point + 1) : point;
  const bool fits = letter < form.size() && point - width <= kDigitsMax &&
                    letter - point <= kDigitsMax + 1 &&
                    std::string_view("diuxXofeEgGs%").contains(form[letter]);
  return fits ? letter + 1 : 0;
}

void append_converted(sqlite3_str* text, std::string conversion, sqlite3_value* value) {
  if (conversion.back() == 's') {
    sqlite3_str_appendf(text, conversion.c_str(), sqlite3_value_text(value));
  } else if (std::string_view("feEgG").contains(conversion.back())) {
    sqlite3_str_appendf(text, conversion.c_str(), sqlite3_value_double(value));
  } else {
    conversion.insert(conversion.size() - 1, "ll");
    sqlite3_str_appendf(text, conversion.c_str(), sqlite3_value_int64(value));
  }
}

// SQLite's own function takes any precision, and then works for seconds without a pause.
void format(sqlite3_context* context, int count, sqlite3_value** arguments) {
  std::span values(arguments, static_cast<std::size_t>(count));
  std::string_view form = values.empty() ? "" : text_in(values.front()).value_or("");
  const auto finish = [](sqlite3_str* one) { sqlite3_free(sqlite3_str_finish(one)); };
  const std::unique_ptr<sqlite3_str, decltype(finish)> text(
      sqlite3_str_new(sqlite3_context_db_handle(context)));
  for (std::size_t length = 0; !form.empty(); form.remove_prefix(length)) {
    const bool is_conversion = form.front() == '%';
    length = is_conversion ? conversion_in(form) : std::min(form.find('%'), form.size());
    if (length > 0 && (!is_conversion || form[length - 1] == '%')) {
      sqlite3_str_append(text.get(), form.data(), is_conversion ? 1 : static_cast<int>(length));
    } else if (length > 0 && values.size() > 1) {
      values = values.subspan(1);
      append_converted(text.get(), std::string(form.substr(0, length)), values.front());
    } else {
      return sqlite3_result_error(
          context, "format takes %d, %x, %f, %e, %g and %s, each with a value and up to 999 places",
          -1);
    }
  }
  if (const int code = sqlite3_str_errcode(text.get()); code != SQLITE_OK) {
    return sqlite3_result_error_code(context, code);
  }
  give_text(context, {sqlite3_str_value(text.get()),
                      static_cast<std::size_t>(sqlite3_str_length(text.get()))});
}

std::string objection_to(int action, std::string_view first, std::string_view second) {
  switch (action) {
    case SQLITE_SELECT:
      return {};
    case SQLITE_READ:
      // A table of which no column is used may also be one of WITH.
      return first == "message" || first == "json_each" || first == "json_tree" ||
                     (second.empty() && !first.starts_with("pragma_") &&
                      !first.starts_with("sqlite_"))
                 ? ""
                 : fmt::format("it may not read `{}`", first);
    case SQLITE_FUNCTION:
      return kAllowedFunctions.contains(' ' + in_lower_case(second) + ' ')
                 ? ""
                 : fmt::format("it may not call `{}`", second);
    case SQLITE_RECURSIVE:
      return "it may not be recursive";
    default:
      return "it must be one SELECT";
  }
}

}  // namespace

bool add_functions(sqlite3* database, Current current) {
  const auto add = [&](const char* name, auto* function, int arguments = 1) {
    return sqlite3_create_function(database, name, arguments, SQLITE_UTF8, current, function,
                                   nullptr, nullptr) == SQLITE_OK;
  };
  return add("property", &property) && add("level", &level) && add("line_tag", &line_tag) &&
         add("line_string", &line_string) && add("format", &format, -1) &&
         add("printf", &format, -1);
}

void allow_only_reading(sqlite3* database, std::string* denial) {
  const auto judge = [](void* reason, int action, const char* first, const char* second,
                        const char* /*schema*/, const char* /*view*/) {
    const std::string why =
        objection_to(action, first == nullptr ? "" : first, second == nullptr ? "" : second);
    if (why.empty()) {
      return SQLITE_OK;
    }
    *static_cast<std::string*>(reason) = why;
    return SQLITE_DENY;
  };
  sqlite3_set_authorizer(database, judge, denial);
}

}  // namespace godwit::selection
