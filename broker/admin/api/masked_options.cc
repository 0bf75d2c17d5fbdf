#include "broker/admin/api/masked_options.h"

#include <algorithm>
#include <array>
#include "broker/access/lines.h"
#include "broker/admin/agent/json_values.h"

namespace godwit::admin {
namespace {

constexpr const char* kMaskedPath = "/***";

// SQL can hold a key only in quotes, which may be dollars, or in a comment.
bool has_quoted_text(std::string_view sql) {
  for (auto at = sql.find('$'); at != std::string_view::npos; at = sql.find('$', at + 1)) {
    if (sql.find_first_of("0123456789", at) != at + 1) {
      return true;
    }
  }
  return std::ranges::any_of(std::array{"'", "--", "/*"},
                             [&](const char* mark) { return sql.contains(mark); });
}

// The `body` of a webhook is one of three words, but that of an authenticator is any text.
bool is_form_of_body(std::string_view rest) {
  return std::ranges::any_of(std::array{R"( = "envelope")", R"( = "payload")", R"( = "lines")"},
                             [&](const char* form) { return rest.starts_with(form); });
}

}  // namespace

std::string masked_definition(const std::string& definition) {
  Json options = Json::parse(definition, nullptr, false);
  if (!options.is_object()) {
    return definition;
  }
  if (options.contains("url") && options["url"].is_string()) {
    const auto url = options["url"].get<std::string>();
    const std::size_t path = url.find_first_of("/?", url.find("://") + 3);
    options["url"] = path == std::string::npos ? url : url.substr(0, path) + kMaskedPath;
  }
  for (const char* sql : {"statement", "select"}) {
    if (options.contains(sql) && has_quoted_text(text_of(options[sql]))) {
      options[sql] = "***";
    }
  }
  if (options.contains("headers")) {
    options["headers"] = Json::array({"***"});
  }
  return text_of(options);
}

bool is_masked(const std::string& definition) {
  const Json options = Json::parse(definition, nullptr, false);
  const auto text = [&](const char* name) {
    return options.contains(name) && options.at(name).is_string()
               ? options.at(name).get<std::string>()
               : "";
  };
  return text("url").ends_with(kMaskedPath) || text("statement") == "***" ||
         text("select") == "***";
}

std::string masked_configuration(std::string_view toml) {
  std::string masked;
  access::Lines lines(toml);
  for (std::string_view line; lines.next(line); masked += '\n') {
    const std::string_view option = line.substr(0, line.find(" = "));
    const std::string_view rest = line.substr(option.size());
    const bool is_harmless = rest.empty() || rest.starts_with(R"( = "")") ||
                             rest.starts_with(" = []") ||
                             ((option == "query" || option == "statement" || option == "select") &&
                              !has_quoted_text(rest)) ||
                             is_form_of_body(rest);
    if (!may_hold_key(option) || is_harmless) {
      masked += line;
    } else {
      masked.append(option).append(rest.starts_with(" = [") ? R"( = ["***"])" : R"( = "***")");
    }
  }
  return masked;
}

}  // namespace godwit::admin
