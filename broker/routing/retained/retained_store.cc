#include "broker/routing/retained/retained_store.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "base/encoding/crc32c.h"
#include "broker/routing/retained/retained_walk.h"
#include "broker/routing/retained/topic_order.h"

namespace godwit::routing {
namespace {

// A search key for the position after the last topic under `parent`.
struct BehindSubtree {
  std::string_view parent;
};

constexpr std::uint32_t kNotCached = UINT32_MAX;

// The key of an entry is the topic inside its message, so each topic is stored only once. The
// fields change in place, but never that topic.
struct Kept {
  mutable mqtt::MessageRef message;
  mutable std::uint32_t stubbed_size = 0;
  // A stub has its checksum here, and any other message its place in the cache. So a node of the
  // tree has 48 bytes, and not 64.
  mutable std::uint32_t word = kNotCached;

  const mqtt::Message* operator->() const { return &*message; }
  [[nodiscard]] std::size_t bytes() const { return message->size_bytes() + stubbed_size; }
  [[nodiscard]] bool is_cached() const { return stubbed_size == 0 && word != kNotCached; }
  [[nodiscard]] PayloadPrint print() const {
    return stubbed_size == 0 ? PayloadPrint() : PayloadPrint{stubbed_size, word};
  }
};

Kept stub_with(mqtt::MessageRef stub, PayloadPrint print) {
  return {std::move(stub), print.size, print.checksum};
}

struct ByTopic {
  using is_transparent = void;

  static std::string_view text(const Kept& kept) { return kept->topic().text(); }
  bool operator()(const Kept& a, const Kept& b) const { return topic_before(text(a), text(b)); }
  bool operator()(const Kept& a, std::string_view b) const { return topic_before(text(a), b); }
  bool operator()(std::string_view a, const Kept& b) const { return topic_before(a, text(b)); }
  bool operator()(const Kept& a, const BehindSubtree& b) const {
    return topic_before(text(a), b.parent) || in_subtree(text(a), b.parent);
  }
};

using Messages = std::set<Kept, ByTopic>;

// The payloads of these entries are on a disk too. The newest takes the place of one that leaves,
// and the hand passes on, so it stays for a whole round.
struct Cached {
  void add(const Kept& kept) {
    kept.word = static_cast<std::uint32_t>(all.size());
    all.push_back(&kept);
    bytes += kept->payload().size();
  }
  void remove(const Kept& kept) {
    all[kept.word] = all.back();
    all.back()->word = kept.word;
    all.pop_back();
    kept.word = kNotCached;
    bytes -= kept->payload().size();
  }
  const Kept& next_to_leave() {
    hand = hand < all.size() ? hand : 0;
    return *all[hand++];
  }

  std::vector<const Kept*> all;
  std::size_t hand = 0;
  std::size_t bytes = 0;
};

// A read from the disk costs about the same at any size. So payloads up to this size may always
// have half of the cache.
constexpr std::size_t kSmallBytesMax = 256;

// Number of entries that a slice may examine for each message that it may return.
constexpr std::size_t kLooksPerMessage = 64;

// MQTT-3.3.1-6, -7: an empty payload only removes the old message. So does an expiry interval of 0,
// because such a message expires on arrival (E-076).
bool is_kept(const Kept& kept) {
  return (!kept->payload().empty() || kept.stubbed_size > 0) && !kept->expired(kept->received());
}

// Returns the first entry at or after `place`. That is often the next entry, so it is tried first.
template <class Place>
Messages::iterator advance_to(Messages& messages, Messages::iterator at, const Place& place) {
  ++at;
  if (at == messages.end() || !ByTopic{}(*at, place)) {
    return at;
  }
  return messages.lower_bound(place);
}

}  // namespace

struct RetainedStore::State {
  explicit State(const RetainedLimits& its_limits) : limits(its_limits) {}

