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
inline constexpr std::string_view kQueuesQos0Term = "qos0";
inline constexpr std::string_view kQueuesRetainedTerm = "retained";
inline constexpr std::string_view kPartTerm = "part";
inline constexpr std::string_view kKeepSecondsTerm = "keep";  // It is 0 unless for a history.
// CONNACK has this for each subscription of the session.
inline constexpr std::string_view kFilterTerm = "filter";

// The last property of each message from the queue has no name, and this value.
struct QueuePlace {
  static constexpr std::size_t kDigits = 16;
  static constexpr std::size_t kTextBytes = 4 * kDigits + 1;
  static constexpr std::size_t kPropertyBytes = 5 + kTextBytes;  // With the id and two sizes.

  std::uint64_t sequence = 0;
  std::uint64_t time_milliseconds = 0;
  std::uint64_t age_milliseconds = 0;  // No step of the wall clock changes it.
  bool was_qos0 = false;
  std::uint64_t queued_milliseconds = 0;  // It is later than the time only for a replayed message.

  [[nodiscard]] std::string text() const {
    std::string all(kTextBytes, ' ');
    char* at = all.data();
    for (const std::uint64_t number :
         {sequence, time_milliseconds, age_milliseconds, queued_milliseconds}) {
      std::to_chars(at, at + kDigits, number, 16);
      at += kDigits;
    }
    *at = was_qos0 ? '0' : '1';
    return all;
  }
  // `text` has kTextBytes.
  [[nodiscard]] static QueuePlace from(std::string_view text) {
    QueuePlace place{.was_qos0 = text.back() == '0'};
    const char* at = text.data();
    for (std::uint64_t* number : {&place.sequence, &place.time_milliseconds,
                                  &place.age_milliseconds, &place.queued_milliseconds}) {
      std::from_chars(at, at + kDigits, *number, 16);
      at += kDigits;
    }
    return place;
  }
};

}  // namespace godwit::mqtt
