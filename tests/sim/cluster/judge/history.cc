#include "tests/sim/cluster/judge/history.h"

#include <fmt/format.h>
#include <algorithm>
#include <charconv>

#include "broker/session/session_key.h"

namespace godwit::cluster_sim {

bool matches(const std::string& filter, const std::string& topic) {
  return mqtt::matches(mqtt::TopicFilter::from_checked(filter),
                       mqtt::TopicName::from_checked(topic));
}

std::string Message::payload() const {
  return removes
             ? ""
             : fmt::format("{:06}", number).append(filler, static_cast<char>('a' + number % 26));
}

std::size_t number_of(ByteView payload) {
  const std::string_view text = as_text(payload);
  std::size_t number = 0;
  std::from_chars(text.begin(), text.end(), number);
  return number;
}

Instant Connection::fenced() const {
  const Connection* one = next;
  while (one != nullptr && one->accepted == kNever) {
    one = one->next;
  }
  return one == nullptr ? kNever : one->accepted;
}

// A change counts from its request until a later one of its filter is answered.
Cover Session::cover(const std::string& topic, Period period, bool is_own) const {
  std::map<std::string_view, Cover> by_filter;
  for (const Change& change : changes) {
    if (change.period.from > period.until || !matches(change.filter, topic)) {
      continue;
    }
    const int qos = is_own && change.no_local ? kNoQos : change.qos;
    Cover& its = by_filter[change.filter];
    if (change.period.until < period.from) {
      its = {qos};
    }
    its.floor = std::min(its.floor, qos);
    its.possible |= qos == kNoQos ? 0 : bit(static_cast<std::size_t>(qos));
  }
  Cover all;
  for (const auto& [filter, its] : by_filter) {
    all = {std::max(all.floor, its.floor), all.possible | its.possible};
  }
  return client->has("guest") && topic == "t/2" ? Cover() : all;
}

bool History::has(unsigned kinds, Period period, Bits places, Bits shards) const {
  return std::ranges::any_of(troubles, [&](const Trouble& one) {
    return (one.kind & kinds) != 0 && one.period.meets(period) && (one.places & places) != 0 &&
           (one.shards & shards) != 0;
  });
}

// A stop does not wait for a shard that has no majority.
bool History::may_end_with_process(const Message& message, Period period) const {
  const Bits place = bit(message.attempts.back().connection->place);
  return message.is_answered_early() && std::ranges::any_of(troubles, [&](const Trouble& one) {
           const Period stop{message.sent(), one.period.until};
           return one.places == place && one.period.meets(period) &&
                  (one.kind == Trouble::kCrash ||
                   (one.kind == Trouble::kEnd &&
                    (has(Trouble::kDelay, stop) || has(Trouble::kEnd, stop, ~place))));
         });
}

std::size_t History::shard_of(std::string_view name) const {
  return session::hash_of(plan.placement_key(), TenantId(), name) % plan.shards;
}

const Message* History::message_with(ByteView payload) const {
  const std::size_t index = number_of(payload) - 1;
  return index < messages.size() && messages[index].payload() == as_text(payload) ? &messages[index]
                                                                                  : nullptr;
}

}  // namespace godwit::cluster_sim
