#include "broker/access/rules/pattern.h"

#include <algorithm>
#include <utility>

namespace godwit::access {

namespace {

// No rule can name this level, because no valid text contains U+0000.
constexpr std::string_view kFreshLevel{"\0", 1};

bool ends_open(const Pattern& pattern) { return pattern.back().kind == ResolvedLevel::Kind::kHash; }

std::string_view value_of(const PatternLevel& level, bool is_allow, const Subject& subject) {
  if (level.kind != PatternLevel::Kind::kAttribute) {
    return level.kind == PatternLevel::Kind::kClientId ? subject.client_id_in(is_allow)
                                                       : subject.principal.user_name.view();
  }
  const Grant& grant = subject.principal.grant;
  const auto* attribute = grant.empty() ? nullptr : grant->attribute(level.text);
  return attribute == nullptr ? std::string_view() : attribute->value;
}

// A Reading gives the levels of a rule to a function, for as long as that returns true.
class Reading {
 public:
  Reading(const Permission& rule, const Subject& subject) : rule_(rule), subject_(subject) {}

  template <class Take>
  bool give(Take take) {
    using Kind = ResolvedLevel::Kind;
    return std::ranges::all_of(rule_.pattern, [&](const PatternLevel& level) {
      if (!level.is_placeholder()) {
        return take({static_cast<Kind>(level.kind), level.text});
      }
      const std::string_view value = value_of(level, rule_.allow, subject_);
      if (!value.empty() && !has_topic_characters(value) &&
          !(&level == rule_.pattern.data() && value.starts_with('$'))) {
        return take({Kind::kLiteral, value});
      }
      return !rule_.allow && give_unfit(level, value, take);
    });
  }

  // Goes on to the second reading, if the levels so far have shown that there is one.
  bool turn() { return has_second_ && !std::exchange(is_second_, true); }

 private:
  template <class Take>
  [[gnu::noinline]] bool give_unfit(const PatternLevel& level, std::string_view value, Take& take) {
    const bool can_be_spelt = !value.empty() && value.find_first_of("+#") == std::string_view::npos;
    const bool is_attribute = level.kind == PatternLevel::Kind::kAttribute;
    has_second_ = has_second_ || (can_be_spelt && is_attribute);
    if (!can_be_spelt || (is_attribute && !is_second_)) {
      return take({ResolvedLevel::Kind::kPlus, {}});
    }
    mqtt::TopicLevels parts(value);
    for (std::string_view part; parts.next(part);) {
      if (!take({ResolvedLevel::Kind::kLiteral, part})) {
        return false;
      }
    }
    return true;
  }

