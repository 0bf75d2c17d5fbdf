#include "tests/model/rights/reading.h"

#include <algorithm>
#include <span>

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

// A delivery has no packet of the client, and so no QoS.
struct Deed {
  std::string_view what;
  std::optional<int> qos = {};
  bool retain = false;
  Topic filter = {};
};

const std::string& id_seen_by(const Line& line, const Standing& client) {
  return client.is_of_gateway() && (!line.allow || client.claims.binds_client_id)
             ? client.user
             : client.client_id;
}

std::string value_of(const std::string& placeholder, const Line& line, const Standing& client) {
  if (placeholder == "%u" || placeholder == "%c") {
    return placeholder == "%u" ? client.user : id_seen_by(line, client);
  }
  const auto found = client.claims.attributes.find(placeholder.substr(2, placeholder.size() - 3));
  return found == client.claims.attributes.end() ? "" : found->second;
}

void spell(const std::string& value, Topic& filter) {
  filter.emplace_back();
  for (const char letter : value) {
    if (letter == '/') {
      filter.emplace_back();
    } else {
      filter.back() += letter;
    }
  }
}

bool covers(const Line& line, const Standing& client, std::span<const Topic> topics) {
  return std::ranges::any_of(client.meanings(line), [&](const Topic& filter) {
    return std::ranges::all_of(topics, [&](const Topic& topic) { return matches(filter, topic); });
  });
}

bool names_filter(const Line& line, const Standing& client, const Topic& filter) {
  const auto plain = [](const Topic& one) { return text_of(one) == "+/#" ? "#" : text_of(one); };
  return std::ranges::any_of(client.meanings(line),
                             [&](const Topic& one) { return plain(one) == plain(filter); });
}

bool is_for(const Line& line, const Standing& client) {
  const std::string& who = line.who;
  return who == "everyone" || who == (client.user.empty() ? "anonymous" : "authenticated") ||
         who == "user " + client.user || who == "client " + client.client_id ||
         who == "client " + id_seen_by(line, client) ||
         (!client.tenant.empty() && (who == "tenant *" || who == "tenant " + client.tenant)) ||
         std::ranges::any_of(client.claims.roles,
                             [&](const std::string& role) { return who == "role " + role; });
}

bool looks_at_subscribe_packet(const Line& line) {
  return line.qos.has_value() || line.what == "filter";
}

bool concerns(const Line& line, const Standing& client, const Deed& deed) {
  const bool publishes = deed.what == "publish";
  if ((line.what != "any" && publishes != (line.what == "publish")) || !is_for(line, client)) {
    return false;
  }
  if (!deed.qos) {
    return line.allow || !looks_at_subscribe_packet(line);
  }
  return (!line.qos || line.qos == deed.qos) &&
         (!publishes || line.retain.value_or(deed.retain) == deed.retain) &&
         (line.what != "filter" || names_filter(line, client, deed.filter));
}

bool may(const Standing& client, const Deed& deed, const Topic& topic) {
  const auto first_of = [&](const Lines& lines) -> std::optional<bool> {
    for (const Line& line : lines) {
      if (concerns(line, client, deed) && covers(line, client, std::span(&topic, 1))) {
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

bool Standing::can_name(const Topic& topic) const {
  return tenant.empty() || (topic[0] == tenant && topic.size() > 1 && !name_of(topic).empty() &&
                            !topic[1].starts_with('$'));
}

std::string Standing::name_of(const Topic& topic) const {
  return text_of(tenant.empty() ? topic : Topic(topic.begin() + 1, topic.end()));
}

bool Standing::may_publish(const Topic& topic, int qos, bool retain) const {
  const bool is_brokers = topic.size() > 1 && (topic[0] == "$SYS" || topic[0] == "$dead");
  return !is_brokers && can_name(topic) && may(*this, {"publish", qos, retain}, topic);
}

bool Standing::may_read(const Topic& topic) const {
  const bool is_letter = topic.size() > 2 && topic[0] == "$dead";
  return may(*this, {"subscribe"}, topic) &&
         (!is_letter || may(*this, {"subscribe"}, Topic(topic.begin() + 2, topic.end())));
}

Reach Standing::reach(const Topics& topics) const {
  const bool may_first = may_read(topics.front());
  if (std::ranges::any_of(topics, [&](const Topic& one) { return may_read(one) != may_first; })) {
    return Reach::kSome;
  }
  return may_first ? Reach::kAll : Reach::kNone;
}

bool Standing::may_subscribe(const Topic& filter, int qos, const Topics& topics) const {
  const Deed deed{"subscribe", qos, false, filter};
  const auto is_refused_by = [&](const Lines& lines) {
    for (const Line& line : lines) {
      if (concerns(line, *this, deed) && covers(line, *this, topics)) {
        return !line.allow && looks_at_subscribe_packet(line);
      }
    }
    return false;
  };
  // Only an allow makes an exception to a filter that the operator denies.
  Lines of_operator = Standing{user, client_id, rules}.all_lines();
  std::erase_if(of_operator, [](const Line& line) { return !line.allow && line.what != "filter"; });
  return can_name(filter) && !is_refused_by(of_operator) &&
         std::ranges::none_of(topics,
                              [&](const Topic& topic) {
                                return may(*this, {"subscribe"}, topic) && !may(*this, deed, topic);
                              }) &&
         std::ranges::any_of(topics, [&](const Topic& topic) { return may(*this, deed, topic); });
}

bool Standing::is_of_gateway() const {
  return client_id.starts_with("$http/") || client_id.starts_with("$coap/") ||
         client_id.starts_with("$amqp/");
}

Lines Standing::all_lines() const {
  Lines all = rules.stored;
  for (const Lines& more : {rules.file.value_or(Lines()), claims.rules.value_or(Lines())}) {
    all.insert(all.end(), more.begin(), more.end());
  }
  return all;
}

Topics Standing::meanings(const Line& line) const {
  Topics found;
  for (std::size_t round = 0, rounds = 1; round < rounds; ++round) {
    Topic& filter = found.emplace_back();
    for (const std::string& level : line.pattern) {
      if (!level.starts_with('%')) {
        filter.push_back(level);
        continue;
      }
      const std::string value = value_of(level, line, *this);
      const bool is_wild = value.empty() || value.find_first_of("+#") != std::string::npos;
      const bool is_unfit = is_wild || value.contains('/') || (filter.empty() && value[0] == '$');
      if (is_unfit && line.allow) {
        return {};
      }
      const bool has_both = is_unfit && level.starts_with("%{");
      rounds = has_both ? 2 : rounds;
      spell(is_wild || (has_both && round == 1) ? "+" : value, filter);
    }
  }
  return found;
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
