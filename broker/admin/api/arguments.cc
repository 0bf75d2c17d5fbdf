#include "broker/admin/api/arguments.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/encoding/percent.h"
#include "base/encoding/split.h"
#include "base/encoding/whole_number.h"
#include "broker/admin/agent/json_values.h"
#include "broker/http/parts.h"
#include "broker/mqtt/text/topic.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::admin {
namespace {

using Type = Parameter::Type;

std::vector<std::string_view> segments_of(std::string_view target) {
  return split(http::path_in(target).substr(kApiPrefix.size()), '/');
}

std::optional<std::string> normal_host(std::string_view text) {
  const auto range = access::AddressRange::parse(text);
  return range && range->is_single() ? std::optional(spelling_of(*range)) : std::nullopt;
}

// Gives a text of the target the type that it would have in a body.
Json typed_argument(const Parameter& parameter, const std::string& text) {
  if (const auto number = whole_number(text); number && parameter.type == Type::kNumber) {
    return *number;
  }
  if (const auto flag = http::flag_in(text); flag && parameter.type == Type::kFlag) {
    return *flag;
  }
  return text;
}

// Returns what is wrong with a text, or nothing.
std::optional<std::string> fault_of_text(const Parameter& parameter, Json& value) {
  constexpr mqtt::CodecLimits kLimits{.topic_levels_max = UINT16_MAX};
  const std::string text = value.get<std::string>();
  if (text.size() < parameter.min || (text.empty() && parameter.is_required)) {
    return "must not be empty";
  }
  if (text.size() > parameter.max) {
    return fmt::format("has more than {} bytes", parameter.max);
  }
  // The JSON library has checked the UTF-8 of a body, and a payload may have U+0000.
  if (!parameter.is_private && mqtt::find_invalid_utf8(text)) {
    return "must be UTF-8 without U+0000";
  }
  if (parameter.type == Type::kTopic && mqtt::TopicName::check(text, kLimits)) {
    return "must be a topic name, which has no wildcard";
  }
  if (parameter.type == Type::kFilter && mqtt::TopicFilter::check(text, kLimits)) {
    return "must be a topic filter, in which + and # are whole levels";
  }
  if (parameter.type == Type::kChoice &&
      std::ranges::count(split(parameter.choices, ' '), text) == 0) {
    return fmt::format("must be one of: {}", parameter.choices);
  }
  if (parameter.type == Type::kHost) {
    const auto host = normal_host(text);
    value = host.value_or("");
    return host ? std::nullopt : std::optional("must be an IP address, without a port");
  }
  return std::nullopt;
}

std::optional<std::string> fault_of(const Parameter& parameter, Json& value) {
  if (parameter.type == Type::kFlag) {
    if (value.is_string() || value.is_number()) {
      value =
          typed_argument(parameter, value.is_string() ? value.get<std::string>() : text_of(value));
    }
    return value.is_boolean() ? std::nullopt : std::optional("must be true or false, or 1 or 0");
  }
  if (parameter.type == Type::kObject) {
    if (!value.is_object()) {
      return "must be a JSON object";
    }
    value = text_of(value);  // The handler gets its text.
  }
  if (parameter.type != Type::kNumber) {
    return value.is_string() ? fault_of_text(parameter, value) : "must be a text";
  }
  if (!value.is_number_unsigned() || value.get<std::uint64_t>() < parameter.min ||
      value.get<std::uint64_t>() > parameter.max) {
    return fmt::format("must be a whole number from {} to {}", parameter.min, parameter.max);
  }
  return std::nullopt;
}

Outcome<const Parameter*> parameter_in(const Route& route, Route::Place place,
                                       std::string_view name) {
  std::vector<std::string_view> names;
  for (const Parameter& parameter : route.parameters) {
    // The body takes the arguments of the query too, because the head of a request is small.
    const Route::Place own = route.place_of(parameter);
    if ((own == place || (own == Route::Place::kQuery && place == Route::Place::kBody)) &&
        names.emplace_back(parameter.name) == name) {
      return &parameter;
    }
  }
  constexpr std::size_t kShownBytesMax = 64;
  return problem(
      kInvalid,
      fmt::format("`{}` is not known in the {}, which takes {}.", name.substr(0, kShownBytesMax),
                  place == Route::Place::kBody ? "body" : "query",
                  names.empty() ? "nothing" : fmt::to_string(fmt::join(names, ", "))));
}

// `place` is where the route has the parameter, and `is_in_query` where the request has it.
Outcome<void> read_escaped(const Route& route, Route::Place place, bool is_in_query,
                           const http::Query::value_type& pair, Json& all) {
  const auto& [name, escaped] = pair;
  const auto parameter = parameter_in(route, place, name);
  if (!parameter) {
    return fail(parameter.error());
  }
  const auto text = is_in_query ? http::query_decoded(escaped, (*parameter)->type == Type::kFilter)
                                : percent_decoded(escaped);
  if (!text || all.contains(name)) {
    return problem(kInvalid, fmt::format("`{}` comes twice, or has a % without two digits.", name));
  }
  all[std::string(name)] = typed_argument(**parameter, *text);
  return {};
}

Outcome<void> read_target(const Route& route, std::string_view target, Json& all) {
  const std::vector<std::string_view> given = segments_of(target);
  const std::vector<std::string_view> wanted = split(route.path, '/');
  http::Query query = http::query_in(target);
  Outcome<void> read;
  for (std::size_t index = 0; index < wanted.size() && read; ++index) {
    if (!wanted[index].starts_with('{')) {
      continue;
    }
    const std::string_view name = wanted[index].substr(1, wanted[index].size() - 2);
    const auto pair = std::ranges::find(query, name, &http::Query::value_type::first);
    const bool is_in_query = given[index] == http::kInQuery && pair != query.end();
    read = read_escaped(route, Route::Place::kPath, is_in_query,
                        {name, is_in_query ? pair->second : given[index]}, all);
    if (is_in_query) {
      query.erase(pair);
    }
  }
  for (const auto& pair : query) {
    read = read ? read_escaped(route, Route::Place::kQuery, true, pair, all) : read;
  }
  return read;
}

// Turns the object or array of a member into a JSON string. Parsing it would round its numbers, and
// bound its members. A member that is no valid JSON stays, so that the whole body is refused.
std::string with_member_as_text(std::string_view body, std::string_view name) {
  std::string_view key;
  std::size_t depth = 0;
  std::size_t begin = 0;
  for (std::size_t at = 0; at < body.size(); ++at) {
    if (const std::size_t from = at + 1; body[at] == '"') {
      for (++at; at < body.size() && body[at] != '"'; ++at) {
        at += body[at] == '\\' ? 1U : 0U;
      }
      key = depth == 1 ? body.substr(from, at - from) : key;
    } else if (body[at] == '{' || body[at] == '[') {
      begin = ++depth == 2 ? at : begin;
    } else if ((body[at] == '}' || body[at] == ']') && --depth == 1 && key == name) {
      const std::string_view value = body.substr(begin, from - begin);
      return Json::accept(value)
                 ? fmt::format("{}{}{}", body.substr(0, begin), text_of(value), body.substr(from))
                 : std::string(body);
    }
  }
  return std::string(body);
}

Outcome<void> read_body(const Route& route, std::string_view body, Json& all) {
  const auto raw = std::ranges::find_if(route.parameters, &Parameter::takes_json);
  body = body.empty() ? "{}" : body;
  std::optional<Json> object = raw == route.parameters.end()
                                   ? parse_json(body)
                                   : parse_json(with_member_as_text(body, raw->name));
  if (!object || !object->is_object()) {
    return problem(kInvalid, "The body must be one JSON object.");
  }
  for (const auto& member : object->items()) {
    if (const auto known = parameter_in(route, Route::Place::kBody, member.key()); !known) {
      return fail(known.error());
    }
    if (!member.value().is_null()) {
      all[member.key()] = std::move(member.value());
    }
  }
  return {};
}

}  // namespace

