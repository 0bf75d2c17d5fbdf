// One list of a struct's fields gives its JSON in both directions and its JSON Schema. So the
// OpenAPI document cannot differ from the responses.
//
//   GODWIT_FIELDS(Missing, node, reason);
//
// An empty std::optional is null. A field that the JSON lacks keeps its default, so nodes of two
// versions understand each other. Thread: any.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace godwit::admin {

using Json = nlohmann::ordered_json;

template <class T>
struct Fields;

#define GODWIT_FIELD(name) visit(#name, self.name);
#define GODWIT_FIELDS(Type, ...)                                           \
  template <>                                                              \
  struct Fields<Type> {                                                    \
    static constexpr std::string_view kName = #Type;                       \
    template <class Self, class Visit>                                     \
    static void each(Self& self, const Visit& visit) {                     \
      NLOHMANN_JSON_EXPAND(NLOHMANN_JSON_PASTE(GODWIT_FIELD, __VA_ARGS__)) \
    }                                                                      \
  }

template <class T>
concept HasFields = requires {
  Fields<T>::kName;
};
template <class T>
concept IsOptional = std::is_same_v<T, std::optional<typename T::value_type>>;
template <class T>
concept IsVector = std::is_same_v<T, std::vector<typename T::value_type>>;

template <class T>
[[nodiscard]] Json json_of(const T& value) {
  if constexpr (HasFields<T>) {
    Json object = Json::object();
    Fields<T>::each(value, [&](const char* name, const auto& one) { object[name] = json_of(one); });
    return object;
  } else if constexpr (IsOptional<T>) {
    return value ? json_of(*value) : Json();
  } else if constexpr (IsVector<T>) {
    Json array = Json::array();
    for (const auto& one : value) {
      array.push_back(json_of(one));
    }
    return array;
  } else {
    return Json(value);
  }
}

// Throws a Json::exception if a type is wrong; `parse_as` turns that into a value.
template <class T>
void fill(T& value, const Json& json) {
  if constexpr (HasFields<T>) {
    Fields<T>::each(value, [&](const char* name, auto& one) {
      if (const auto found = json.find(name); found != json.end()) {
        fill(one, *found);
      }
    });
  } else if constexpr (IsOptional<T>) {
    if (!json.is_null()) {
      fill(value.emplace(), json);
    }
  } else if constexpr (IsVector<T>) {
    for (const Json& one : json.get_ref<const Json::array_t&>()) {
      fill(value.emplace_back(), one);
    }
  } else {
    value = json.get<T>();
  }
}

// Returns nothing for a text that is no JSON, or is nested too deeply.
[[nodiscard]] std::optional<Json> parse_json(std::string_view text);
// Writes one line. Bytes that are no UTF-8 become U+FFFD.
[[nodiscard]] std::string text_of(const Json& json);

template <class T>
[[nodiscard]] std::optional<T> parse_as(std::string_view text) {
  const std::optional<Json> json = parse_json(text);
  if (!json || !json->is_object()) {
    return std::nullopt;
  }
  try {
    T value{};
    fill(value, *json);
    return value;
  } catch (const Json::exception&) {
    return std::nullopt;
  }
}

// Adds the schema of a struct with a name to `components`, and returns a reference to it.
[[nodiscard]] Json object_schema(std::string_view type_name, Json properties, Json& components);
[[nodiscard]] Json nullable_schema(Json schema);
[[nodiscard]] Json typed_schema(const char* type, Json items = {});

template <class T>
[[nodiscard]] Json schema_of(Json& components) {
  if constexpr (HasFields<T>) {
    Json properties = Json::object();
    const T value{};
    Fields<T>::each(value, [&]<class Field>(const char* name, const Field& /*one*/) {
      properties[name] = schema_of<Field>(components);
    });
    return object_schema(Fields<T>::kName, std::move(properties), components);
  } else if constexpr (IsOptional<T>) {
    return nullable_schema(schema_of<typename T::value_type>(components));
  } else if constexpr (IsVector<T>) {
    return typed_schema("array", schema_of<typename T::value_type>(components));
  } else if constexpr (std::is_same_v<T, bool>) {
    return typed_schema("boolean");
  } else {
    return typed_schema(std::is_integral_v<T> ? "integer" : "string");
  }
}

}  // namespace godwit::admin
