#include "broker/connector/session/parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace godwit::connector {
namespace {

std::ptrdiff_t gravity_of(const Status& part) {
  constexpr std::array<std::string_view, 6> kStates = {"running",  "paused",  "starting",
                                                       "retrying", "blocked", "undefined"};
  return (part.is_owner ? std::ranges::find(kStates, part.state) : kStates.end()) - kStates.begin();
}

}  // namespace

std::string name_of_part(std::string_view connector, std::uint8_t index) {
  return index == 0 ? std::string(connector) : fmt::format("{}.{}", connector, index);
}

Definition part_of(Definition whole, mqtt::Part part, std::string suffix) {
  whole.part = part;
  whole.part_suffix = std::move(suffix);
  whole.queue_messages_max = part.share_of(whole.queue_messages_max);
  whole.queue_bytes_max = part.share_of(whole.queue_bytes_max);
  whole.messages_per_second_max = part.share_of(whole.messages_per_second_max);
  return whole;
}

Status sum_of(std::span<const Status> parts) {
  Status sum = parts.front();
  // No other part begins before the first has subscribed, so their lack of owners is not the cause.
  const bool never_began = sum.state == "blocked" && !sum.is_subscribed;
  const Status& worst =
      *std::ranges::max_element(never_began ? parts.first(1) : parts, {}, [](const Status& one) {
        return std::tuple(gravity_of(one), !one.first_id.empty(), one.last_error_milliseconds);
      });
  for (const Status& one : parts.subspan(1)) {
    for (const auto count :
         {&Status::taken, &Status::delivered, &Status::waiting, &Status::dead, &Status::missing,
          &Status::waiting_bytes, &Status::received, &Status::filtered, &Status::missing_qos0,
          &Status::lag, &Status::kept, &Status::kept_bytes}) {
      sum.*count += one.*count;
    }
    sum.oldest_age_seconds = std::max(sum.oldest_age_seconds, one.oldest_age_seconds);
    sum.kept_seconds = std::max(sum.kept_seconds, one.kept_seconds);
    sum.is_subscribed = sum.is_subscribed && one.is_subscribed;
  }
  sum.is_owner = worst.is_owner;
  sum.state = worst.state;
  sum.last_error = worst.last_error;
  sum.last_error_milliseconds = worst.last_error_milliseconds;
  sum.first_id = worst.first_id;
  sum.first_topic = worst.first_topic;
  return sum;
}

}  // namespace godwit::connector