std::vector<const Route*> routes_at(std::string_view target) {
  const std::vector<std::string_view> given = segments_of(target);
  std::vector<const Route*> found;
  for (const Route& route : routes()) {
    if (std::ranges::equal(split(route.path, '/'), given, [](auto wanted, auto segment) {
          return wanted.starts_with('{') || wanted == segment;
        })) {
      found.push_back(&route);
    }
  }
  return found;
}

Outcome<Json> read_arguments(const Route& route, std::string_view target, std::string_view body) {
  Json all = Json::object();
  Outcome<void> read = read_target(route, target, all);
  read = read ? read_body(route, body, all) : read;
  if (!read) {
    return fail(read.error());
  }
  for (const Parameter& parameter : route.parameters) {
    const std::string name(parameter.name);
    if (all.contains(name)) {
      if (const auto fault = fault_of(parameter, all[name])) {
        return problem(kInvalid, fmt::format("`{}` {}.", name, *fault));
      }
    } else if (parameter.is_required) {
      return problem(kInvalid, fmt::format("`{}` is missing. {}.", name, parameter.help));
    } else if (parameter.fallback) {
      all[name] = *parameter.fallback;
    }
  }
  return Outcome<Json>(std::in_place, std::move(all));
}

std::string spelling_of(const access::AddressRange& range) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  ::inet_ntop(range.is_v6 ? AF_INET6 : AF_INET, range.bytes.data(), text.data(), text.size());
  return range.is_single() ? text.data() : fmt::format("{}/{}", text.data(), range.bits);
}

}  // namespace godwit::admin
