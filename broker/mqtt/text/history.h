// The words with which a client asks for a history (docs/history.md) or a delay. Pure; thread: any.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/result.h"

namespace godwit::mqtt {

// A delayed message has the topic $delayed/SECONDS/TOPIC.
inline constexpr std::string_view kDelayedPrefix = "$delayed/";
// A reader subscribes to $history/NAME/START/FILTER.
inline constexpr std::string_view kHistoryPrefix = "$history/";

// Each message ends with these two user properties. Earlier ones are the publisher's.
inline constexpr std::string_view kHistoryTimeProperty = "godwit-time";
inline constexpr std::string_view kHistoryPositionProperty = "godwit-position";
// A SUBSCRIBE with this user property also gets marks. A mark has the topic $history/NAME/START, no
// payload, this property with one of the two values, and a position.
inline constexpr std::string_view kHistoryMarkProperty = "godwit-mark";
inline constexpr std::string_view kMarkOfProgress = "progress";
inline constexpr std::string_view kMarkOfEnd = "end";

// Names the next message of each part. A restore begins another life.
struct HistoryPosition {
  static constexpr std::size_t kLifeDigits = 12;

  std::uint64_t life = 0;
  std::vector<std::uint64_t> sequences = {};

  void append_to(std::string& text) const;
  [[nodiscard]] std::string text() const;
  friend bool operator==(const HistoryPosition&, const HistoryPosition&) = default;
};

struct HistoryTime {
  std::uint64_t milliseconds = 0;
  bool is_ago = false;  // If false, the time counts from 1970.

  [[nodiscard]] std::uint64_t at(std::uint64_t now) const {
    return is_ago ? now - std::min(now, milliseconds) : milliseconds;
  }
  friend bool operator==(const HistoryTime&, const HistoryTime&) = default;
};
struct FirstKept {
  friend bool operator==(FirstKept, FirstKept) = default;
};
// A start by time fails where messages are gone. This one takes what there is.
struct KeptSince {
  HistoryTime time;
  friend bool operator==(const KeptSince&, const KeptSince&) = default;
};
struct LastKept {
  static constexpr std::uint32_t kCountMax = 100'000;
  std::uint32_t count = 0;
  friend bool operator==(LastKept, LastKept) = default;
};
using HistoryStart = std::variant<FirstKept, LastKept, HistoryTime, KeptSince, HistoryPosition>;

inline constexpr std::string_view kTimeForms =
    "an age such as -90s, -15m, -2h or -7d, a time such as 2027-01-31T22:00:00Z, or milliseconds "
    "since 1970";
[[nodiscard]] std::optional<HistoryTime> parse_history_time(std::string_view text);
// The error is a sentence without its full stop.
[[nodiscard]] Result<HistoryStart> parse_history_start(std::string_view text);
// The result is a level of a topic, whatever the start was written like.
[[nodiscard]] std::string text_of(const HistoryStart& start);

// The texts are views into the subscription.
struct HistorySubscription {
  std::string_view name;
  HistoryStart start;
  std::string_view prefix;  // $history/NAME/START
  std::string_view filter;
};
// Takes a valid filter that begins with kHistoryPrefix.
[[nodiscard]] Result<HistorySubscription> parse_history_subscription(std::string_view text);
[[nodiscard]] std::string history_subscription(std::string_view name, const HistoryStart& start,
                                               std::string_view filter);

}  // namespace godwit::mqtt
