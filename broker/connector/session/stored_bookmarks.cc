#include "broker/connector/session/stored_bookmarks.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/encoding/siphash.h"

namespace godwit::connector {
namespace {

std::uint64_t key_of(std::string_view name) { return siphash({}, as_bytes(name)); }

std::string filter_for(std::uint64_t key, std::uint64_t value) {
  return fmt::format("{}{}/{}", StoredBookmarks::kPrefix, key, value);
}

}  // namespace

std::optional<std::uint64_t> StoredBookmarks::find(std::string_view name) const {
  const auto found = wanted_.find(key_of(name));
  return found == wanted_.end() ? std::nullopt : std::optional(found->second);
}

void StoredBookmarks::set(std::string_view name, std::uint64_t value) {
  wanted_[key_of(name)] = value;
}

// A node that died between the two steps of a change has left both values. The lower one can only
// bring messages twice.
void StoredBookmarks::resume(std::string_view filter) {
  std::uint64_t key = 0;
  std::uint64_t value = 0;
  const char* end = filter.data() + filter.size();
  const char* slash = std::from_chars(filter.data() + kPrefix.size(), end, key).ptr;
  std::from_chars(std::min(slash + 1, end), end, value);
  if (const auto [known, is_new] = stored_.try_emplace(key, value); !is_new) {
    outdated_.push_back(filter_for(key, std::max(known->second, value)));
    known->second = std::min(known->second, value);
  }
  wanted_ = stored_;
}

void StoredBookmarks::send(client::Client& client, Instant now) {
  if (asked_) {
    return;
  }
  if (!outdated_.empty()) {
    std::vector<mqtt::TopicFilter> filters;
    std::ranges::transform(outdated_, std::back_inserter(filters),
                           &mqtt::TopicFilter::from_checked);
    if (const auto id = client.unsubscribe(filters, now)) {
      asked_ = *id;
      outdated_.clear();
    }
    return;
  }
  if (are_stored() || now < due_) {
    return;
  }
  due_ = now + kPause;
  std::vector<std::string> texts;
  for (const auto& [key, value] : wanted_) {
    if (const auto known = stored_.find(key); known == stored_.end() || known->second != value) {
      texts.push_back(filter_for(key, value));
    }
  }
  std::vector<mqtt::FilterRequest> requests;
  requests.reserve(texts.size());
  for (const std::string& text : texts) {
    requests.push_back({mqtt::TopicFilter::from_checked(text),
                        {.retain_handling = mqtt::RetainHandling::kDoNotSend}});
  }
  if (const auto id = client.subscribe(requests, 0, now)) {
    asked_ = *id;
    storing_ = wanted_;
  }
}

bool StoredBookmarks::answered(mqtt::PacketId id) {
  if (asked_ != id) {
    return false;
  }
  asked_.reset();
  for (const auto& [key, value] : std::exchange(storing_, {})) {
    if (const auto [known, is_new] = stored_.try_emplace(key, value); known->second != value) {
      outdated_.push_back(filter_for(key, std::exchange(known->second, value)));
    }
  }
  return true;
}

}  // namespace godwit::connector
