#include "broker/cli/ctl/connector_options.h"

#include "base/os/user_file.h"
#include "broker/admin/agent/json_values.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::cli {
namespace {

constexpr std::size_t kOptionsFileBytesMax = std::size_t{256} << 10U;

bool add_options_object(std::string_view text, admin::Json& options) {
  const auto object = admin::parse_json(text);
  if (!object || !object->is_object()) {
    return false;
  }
  options.update(*object);
  return true;
}

bool add_option_pair(const std::string& word, admin::Json& options) {
  const std::size_t equals = word.find('=');
  if (equals == std::string::npos || mqtt::find_invalid_utf8(word)) {
    return false;
  }
  const std::string name = word.substr(0, equals);
  const std::string text = word.substr(equals + 1);
  const admin::Json parsed = admin::parse_json(text).value_or(admin::Json());
  admin::Json& value = options[name];
  if (!parsed.is_array() && (name == "out" || name == "in" || name == "parameters" ||
                             name == "topics" || name == "headers")) {
    value = value.is_array() ? value : admin::Json::array();
    value.push_back(text);
  } else {
    // No option takes a fraction, and the protocol 5.0 is a text.
    value = parsed.is_null() || parsed.is_number_float() ? admin::Json(text) : parsed;
  }
  return true;
}

}  // namespace

Result<std::string> read_connector_options(const std::string& file,
                                           const std::vector<std::string>& words) {
  admin::Json options = admin::Json::object();
  if (!file.empty()) {
    const auto text = os::read_text_file(file, kOptionsFileBytesMax);
    if (!text || !add_options_object(*text, options)) {
      return fail(text ? Error{file + ": must hold one JSON object"} : text.error());
    }
  }
  admin::Json given = admin::Json::object();
  for (const std::string& word : words) {
    if (!(word.starts_with('{') ? add_options_object(word, given) : add_option_pair(word, given))) {
      return fail(Error{"each option must be OPTION=VALUE or a JSON object, in UTF-8"});
    }
  }
  options.update(given);
  if (options.empty()) {
    return fail(Error{"give the options, such as kind=webhook url=URL out=FILTER, or --file"});
  }
  return admin::text_of(options);
}

}  // namespace godwit::cli