  Cached& cache_of(std::size_t payload_bytes) {
    return payload_bytes <= kSmallBytesMax ? small : large;
  }
  void tell(const Kept& kept, std::int64_t sign) const {
    if (watcher != nullptr) {
      watcher->changed(kept->topic().text(), sign * static_cast<std::int64_t>(kept.bytes()));
    }
  }
  void count(const Kept& kept, bool is_on_disk) {
    bytes += kept.bytes();
    tell(kept, 1);
    stubbed_bytes += kept.stubbed_size;
    if (is_on_disk && kept->payload().size() >= kStubbedBytesMin) {
      cache_of(kept->payload().size()).add(kept);
    }
  }
  void uncount(const Kept& kept) {
    bytes -= kept.bytes();
    tell(kept, -1);
    stubbed_bytes -= kept.stubbed_size;
    if (kept.is_cached()) {
      cache_of(kept->payload().size()).remove(kept);
    }
  }
  void replace(const Kept& kept, Kept next, bool is_on_disk) {
    uncount(kept);
    kept.message = std::move(next.message);
    kept.stubbed_size = next.stubbed_size;
    kept.word = next.word;
    count(kept, is_on_disk);
  }
  Messages::iterator remove(Messages& messages, Messages::iterator at) {
    uncount(*at);
    --size;
    return messages.erase(at);
  }

  RetainOutcome set(TenantId tenant, Kept next, bool is_on_disk) {
    Messages& messages = tenants[tenant];
    const auto at = messages.lower_bound(next);
    const bool present = at != messages.end() && !ByTopic{}(next, *at);
    if (!is_kept(next)) {
      if (present) {
        remove(messages, at);
      }
      return present ? RetainOutcome::kRemoved : RetainOutcome::kNothing;
    }
    if (present) {
      replace(*at, std::move(next), is_on_disk);
      return RetainOutcome::kReplaced;
    }
    count(*messages.insert(at, std::move(next)), is_on_disk);
    ++size;
    return RetainOutcome::kStored;
  }

  [[nodiscard]] const Kept* find(TenantId tenant, mqtt::TopicName topic) const {
    const auto its = tenants.find(tenant);
    if (its == tenants.end()) {
      return nullptr;
    }
    const auto at = its->second.find(topic.text());
    return at == its->second.end() ? nullptr : &*at;
  }

  // `replaced` is the size of the topic's current message, or 0 if the topic has none.
  [[nodiscard]] bool is_full_for(std::size_t new_bytes, std::size_t replaced) const {
    return bytes + new_bytes - replaced > limits.bytes_max ||
           (replaced == 0 && size >= limits.messages_max);
  }

  RetainedLimits limits;
  RetainedWatcher* watcher = nullptr;
  std::map<TenantId, Messages> tenants;
  std::size_t size = 0;
  std::size_t bytes = 0;
  std::size_t stubbed_bytes = 0;
  Cached small;
  Cached large;
  std::string target;  // Scratch space of read().

