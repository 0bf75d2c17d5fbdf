// Turns a struct with GODWIT_FIELDS (broker/admin/json.h) into JSON and back, and gives its schema.
// This header brings the whole JSON library, so only batches that name it may include it
// (cmake/unity.cmake). Thread: any.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "broker/admin/json.h"

namespace godwit::admin {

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
  } else if constexpr (std::is_same_v<T, ObjectText>) {
    return parse_json(value.text).value_or(Json::object());
  } else {
    return Json(value);
  }
}

// Throws a Json::exception if a type is wrong; `parse_as` turns that into a value.
template <class T>
void fill(T& value, const Json& json) {
  if constexpr (HasFields<T>) {
    static_cast<void>(json.get_ref<const Json::object_t&>());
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
  } else if constexpr (std::is_unsigned_v<T> && !std::is_same_v<T, bool>) {
    // The library would convert a negative or fractional number without a check.
    value = static_cast<T>(json.get_ref<const Json::number_unsigned_t&>());
  } else {
    value = json.get<T>();
  }
}

template <class T>
[[nodiscard]] std::optional<T> parse_as(std::string_view text) {
  const std::optional<Json> json = parse_json(text);
  if (!json) {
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
  } else if constexpr (std::is_floating_point_v<T>) {
    return typed_schema("number");
  } else if constexpr (std::is_same_v<T, ObjectText>) {
    return typed_schema("object");
  } else {
    return typed_schema(std::is_integral_v<T> ? "integer" : "string");
  }
}

}  // namespace godwit::admin
