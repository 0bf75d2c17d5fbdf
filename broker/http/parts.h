// These functions read the parts of a request that mean the same at every server.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace godwit::http {

[[nodiscard]] inline std::string_view path_in(std::string_view target) {
  return target.substr(0, target.find('?'));
}
// The names of a query stand with their values, which are still escaped.
using Query = std::vector<std::pair<std::string_view, std::string_view>>;
[[nodiscard]] Query query_in(std::string_view target);
// A query writes a blank as `+`. People type the wildcard of a filter without an escape, so there
// a `+` that is a whole level stays.
[[nodiscard]] std::optional<std::string> query_decoded(std::string_view raw, bool is_filter);

// Reads a boolean as the libraries of back ends write it: true, True, 1, yes or on, and opposites.
[[nodiscard]] std::optional<bool> flag_in(std::string_view text);

// A proxy may decode and shorten a path, but leaves a query alone. So this segment in a path says
// that the query has the value.
inline constexpr std::string_view kInQuery = "-";

// Returns the credentials in the value of an Authorization field, if they have this scheme.
[[nodiscard]] std::optional<std::string_view> credentials_in(std::string_view authorization,
                                                             std::string_view scheme);
// Returns the highest weight that an Accept field gives to a media type by its name, or 0.
[[nodiscard]] double weight_of(std::string_view type, std::string_view accept);

}  // namespace godwit::http
