#include "broker/gateway/http/call.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/encoding/base64.h"
#include "base/encoding/percent.h"
#include "base/encoding/split.h"
#include "base/encoding/whole_number.h"
#include "broker/gateway/http/limits.h"
#include "broker/http/parts.h"
#include "broker/mqtt/codec/properties.h"
#include "broker/mqtt/text/topic.h"
#include "broker/mqtt/text/utf8.h"

namespace godwit::door {
namespace {

// A Flaw ends a sentence about a part of the request. It is empty if the part is valid.
using Flaw = std::string;

bool has_path(const Route& route, std::string_view path) {
  const std::string_view fixed = route.path.substr(0, route.path.find('{'));
  return fixed == route.path ? path == fixed : path.starts_with(fixed);
}

Flaw flaw_of(std::optional<mqtt::TopicError> error) {
  return error ? fmt::format("is not valid: {}", mqtt::explain(*error)) : Flaw();
}

Flaw read_number(std::string_view text, std::uint32_t min, std::uint32_t max, std::uint32_t& to) {
  const auto number = whole_number<std::uint32_t>(text);
  const bool is_valid = number && *number >= min && *number <= max;
  to = number.value_or(to);
  return is_valid ? Flaw() : fmt::format("must be a number from {} to {}", min, max);
}

Flaw flaw_of_name(std::string_view name) {
  const bool is_valid =
      !name.empty() && name.size() <= Limits::kQueueNameBytes && percent_encoded(name) == name;
  return is_valid
             ? Flaw()
             : fmt::format("must be 1 to {} letters, digits, -, _ and ~", Limits::kQueueNameBytes);
}

class CallReader {
 public:
  CallReader(Call& call, const mqtt::CodecLimits& limits)
      : call_(call), route_(kRoutes[call.kind]), limits_(limits), properties_(call.properties) {}

  // Returns a sentence about the first part that is not valid, or an empty text.
  std::string read(const http::Request& request) {
    auto query = http::query_in(request.target);
    if (const Flaw flaw = read_name(http::path_in(request.target), query); !flaw.empty()) {
      return fmt::format("The {} {}.",
                         !has_name()                    ? "topic"
                         : call_.kind == Call::kHistory ? "name of the history"
                                                        : "name of the queue",
                         flaw);
    }
    for (const auto& [name, raw] : query) {
      if (const Flaw flaw = read_parameter(name, raw); !flaw.empty()) {
        return fmt::format("The parameter `{}` {}.", name, flaw);
      }
    }
    if (std::string flaw = read_history(request); !flaw.empty()) {
      return flaw;
    }
    if (call_.filters.empty() && (call_.kind == Call::kListen || call_.kind == Call::kFetch)) {
      return "The parameter `filter` is missing.";
    }
    const std::string_view type = request.field("Content-Type");
    if (type.empty()) {
      return {};
    }
    properties_.text(mqtt::PropertyId::kContentType, type);
    return mqtt::find_invalid_utf8(type) ? "The Content-Type is not UTF-8." : "";
  }

 private:
  [[nodiscard]] bool has_name() const { return route_.path.ends_with("{name}"); }

  std::string read_history(const http::Request& request) {
    call_.history = call_.kind == Call::kHistory ? call_.name : call_.history;
    if (call_.history.empty()) {
      return start_ ? "The parameter `start` needs `history`." : "";
    }
    // A browser that reconnects sends the same target, and the id that it has seen last.
    if (const std::string_view id = request.field("Last-Event-ID");
        !id.empty() && call_.kind == Call::kListen) {
      const auto start = mqtt::parse_history_start(id);
      if (!start || !std::holds_alternative<mqtt::HistoryPosition>(*start)) {
        return "The Last-Event-ID is no position.";
      }
      start_ = *start;
    }
    if (call_.filters.size() > 1) {
      return "A history is read with one `filter`.";
    }
    const std::string filter = call_.filters.empty() ? "#" : call_.filters.front();
    call_.filters = {
        mqtt::history_subscription(call_.history, start_.value_or(mqtt::FirstKept()), filter)};
    const Flaw flaw = filter.starts_with("$share/")
                          ? "is shared"
                          : flaw_of(mqtt::TopicFilter::check(call_.filters.front(), limits_));
    return flaw.empty() ? flaw : fmt::format("Below $history/NAME/START, the filter {}.", flaw);
  }

  // Removes the topic from the query, if the path says that it is there.
  Flaw read_name(std::string_view path, http::Query& query) {
    const std::size_t begin = route_.path.find('{');
    if (begin == std::string_view::npos) {
      return {};
    }
    auto name = percent_decoded(path.substr(begin));
    if (name == http::kInQuery && !has_name()) {
      if (const auto given = std::ranges::find(query, "topic", &http::Query::value_type::first);
          given != query.end()) {
        name = http::query_decoded(given->second, false);
        query.erase(given);
      }
    }
    if (!name) {
      return "has a % without two hexadecimal digits";
    }
    call_.name = std::move(*name);
    if (has_name()) {
      return flaw_of_name(call_.name);
    }
    if (call_.name == "$share" || call_.name.starts_with("$share/")) {
      return "may not begin with $share";
    }
    return flaw_of(mqtt::TopicName::check(call_.name, limits_));
  }