  const Permission& rule_;
  const Subject& subject_;
  bool has_second_ = false;
  bool is_second_ = false;
};

}  // namespace

// This runs for each delivery. In its large batch the compiler would inline not even `substr`.
[[gnu::flatten]] bool matches(const Permission& rule, const Subject& subject,
                              mqtt::TopicName topic) {
  if (const PatternLevel& first = rule.pattern.front();
      first.kind == PatternLevel::Kind::kLiteral && !topic.text().starts_with(first.text)) {
    return false;  // Most rules end here.
  }
  Reading reading(rule, subject);
  do {
    mqtt::TopicLevels levels = topic.levels();
    std::string_view given;
    bool refuses_wildcard = topic.begins_with_dollar();  // MQTT-4.7.2-1
    bool is_open = false;
    const auto fits = [&](ResolvedLevel wanted) {
      if (std::exchange(refuses_wildcard, false) && wanted.wildcard()) {
        return false;
      }
      is_open = wanted.kind == ResolvedLevel::Kind::kHash;
      return is_open || (levels.next(given) && (wanted.wildcard() || wanted.text == given));
    };
    if (reading.give(fits) && (is_open || !levels.next(given))) {
      return true;
    }
  } while (reading.turn());
  return false;
}

Pattern pattern_of(mqtt::TopicFilter filter) {
  using Kind = ResolvedLevel::Kind;
  Pattern pattern;
  mqtt::TopicLevels levels = filter.levels();
  std::string_view text;
  while (levels.next(text)) {
    pattern.push_back({text == "#"   ? Kind::kHash
                       : text == "+" ? Kind::kPlus
                                     : Kind::kLiteral,
                       text});
  }
  return pattern;
}

std::vector<Pattern> readings_of(const Permission& rule, const Subject& subject) {
  std::vector<Pattern> all;
  Reading reading(rule, subject);
  do {
    Pattern pattern;
    pattern.reserve(rule.pattern.size());
    const auto add = [&](ResolvedLevel level) {
      pattern.push_back(level);
      return true;
    };
    if (reading.give(add)) {
      all.push_back(std::move(pattern));
    }
  } while (reading.turn());
  return all;
}

std::string filter_of(const Pattern& pattern) {
  std::string text;
  for (const ResolvedLevel& level : pattern) {
    const std::string_view wildcard = level.kind == ResolvedLevel::Kind::kHash ? "#" : "+";
    text.append(&level == pattern.data() ? "" : "/")
        .append(level.wildcard() ? wildcard : level.text);
  }
  return text;
}

bool covers(const Pattern& outer, const Pattern& inner) {
  // MQTT-4.7.2-1
  if (outer[0].wildcard() && !inner[0].wildcard() && inner[0].text.starts_with('$')) {
    return false;
  }
  if (outer.size() == 2 && outer[0].wildcard() && ends_open(outer)) {
    return true;  // Every topic has a first level.
  }
  for (std::size_t i = 0; i < outer.size(); ++i) {
    if (outer[i].kind == ResolvedLevel::Kind::kHash) {
      return true;
    }
    if (i >= inner.size() || inner[i].kind == ResolvedLevel::Kind::kHash) {
      return false;
    }
    const bool same = !inner[i].wildcard() && inner[i].text == outer[i].text;
    if (!outer[i].wildcard() && !same) {
      return false;
    }
  }
  // `a` does not cover `a/#`, although `a/#` matches `a`.
  return inner.size() == outer.size();
}

bool represent(const Pattern& a, const Pattern& b, std::size_t length, std::string& topic) {
  topic.clear();
  for (std::size_t i = 0; i < length; ++i) {
    // A pattern that is shorter than `length` ends in `#`, which stands for the remaining levels.
    const ResolvedLevel& of_a = a[std::min(i, a.size() - 1)];
    const ResolvedLevel& of_b = b[std::min(i, b.size() - 1)];
    if (!of_a.wildcard() && !of_b.wildcard() && of_a.text != of_b.text) {
      return false;
    }
    if (i > 0) {
      topic.push_back('/');
    }
    topic.append(!of_a.wildcard() ? of_a.text : !of_b.wildcard() ? of_b.text : kFreshLevel);
  }
  // The parent of `/#` is empty and so not a topic. A leading wildcard does not match a topic that
  // begins with `$` (MQTT-4.7.2-1).
  const bool dollar_refused = topic.starts_with('$') && (a[0].wildcard() || b[0].wildcard());
  return !topic.empty() && !dollar_refused;
}

Lengths common_lengths(const Pattern& a, const Pattern& b, std::size_t longest) {
  Lengths lengths{1, longest};
  for (const Pattern* pattern : {&a, &b}) {
    const bool open = ends_open(*pattern);
    lengths.from = std::max(lengths.from, pattern->size() - (open ? 1 : 0));
    lengths.to = std::min(lengths.to, open ? longest : pattern->size());
  }
  return lengths;
}

std::optional<Pattern> intersection(const Pattern& a, const Pattern& b) {
  const Lengths lengths = common_lengths(a, b, std::max(a.size(), b.size()));
  if (std::string topic; lengths.from > lengths.to || !represent(a, b, lengths.to, topic)) {
    return std::nullopt;
  }
  Pattern both;
  for (std::size_t i = 0; i < lengths.to; ++i) {
    // The kinds are ordered from narrow to wide.
    both.push_back(std::ranges::min(a[std::min(i, a.size() - 1)], b[std::min(i, b.size() - 1)], {},
                                    &ResolvedLevel::kind));
  }
  return both;
}

}  // namespace godwit::access
