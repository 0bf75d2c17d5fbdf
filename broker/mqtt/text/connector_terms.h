// A connector and its front tell each other these things beyond MQTT, as user properties. Both run
// in one process, so the form may change with any version.
#pragma once

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace godwit::mqtt {

// CONNECT has these, each with a decimal number.
inline constexpr std::string_view kQueueMessagesTerm = "messages";
inline constexpr std::string_view kQueueBytesTerm = "bytes";
inline constexpr std::string_view kRefusesTerm = "refuses";
inline constexpr std::string_view kTakesTerm = "takes";
// CONNACK has this for each subscription of the session.
inline constexpr std::string_view kFilterTerm = "filter";

// The last property of each message from the queue has no name, and this value.
struct QueuePlace {
  static constexpr std::size_t kDigits = 16;
  static constexpr std::size_t kTextBytes = 2 * kDigits;
  static constexpr std::size_t kPropertyBytes = 5 + kTextBytes;  // With the id and two sizes.

  std::uint64_t sequence = 0;
  std::uint64_t time_milliseconds = 0;

  [[nodiscard]] std::string text() const {
    std::string both(kTextBytes, ' ');
    std::to_chars(both.data(), both.data() + kDigits, sequence, 16);
    std::to_chars(both.data() + kDigits, both.data() + kTextBytes, time_milliseconds, 16);
    return both;
  }
  // `text` has kTextBytes.
  [[nodiscard]] static QueuePlace from(std::string_view text) {
    QueuePlace place;
    std::from_chars(text.data(), text.data() + kDigits, place.sequence, 16);
    std::from_chars(text.data() + kDigits, text.data() + kTextBytes, place.time_milliseconds, 16);
    return place;
  }
};

}  // namespace godwit::mqtt