  Flaw read_parameter(std::string_view name, std::string_view raw) {
    if (std::ranges::count(split(route_.parameters, ' '), name) == 0) {
      return fmt::format("is unknown. This route takes: {}",
                         route_.parameters.empty() ? "none" : route_.parameters);
    }
    std::size_t times_max = name == "filter" ? Limits::kFilters : 1;
    if (name == "userProperty") {
      times_max = limits_.user_properties_max;
    }
    if (std::cmp_greater_equal(std::ranges::count(seen_, name), times_max)) {
      return fmt::format("is given too often; the limit is {}", times_max);
    }
    seen_.push_back(name);
    const auto value =
        http::query_decoded(raw, name == "filter" || name == "start" || name == "until");
    if (!value || mqtt::find_invalid_utf8(*value)) {
      return "is not UTF-8, has %00, or has a % without two hexadecimal digits";
    }
    if (name == "qos") {
      std::uint32_t qos = 0;
      const bool is_valid = read_number(*value, 0, 2, qos).empty();
      call_.qos = static_cast<mqtt::Qos>(is_valid ? qos : 0);
      return is_valid ? "" : "must be 0, 1 or 2";
    }
    return call_.publishes() ? read_for_message(name, *value) : read_for_subscription(name, *value);
  }

  Flaw read_for_message(std::string_view name, std::string_view value) {
    if (name == "retain") {
      const std::optional<bool> flag = http::flag_in(value);
      call_.retain = flag.value_or(false);
      return flag ? "" : "must be true or false, or 1 or 0";
    }
    if (name == "messageExpiry") {
      return read_number(value, 1, UINT32_MAX, call_.message_expiry_seconds.emplace());
    }
    if (name == "responseTopic") {
      properties_.text(mqtt::PropertyId::kResponseTopic, value);
      return flaw_of(mqtt::TopicName::check(value, limits_));
    }
    if (name == "correlationData") {
      const std::optional<Bytes> data = from_base64(value);
      properties_.text(mqtt::PropertyId::kCorrelationData, data ? as_text(*data) : "");
      return data ? "" : "must be base64, with + written as %2B";
    }
    const std::size_t colon = value.find(':');
    if (colon == std::string_view::npos) {
      return "must be NAME:VALUE";
    }
    properties_.pair(value.substr(0, colon), value.substr(colon + 1));
    return {};
  }

  Flaw read_for_subscription(std::string_view name, std::string_view value) {
    if (name == "filter") {
      call_.filters.emplace_back(value);
      return flaw_of(mqtt::TopicFilter::check(value, limits_));
    }
    if (name == "history") {
      call_.history = value;
      return flaw_of_name(value);
    }
    if (name == "start") {
      const auto start = mqtt::parse_history_start(value);
      start_ = start.value_or(mqtt::FirstKept());
      return start ? Flaw() : "is not valid: " + start.error().text;
    }
    if (name == "until") {
      call_.until = mqtt::parse_history_time(value);
      return call_.until ? Flaw() : fmt::format("must be {}", mqtt::kTimeForms);
    }
    if (name == "max") {
      return read_number(value, 0, Limits::kBatchMessages, call_.messages_max);
    }
    if (name == "wait") {
      return read_number(value, 0, Limits::kWaitSeconds, call_.wait_seconds);
    }
    if (name == "sessionExpiry") {
      return read_number(value, 1, UINT32_MAX, call_.session_expiry_seconds);
    }
    call_.ack = value;
    return {};
  }

  Call& call_;
  const Route& route_;
  const mqtt::CodecLimits& limits_;
  mqtt::PropertiesWriter properties_;
  std::vector<std::string_view> seen_;
  std::optional<mqtt::HistoryStart> start_;
};

}  // namespace

Result<Call, Problem> parse_call(const http::Request& request, const mqtt::CodecLimits& limits) {
  const std::string_view method =
      request.method == "HEAD" ? "GET" : std::string_view(request.method);
  const auto* route = std::ranges::find_if(kRoutes, [&](const Route& one) {
    return one.method == method && has_path(one, http::path_in(request.target));
  });
  if (route == kRoutes.end()) {
    return fail(
        Problem{methods_for(request.target).empty() ? Problem::kNoRoute : Problem::kWrongMethod});
  }
  Call call;
  call.kind = static_cast<Call::Kind>(route - kRoutes.begin());
  call.retain = call.kind == Call::kSet || call.kind == Call::kForget;
  if (call.kind == Call::kListen) {
    call.qos = mqtt::Qos::kAtMostOnce;
  }
  if (std::string flaw = CallReader(call, limits).read(request); !flaw.empty()) {
    return fail(Problem{Problem::kBadRequest, std::move(flaw)});
  }
  return call;
}

std::string methods_for(std::string_view target) {
  std::string methods;
  for (const Route& route : kRoutes) {
    if (has_path(route, http::path_in(target))) {
      methods.append(methods.empty() ? "" : ", ").append(route.method);
    }
  }
  return methods;
}

}  // namespace godwit::door
