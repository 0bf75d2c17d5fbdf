// One list of a struct's fields gives its JSON in both directions and its JSON Schema. So the
// OpenAPI document cannot differ from the responses.
//
//   GODWIT_FIELDS(Missing, node, reason);
//
// An empty std::optional is null. A field that the JSON lacks keeps its default, so nodes of two
// versions understand each other. Thread: any.
//
// This header only declares the type Json. agent/json_values.h has the conversions.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace godwit::admin {

using Json = nlohmann::ordered_json;

// A field of this type is an object with any members.
struct ObjectText {
  std::string text;
};

template <class T>
struct Fields;

// A macro cannot call itself, so each field leaves the next call to a later scan of the text. The
// scans suffice for 40 fields, and a list that is too long does not compile.
#define GODWIT_FIELD(name, ...) \
  visit(#name, self.name);      \
  __VA_OPT__(GODWIT_NEXT_FIELD GODWIT_NO_ARGUMENTS(__VA_ARGS__))
#define GODWIT_NEXT_FIELD() GODWIT_FIELD
#define GODWIT_NO_ARGUMENTS ()
#define GODWIT_SCAN(...) __VA_ARGS__
#define GODWIT_SCAN_4(...) GODWIT_SCAN(GODWIT_SCAN(GODWIT_SCAN(GODWIT_SCAN(__VA_ARGS__))))
#define GODWIT_SCAN_16(...) GODWIT_SCAN_4(GODWIT_SCAN_4(GODWIT_SCAN_4(GODWIT_SCAN_4(__VA_ARGS__))))

#define GODWIT_FIELDS(Type, ...)                                  \
  template <>                                                     \
  struct Fields<Type> {                                           \
    static constexpr std::string_view kName = #Type;              \
    template <class Self, class Visit>                            \
    static void each(Self& self, const Visit& visit) {            \
      GODWIT_SCAN_16(GODWIT_SCAN_16(GODWIT_FIELD(__VA_ARGS__, ))) \
    }                                                             \
  }

template <class T>
concept HasFields = requires { Fields<T>::kName; };

// Returns nothing for a text that is no JSON, or is nested too deeply.
[[nodiscard]] std::optional<Json> parse_json(std::string_view text);
// Writes one line. Bytes that are no UTF-8 become U+FFFD.
[[nodiscard]] std::string text_of(const Json& json);

// Adds the schema of a struct with a name to `components`, and returns a reference to it.
[[nodiscard]] Json object_schema(std::string_view type_name, Json properties, Json& components);
[[nodiscard]] Json nullable_schema(Json schema);
[[nodiscard]] Json typed_schema(const char* type);
[[nodiscard]] Json typed_schema(const char* type, Json items);

}  // namespace godwit::admin