  // The position at which remove_expired() continues.
  TenantId sweep_tenant;
  std::string sweep_after;
};

RetainedStore::RetainedStore(const RetainedLimits& limits)
    : state_(std::make_unique<State>(limits)) {}
RetainedStore::RetainedStore(RetainedStore&&) noexcept = default;
RetainedStore& RetainedStore::operator=(RetainedStore&&) noexcept = default;
RetainedStore::~RetainedStore() = default;

std::size_t RetainedStore::size() const { return state_->size; }
std::size_t RetainedStore::bytes() const { return state_->bytes; }

std::size_t RetainedStore::memory_bytes() const { return state_->bytes - state_->stubbed_bytes; }

PayloadPrint PayloadPrint::of(ByteView payload) {
  return {static_cast<std::uint32_t>(payload.size()), crc32c(payload)};
}

mqtt::MessageRef with_payload(const mqtt::Message& message, ByteView payload) {
  mqtt::Publish publish = mqtt::to_publish(message, message.received());
  publish.payload = payload;
  publish.retain = message.retain();
  return mqtt::MessageRef::make(publish, message.received());
}

RetainOutcome RetainedStore::set(TenantId tenant, mqtt::MessageRef message, bool is_on_disk) {
  return state_->set(tenant, {std::move(message)}, is_on_disk);
}

RetainOutcome RetainedStore::set_stub(TenantId tenant, mqtt::MessageRef stub, PayloadPrint print) {
  return state_->set(tenant, stub_with(std::move(stub), print), false);
}

void RetainedStore::confirm(TenantId tenant, mqtt::TopicName topic, PayloadPrint print) {
  if (const Kept* kept = state_->find(tenant, topic); kept != nullptr && kept->stubbed_size == 0) {
    state_->uncount(*kept);
    state_->count(*kept, PayloadPrint::of((*kept)->payload()) == print);
  }
}

RetainedStore::Found RetainedStore::find(TenantId tenant, mqtt::TopicName topic) const {
  const Kept* kept = state_->find(tenant, topic);
  return kept == nullptr ? Found() : Found{kept->message, kept->print()};
}

void RetainedStore::trim() {
  State& s = *state_;
  while (s.small.bytes + s.large.bytes > s.limits.cache_bytes) {
    const Kept& kept = (s.small.bytes > s.large.bytes ? s.small : s.large).next_to_leave();
    s.replace(kept, stub_with(with_payload(*kept.message, {}), PayloadPrint::of(kept->payload())),
              false);
  }
}

bool RetainedStore::has_cache_for(std::size_t payload_bytes) const {
  State& s = *state_;
  return payload_bytes < kStubbedBytesMin ||
         s.small.bytes + s.large.bytes + payload_bytes <= s.limits.cache_bytes ||
         s.cache_of(payload_bytes).bytes + payload_bytes <= s.limits.cache_bytes / 2;
}

void RetainedStore::raise_limits_by_one(std::size_t bytes) {
  ++state_->limits.messages_max;
  state_->limits.bytes_max += bytes;
}

bool RetainedStore::is_full_for(TenantId tenant, mqtt::TopicName topic, std::size_t bytes) const {
  const State& s = *state_;
  return s.is_full_for(bytes, 0) && s.is_full_for(bytes, bytes_of(tenant, topic));
}

std::size_t RetainedStore::bytes_below(TenantId tenant, std::string_view prefix) const {
  std::size_t sum = 0;
  if (const auto its = state_->tenants.find(tenant); its != state_->tenants.end()) {
    for (auto one = its->second.lower_bound(prefix);
         one != its->second.end() && ByTopic::text(*one).starts_with(prefix); ++one) {
      sum += one->bytes();
    }
  }
  return sum;
}

void RetainedStore::watch(RetainedWatcher* watcher) { state_->watcher = watcher; }

RetainedLimits RetainedStore::left() const {
  const State& s = *state_;
  return {.messages_max = s.limits.messages_max - std::min(s.size, s.limits.messages_max),
          .bytes_max = s.limits.bytes_max - std::min(s.bytes, s.limits.bytes_max)};
}

std::size_t RetainedStore::bytes_of(TenantId tenant, mqtt::TopicName topic) const {
  const Kept* kept = state_->find(tenant, topic);
  return kept == nullptr ? 0 : kept->bytes();
}

bool RetainedStore::contains(TenantId tenant, mqtt::TopicName topic) const {
  return state_->find(tenant, topic) != nullptr;
}

// The function has six parameters, because a struct would only rename them at its few call sites.
// NOLINTNEXTLINE(readability-function-size)
bool RetainedStore::read(TenantId tenant, mqtt::TopicFilter filter, Instant now,
                         std::size_t count_max, std::string& after,
                         std::vector<mqtt::MessageRef>& out) {
  CHECK(count_max > 0);  // Otherwise no call would make progress.
  const auto found = state_->tenants.find(tenant);
  if (found == state_->tenants.end()) {
    return false;
  }
  Messages& messages = found->second;
  std::size_t looks_left = kLooksPerMessage * count_max;
  auto at = after.empty() ? messages.begin() : messages.upper_bound(std::string_view(after));
  while (at != messages.end()) {
    if (count_max == 0 || looks_left == 0) {
      return true;
    }
    --looks_left;
    const mqtt::MessageRef& message = at->message;
    after.assign(message->topic().text());
    if (message->expired(now)) {
      at = state_->remove(messages, at);
      continue;
    }
    switch (walk_step(filter, message->topic(), state_->target)) {
      case WalkStep::kTake:
        out.push_back(message);
        --count_max;
        ++at;
        break;
      case WalkStep::kSeek:
        at = advance_to(messages, at, std::string_view(state_->target));
        break;
      case WalkStep::kLeaveSubtree:
        at = advance_to(messages, at, BehindSubtree{state_->target});
        break;
      case WalkStep::kEnd:
        return false;
    }
  }
  return false;
}

std::optional<RetainedLevels> RetainedStore::read_levels(TenantId tenant, const LevelsRead& read,
                                                         Instant now) {
  constexpr std::size_t kRemovalsMax = 4'096;
  constexpr std::size_t kNameBytesMax = std::size_t{256} << 10U;
  Messages& messages = state_->tenants[tenant];
  const std::string prefix = read.below ? *read.below + '/' : "";
  auto at = read.after ? messages.lower_bound(BehindSubtree{prefix + *read.after})
                       : messages.lower_bound(std::string_view(prefix));
  RetainedLevels levels;
  std::size_t removals = 0;
  std::size_t name_bytes = 0;
  while (at != messages.end() && ByTopic::text(*at).starts_with(prefix)) {
    if ((*at)->expired(now)) {
      if (++removals > kRemovalsMax) {
        return std::nullopt;
      }
      at = state_->remove(messages, at);
      continue;
    }
    const std::string_view topic = ByTopic::text(*at);
    const std::string_view path = topic.substr(0, topic.find('/', prefix.size()));
    const std::string_view name = path.substr(prefix.size());
    if (levels.all.empty() || levels.all.back().name != name) {
      if (levels.all.size() == read.count_max || name_bytes >= kNameBytesMax) {
        levels.has_more = true;
        break;
      }
      levels.all.push_back({std::string(name)});
      name_bytes += name.size();
    }
    const bool is_itself = path.size() == topic.size();
    (is_itself ? levels.all.back().has_message : levels.all.back().has_children) = true;
    at = is_itself ? std::next(at) : advance_to(messages, at, BehindSubtree{path});
  }
  return levels;
}

std::size_t RetainedStore::remove_expired(Instant now, std::size_t look_max) {
  State& s = *state_;
  std::size_t removed = 0;
  auto tenant = s.tenants.lower_bound(s.sweep_tenant);
  while (look_max > 0 && tenant != s.tenants.end()) {
    Messages& messages = tenant->second;
    if (tenant->first != s.sweep_tenant) {
      s.sweep_after.clear();
    }
    s.sweep_tenant = tenant->first;
    auto at = messages.upper_bound(std::string_view(s.sweep_after));
    for (; at != messages.end() && look_max > 0; --look_max) {
      s.sweep_after.assign((*at)->topic().text());
      if (!(*at)->expired(now)) {
        ++at;
        continue;
      }
      at = s.remove(messages, at);
      ++removed;
    }
    if (at != messages.end()) {
      return removed;
    }
    tenant = messages.empty() ? s.tenants.erase(tenant) : std::next(tenant);
  }
  if (tenant == s.tenants.end()) {
    s.sweep_tenant = TenantId{};
    s.sweep_after.clear();
  }
  return removed;
}

}  // namespace godwit::routing
