#include "broker/connector/session/retained_copy.h"

#include <vector>

namespace godwit::connector {

void RetainedCopy::begin(Instant now) {
  if (definition_.copy_retained && !routes_.out().empty()) {
    stage_ = Stage::kBacklog;
    since_ = now;
    probed_after_.reset();
  }
}

void RetainedCopy::advance(client::Client& client, std::string_view life_filter, Instant now) {
  if (stage_ == Stage::kBacklog && is_backlog_out(client, life_filter, now)) {
    stage_ = Stage::kIncoming;
    quiet_at_ = now + kQuiet;
    latest_ = routes_.overlap() ? now + std::chrono::seconds(definition_.timeout_seconds) : now;
  }
  if (now < next_due()) {
    return;
  }
  if (ask_for_retained(client, now)) {
    stage_ = Stage::kNone;
    last_asked_ = now;
  } else {
    quiet_at_ = latest_ = now + kQuiet;
  }
}

// An empty window does not mean an empty queue. But the shard sends what our acknowledgements make
// room for before it answers a later SUBSCRIBE.
bool RetainedCopy::is_backlog_out(client::Client& client, std::string_view life_filter,
                                  Instant now) {
  if (const Window::Held* first = window_.first_queued()) {
    return first->published > since_;
  }
  if (probe_ || probed_after_ == window_.last_sequence()) {
    return !probe_;
  }
  const mqtt::FilterRequest request{mqtt::TopicFilter::from_checked(life_filter),
                                    {.retain_handling = mqtt::RetainHandling::kDoNotSend}};
  if (const auto id = client.subscribe({&request, 1}, 0, now)) {
    probe_ = *id;
    probed_after_ = window_.last_sequence();
  }
  return false;
}

void RetainedCopy::answered(mqtt::PacketId id) {
  if (probe_ == id) {
    probe_.reset();
  }
}

bool RetainedCopy::ask_for_retained(client::Client& client, Instant now) const {
  std::vector<mqtt::FilterRequest> requests;
  for (const Way& way : routes_.out()) {
    requests.push_back({mqtt::TopicFilter::from_checked(way.filter), kFilterOptions});
    requests.back().options.retain_handling = mqtt::RetainHandling::kSend;
  }
  return client.subscribe(requests, 0, now).has_value();
}

}  // namespace godwit::connector
