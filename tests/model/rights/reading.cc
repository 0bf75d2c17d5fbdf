#include "tests/model/rights/reading.h"

#include <algorithm>

namespace godwit::rights {
namespace {

// This function follows section 4.7 of MQTT 5.0.
bool matches(const Topic& filter, const Topic& topic) {
  if (topic[0].starts_with('$') && (filter[0] == "+" || filter[0] == "#")) {
    return false;
  }
  for (std::size_t at = 0; at < filter.size(); ++at) {
    if (filter[at] == "#") {
      return true;
    }
    if (at == topic.size() || (filter[at] != "+" && filter[at] != topic[at])) {
      return false;
    }
  }
  return filter.size() == topic.size();
}

std::string value_of(const std::string& placeholder, const Standing& client) {
  if (placeholder == "%u" || placeholder == "%c") {
    return placeholder == "%u" ? client.user : client.client_id;
  }
  const auto found = client.claims.attributes.find(placeholder.substr(2, placeholder.size() - 3));
  return found == client.claims.attributes.end() ? "" : found->second;
}

bool covers(const Line& line, const Standing& client, const Topic& topic) {
  Topic filter = line.pattern;
  for (std::size_t at = 0; at < filter.size(); ++at) {
    if (!filter[at].starts_with('%')) {
      continue;
    }
    const std::string value = value_of(filter[at], client);
    if (!value.empty() && value.find_first_of("/+#") == std::string::npos &&
        (at > 0 || value[0] != '$')) {
      filter[at] = value;
    } else if (!line.allow && filter[at].starts_with("%{")) {
      filter[at] = '+';
    } else {
      return false;
    }
  }
  return matches(filter, topic);
}

bool is_for(const std::string& who, const Standing& client) {
  return who == "everyone" || who == (client.user.empty() ? "anonymous" : "authenticated") ||
         who == "user " + client.user || who == "client " + client.client_id ||
         std::ranges::any_of(client.claims.roles,
                             [&](const std::string& role) { return who == "role " + role; });
}

bool may(const Standing& client, std::string_view what, const Topic& topic) {
  const auto first_of = [&](const Lines& lines) -> std::optional<bool> {
    for (const Line& line : lines) {
      if ((line.what == what || line.what == "any") && is_for(line.who, client) &&
          covers(line, client, topic)) {
        return line.allow;
      }
    }
    return std::nullopt;
  };
  std::optional<bool> by_operator = first_of(client.rules.stored);
  if (!by_operator.has_value() && client.rules.file) {
    by_operator = first_of(*client.rules.file);
  }
  if (client.claims.is_unreadable || !by_operator.value_or(true)) {
    return false;
  }
  if (client.claims.is_superuser) {
    return true;
  }
  if (client.claims.rules) {
    return first_of(*client.claims.rules).value_or(by_operator.has_value());
  }
  return by_operator.has_value() || !client.rules.file;
}

}  // namespace

bool Standing::may_publish(const Topic& topic) const {
  const bool is_brokers = topic.size() > 1 && (topic[0] == "$SYS" || topic[0] == "$dead");
  return !is_brokers && may(*this, "publish", topic);
}

bool Standing::may_read(const Topic& topic) const {
  const bool is_letter = topic.size() > 2 && topic[0] == "$dead";
  return may(*this, "subscribe", topic) &&
         (!is_letter || may(*this, "subscribe", Topic(topic.begin() + 2, topic.end())));
}

Reach Standing::reach(const Topics& topics) const {
  const bool may_first = may_read(topics.front());
  if (std::ranges::any_of(topics, [&](const Topic& one) { return may_read(one) != may_first; })) {
    return Reach::kSome;
  }
  return may_first ? Reach::kAll : Reach::kNone;
}

Topics matching(const Topic& filter, const Topics& topics) {
  Topics found;
  std::ranges::copy_if(topics, std::back_inserter(found),
                       [&](const Topic& topic) { return matches(filter, topic); });
  return found;
}

std::string text_of(const Topic& topic) {
  std::string text;
  for (const std::string& level : topic) {
    text += level + '/';
  }
  text.pop_back();
  return text;
}

std::string text_of(const Lines& lines) {
  std::string text;
  for (const Line& line : lines) {
    text += (line.allow ? "allow " : "deny ") + line.who + ' ' + line.what + ' ' +
            text_of(line.pattern) + '\n';
  }
  return text;
}

}  // namespace godwit::rights
