#include "broker/routing/retained/retained_walk.h"

#include <cstddef>

namespace godwit::routing {
namespace {

// This text sorts right after all topics that begin with '$', which no leading wildcard matches.
constexpr std::string_view kAfterDollar = "%";

// Handles a topic that ends where the filter continues with `level`. The next possible match lies
// under the topic, and the filter's literal levels say where.
void seek_below(std::string_view topic, std::string_view level, mqtt::TopicLevels rest,
                std::string& target) {
  target.assign(topic).push_back('/');
  while (level != "+") {
    target.append(level);
    // The target ends before `#`, because `#` also matches its parent, the text built so far.
    if (!rest.next(level) || level == "#") {
      return;
    }
    target.push_back('/');
  }
}

// Leaves a subtree that has no more matches. The next sibling of the deepest level that `+` matched
// may still match.
WalkStep leave(std::string_view topic, std::size_t plus_end, std::string& target) {
  if (plus_end == std::string_view::npos) {
    return WalkStep::kEnd;
  }
  target.assign(topic.substr(0, plus_end));
  return WalkStep::kLeaveSubtree;
}

}  // namespace

// This runs for each message of a read. Its batch has used up the compiler's budget for inlining.
[[gnu::flatten]] WalkStep walk_step(mqtt::TopicFilter filter, mqtt::TopicName topic,
                                    std::string& target) {
  const std::string_view text = topic.text();
  mqtt::TopicLevels filter_levels = filter.levels();
  mqtt::TopicLevels topic_levels = topic.levels();
  std::string_view wanted;
  std::string_view level;
  std::size_t begin = 0;                          // Offset of `level` in the topic.
  std::size_t plus_end = std::string_view::npos;  // End of the last level that `+` matched.
  while (filter_levels.next(wanted)) {
    const bool wildcard = wanted == "+" || wanted == "#";
    if (begin == 0 && wildcard && topic.begins_with_dollar()) {
      target = kAfterDollar;  // MQTT-4.7.2-1
      return WalkStep::kSeek;
    }
    // `a/#` matches `a` itself, so `#` is checked before the next level of the topic is read.
    if (wanted == "#") {
      return WalkStep::kTake;
    }
    if (!topic_levels.next(level)) {
      seek_below(text, wanted, filter_levels, target);
      return WalkStep::kSeek;
    }
    if (wildcard) {
      plus_end = begin + level.size();
    } else if (const int order = level.compare(wanted); order < 0) {
      target.assign(text.substr(0, begin)).append(wanted);
      return WalkStep::kSeek;
    } else if (order > 0) {
      return leave(text, plus_end, target);
    }
    begin += level.size() + 1;
  }
  // The filter has ended, so a topic with more levels does not match.
  return topic_levels.next(level) ? leave(text, plus_end, target) : WalkStep::kTake;
}

}  // namespace godwit::routing
