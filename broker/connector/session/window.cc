#include "broker/connector/session/window.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/mqtt/text/connector_names.h"

namespace godwit::connector {

Window::Held* Window::add(const mqtt::Publish& publish, std::string_view name,
                          mqtt::QueuePlace place, Instant now) {
  const bool is_queued = place.sequence != 0;
  if (!is_queued && (qos0_messages_ >= kQos0MessagesMax || qos0_bytes_ >= kQos0BytesMax)) {
    return nullptr;
  }
  const std::uint64_t ticket = ++last_ticket_;
  Held& held = held_.emplace_hint(held_.end(), ticket, Held())->second;
  held.original = mqtt::MessageRef::make(publish, now);
  held.packet_id = publish.packet_id;
  held.published = now - std::chrono::milliseconds(place.age_milliseconds);
  held.was_qos0 = place.was_qos0;
  // The time tells messages apart whose sequence comes twice, after a disk was rolled back.
  held.id =
      fmt::format("{}-{}-{}", name, place.queued_milliseconds, is_queued ? place.sequence : ticket);
  held.view = {.id = held.id,
               .sequence = place.sequence,
               .time_milliseconds = place.time_milliseconds,
               .queued_milliseconds = place.queued_milliseconds,
               .ticket = ticket};
  if (!is_queued) {
    ++qos0_messages_;
    qos0_bytes_ += held.original->size_bytes();
    return &held;
  }
  // An earlier owner may have settled the messages behind a repeated one.
  if (!std::exchange(follows_repeat_, publish.dup)) {
    tally_.skipped.add(static_cast<std::int64_t>(place.sequence - last_sequence_ - 1));
  }
  last_sequence_ = place.sequence;
  return &held;
}

Window::Held* Window::open_from(std::uint64_t ticket) {
  const auto found = std::find_if(held_.lower_bound(ticket), held_.end(),
                                  [](const auto& one) { return one.second.fate == Fate::kOpen; });
  return found == held_.end() ? nullptr : &found->second;
}

const Window::Held* Window::first_queued() const {
  const auto found =
      std::ranges::find_if(held_, [](const auto& one) { return one.second.is_queued(); });
  return found == held_.end() ? nullptr : &found->second;
}

void Window::acknowledge(client::Client& client, bool counts_filtered, Instant now) {
  while (!held_.empty() && held_.begin()->second.fate >= Fate::kRejected) {
    release(held_.begin(), client, counts_filtered, now);
  }
}

void Window::acknowledge_left_out(client::Client& client, bool counts_filtered, Instant now) {
  for (auto next = held_.begin(); next != held_.end();) {
    const auto place = next++;
    if (place->second.fate == Fate::kRejected || place->second.fate == Fate::kFiltered) {
      release(place, client, counts_filtered, now);
    }
  }
}

void Window::release(Map::iterator place, client::Client& client, bool counts_filtered,
                     Instant now) {
  if (const Held& held = place->second; held.is_queued()) {
    const bool is_filtered = held.fate == Fate::kFiltered && counts_filtered;
    client.acknowledge_at_once(held.packet_id, now,
                               held.fate == Fate::kRejected ? mqtt::ReasonCode::kUnspecifiedError
                               : is_filtered                ? mqtt::kFilteredByConnector
                                                            : mqtt::ReasonCode::kSuccess);
  } else {
    --qos0_messages_;
    qos0_bytes_ -= held.original->size_bytes();
  }
  held_.erase(place);
}

}  // namespace godwit::connector
