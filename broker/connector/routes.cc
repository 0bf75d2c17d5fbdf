#include "broker/connector/routes.h"

#include <algorithm>
#include <utility>

#include "base/encoding/plain_text.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::connector {
namespace {

// Returns the filter without what makes it shared. Some brokers share `$queue/`.
std::string_view unshared(std::string_view filter) {
  constexpr std::string_view kQueue = "$queue/";
  if (filter.starts_with(kQueue) && !mqtt::TopicFilter::check(filter.substr(kQueue.size()), {})) {
    return filter.substr(kQueue.size());
  }
  return filter.starts_with("$share/") && !mqtt::TopicFilter::check(filter, {})
             ? mqtt::TopicFilter::from_checked(filter).pattern()
             : filter;
}

Crossing crossing_by(const std::vector<Way>& ways, std::string_view topic) {
  Crossing crossing;
  bool is_found = false;
  for (const Way& way : ways) {
    if (!brings(way.filter, topic)) {
      continue;
    }
    if (!std::exchange(is_found, true)) {
      crossing = {way.from, way.to, way.qos};
    }
    crossing.qos = std::max(crossing.qos, way.qos);
  }
  return crossing;
}

}  // namespace

std::string_view take_word(std::string_view& text) {
  const std::size_t quote = text.starts_with('"') ? text.find('"', 1) : std::string_view::npos;
  const bool is_quoted = quote != std::string_view::npos;
  const std::string_view word =
      is_quoted ? text.substr(1, quote - 1) : text.substr(0, text.find_first_of(" \t"));
  text = without_blanks(text.substr(is_quoted ? quote + 1 : word.size()));
  return word;
}

Result<Route> parse_route(std::string_view text) {
  constexpr std::size_t kWordsMax = 5;
  std::vector<std::string> words;
  for (text = without_blanks(text); !text.empty() && words.size() <= kWordsMax;) {
    words.emplace_back(take_word(text));
  }
  const bool is_too_long = words.size() > kWordsMax;
  words.resize(kWordsMax);
  Route route{.pattern = words[0],
              .is_out = words[1] == "out" || words[1] == "both",
              .is_in = words[1] == "in" || words[1] == "both",
              .qos = words[2] == "0" ? mqtt::Qos::kAtMostOnce : mqtt::Qos::kAtLeastOnce,
              .local_prefix = words[3],
              .remote_prefix = words[4]};
  if (is_too_long || (!route.is_out && !route.is_in) ||
      (words[2] != "0" && words[2] != "1" && words[2] != "2")) {
    return fail(Error{"must be PATTERN out|in|both QOS [LOCAL_PREFIX REMOTE_PREFIX]"});
  }
  if ((route.local_prefix + route.remote_prefix).find_first_of("+#") != std::string::npos) {
    return fail(Error{"must not have the wildcards + and # in a prefix"});
  }
  return route;
}

std::string Crossing::moved(std::string_view topic) const {
  if (topic.starts_with(from) && (topic != from || !to.empty())) {
    topic.remove_prefix(from.size());
  }
  return std::string(to).append(topic);
}

Routes::Routes(const Definition& definition)
    : local_prefix_(definition.local_prefix),
      remote_prefix_(definition.remote_prefix),
      has_topics_(!definition.topics.empty()),
      is_local_(definition.kind == Kind::kLocal) {
  for (const std::string& pattern : definition.out) {
    out_.push_back({local_prefix_ + pattern, local_prefix_, remote_prefix_});
  }
  for (const std::string& pattern : definition.in) {
    if (definition.kind == Kind::kMqtt) {
      in_.push_back({remote_prefix_ + pattern, remote_prefix_, local_prefix_});
    }
  }
  for (const std::string& text : definition.topics) {
    const Route one = parse_route(text).value_or(Route());
    if (one.is_out) {
      out_.push_back(
          {one.local_prefix + one.pattern, one.local_prefix, one.remote_prefix, one.qos});
    }
    if (one.is_in) {
      in_.push_back(
          {one.remote_prefix + one.pattern, one.remote_prefix, one.local_prefix, one.qos});
    }
  }
}

Crossing Routes::outward(std::string_view topic) const {
  return has_topics_ ? crossing_by(out_, topic) : Crossing{local_prefix_, remote_prefix_};
}

Crossing Routes::inward(std::string_view topic) const {
  if (is_local_) {
    return {};
  }
  return has_topics_ ? crossing_by(in_, topic) : Crossing{remote_prefix_, local_prefix_};
}

bool Routes::overlap() const {
  return std::ranges::any_of(out_, [&](const Way& out) {
    const std::string there = out.to + out.filter.substr(out.from.size());
    // Below a prefix, a wildcard also matches a level that then begins the topic with a $.
    const bool may_gain_dollar = !out.from.empty() && out.to.empty();
    return std::ranges::any_of(in_, [&](const Way& in) {
      return may_gain_dollar ? mqtt::patterns_overlap(there, unshared(in.filter))
                             : filters_overlap(there, in.filter);
    });
  });
}

bool brings(std::string_view filter, std::string_view topic) {
  const auto name = mqtt::TopicName::from_checked(topic);
  return matches(mqtt::TopicFilter::from_checked(filter), name) ||
         (filter.starts_with("$queue/") &&
          matches(mqtt::TopicFilter::from_checked(unshared(filter)), name));
}

bool filters_overlap(std::string_view one, std::string_view other) {
  one = unshared(one);
  other = unshared(other);
  // MQTT-4.7.2-1: a wildcard at the beginning does not match a $.
  return one.starts_with('$') == other.starts_with('$') && mqtt::patterns_overlap(one, other);
}

}  // namespace godwit::connector
