#include "broker/admin/json.h"

#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

namespace godwit::admin {

namespace {

// The library copies values by recursion, searches the members of an object one by one, and takes
// some 50 bytes for a value of two letters. Its own means of counting takes quadratic time.
bool has_harmless_shape(std::string_view text) {
  constexpr std::size_t kDepthMax = 16;
  constexpr std::size_t kMembersMax = 256;
  constexpr std::size_t kValuesMax = 200'000;
  std::vector<std::size_t> members(1);  // Each open object or array has an element.
  std::size_t values = 0;
  bool is_in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char letter = text[at];
    if (is_in_string || letter == '"') {
      is_in_string = is_in_string != (letter == '"');
      at += letter == '\\' ? 1 : 0;
    } else if (letter == '{' || letter == '[') {
      members.push_back(0);
    } else if ((letter == '}' || letter == ']') && members.size() > 1) {
      members.pop_back();
    } else {
      members.back() += letter == ':' ? 1 : 0;
      values += letter == ',' ? 1 : 0;
    }
    if (members.size() > kDepthMax + 1 || members.back() > kMembersMax || values >= kValuesMax) {
      return false;
    }
  }
  return true;
}

}  // namespace

std::optional<Json> parse_json(std::string_view text) {
  if (!has_harmless_shape(text)) {
    return std::nullopt;
  }
  Json json = Json::parse(text, nullptr, /*allow_exceptions=*/false);
  return json.is_discarded() ? std::nullopt : std::make_optional<Json>(std::move(json));
}

std::string text_of(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Json typed_schema(const char* type) { return typed_schema(type, Json()); }

Json typed_schema(const char* type, Json items) {
  Json schema = Json::object();
  schema["type"] = type;
  if (!items.is_null()) {
    schema["items"] = std::move(items);
  }
  return schema;
}

Json nullable_schema(Json schema) {
  if (schema.contains("type")) {
    schema["type"] = Json::array({schema["type"], "null"});
    return schema;
  }
  Json either = Json::object();
  either["anyOf"] = Json::array({std::move(schema), typed_schema("null")});
  return either;
}

Json object_schema(std::string_view type_name, Json properties, Json& components) {
  Json schema = typed_schema("object");
  for (const auto& property : properties.items()) {
    schema["required"].push_back(property.key());
  }
  schema["properties"] = std::move(properties);
  if (type_name.empty()) {
    return schema;
  }
  // "session::QueueFacts" becomes "Queue".
  std::string name(type_name.substr(type_name.rfind(':') + 1));
  name = name.substr(0, name.rfind("Facts"));
  components[name] = std::move(schema);
  Json reference = Json::object();
  reference["$ref"] = "#/components/schemas/" + name;
  return reference;
}

}  // namespace godwit::admin
