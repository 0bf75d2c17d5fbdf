#include "broker/front/retained/retained_home.h"

#include <algorithm>
#include <utility>

#include "broker/front/common/mutant.h"

namespace godwit::front {
namespace {

constexpr std::size_t kSliceMessages = 32;
// A slice for another front ends after this many bytes, or after this many reads of the store.
constexpr std::size_t kSliceBytes = std::size_t{64} << 10U;
constexpr int kSliceReads = 8;
// Each change of the store checks this many entries for expiry.
constexpr std::size_t kSweep = 4;

// A store is near a limit when at most half of the limit is left; these bounds clamp that half. The
// store does not know the messages in flight, but they hardly ever exceed the upper bounds.
constexpr std::size_t kNearMessagesMin = 100;
constexpr std::size_t kNearMessagesMax = 10'000;
constexpr std::size_t kNearBytesMin = std::size_t{1} << 20U;
constexpr std::size_t kNearBytesMax = std::size_t{64} << 20U;

// A front's share follows the shards whose home it is (records::home_of). A front without a shard
// stores nothing. It counts one shard, or it would always be nearly full and slow its publishers.
routing::RetainedLimits share_of(const FrontSettings& settings) {
  if (settings.thread_count == 1) {
    return settings.retained;
  }
  const std::size_t all = settings.shards.count;
  const std::size_t extra = settings.self.value() < all % settings.thread_count ? 1 : 0;
  const std::size_t own = std::max<std::size_t>(1, all / settings.thread_count + extra);
  // Rounded down, a small limit would leave no place at all.
  return {.messages_max = (settings.retained.messages_max * own + all - 1) / all,
          .bytes_max = settings.retained.bytes_max * own / all};
}

}  // namespace

RetainedHome::RetainedHome(const FrontSettings& settings, Mailroom& mailroom, const ShardLink& link,
                           FrontProbe& probe)
    : settings_(&settings),
      mailroom_(&mailroom),
      link_(&link),
      probe_(&probe),
      store_(share_of(settings)) {}

ThreadIndex RetainedHome::home(TenantId tenant, mqtt::TopicName topic) const {
  return records::home_of(link_->shard_of(tenant, topic.text()), settings_->thread_count);
}

bool RetainedHome::is_nearly_full() const {
  const std::size_t all = share_of(*settings_).messages_max;
  return store_.left().messages_max <= std::clamp(all / 2, kNearMessagesMin, kNearMessagesMax) ||
         has_few_bytes();
}

bool RetainedHome::has_few_bytes() const {
  const std::size_t all = share_of(*settings_).bytes_max;
  return store_.left().bytes_max <= std::clamp(all / 2, kNearBytesMin, kNearBytesMax);
}

Place RetainedHome::place_for(const PlaceQuery& query, Instant now) {
  store_.remove_expired(now, kSweep);  // Otherwise expired messages could keep the store full.
  const auto topic = mqtt::TopicName::from_checked(query.topic);
  std::size_t before = store_.bytes_of(query.tenant, topic);
  if (before > 0) {
    // Reading removes an expired message, so that the new message cannot count as its replacement.
    std::vector<mqtt::MessageRef> found;
    std::string after;
    store_.read(query.tenant, mqtt::TopicFilter::from_checked(query.topic), now, 1, after, found);
    before = found.empty() ? 0 : found.front()->size_bytes();
  }
  if (before >= query.bytes || (before > 0 && !has_few_bytes())) {
    return Place::kReplaces;
  }
  return store_.is_full_for(query.tenant, topic, query.bytes) ? Place::kFull : Place::kFree;
}

bool RetainedHome::is_too_much_for_disk(const mqtt::Publish& publish) const {
  const std::atomic<bool>* space_is_low = settings_->shards.space_is_low;
  return publish.qos == mqtt::Qos::kAtMostOnce && !settings_->shards.is_in_memory &&
         space_is_low != nullptr && space_is_low->load(std::memory_order_relaxed);
}

void RetainedHome::set(TenantId tenant, const mqtt::Publish& publish, Instant received) {
  store_.remove_expired(received, kSweep);
  load(tenant, publish, received);
}

void RetainedHome::load(TenantId tenant, const mqtt::Publish& publish, Instant received) {
  if (tenant == kOwnTenant) {
    if (settings_->own_records != nullptr) {
      settings_->own_records->stored(publish.topic.text(), as_text(publish.payload));
    }
    return;
  }
  if (planted(Mutant::kDropsBeyondLimit) && store_.is_full_for(tenant, publish.topic, 0)) {
    return;
  }
  // E-076: a message with an expiry interval of 0 is never stored, but removes the old message.
  mqtt::Publish kept = publish;
  if (publish.message_expiry_interval == 0U) {
    kept.payload = {};
  }
  const routing::RetainOutcome outcome = store_.set(tenant, mqtt::MessageRef::make(kept, received));
  // The broker's own topics are a fixed set, and do not count against the limits for clients.
  if (outcome == routing::RetainOutcome::kStored && is_broker_topic(publish.topic)) {
    store_.raise_limits_by_one(store_.bytes_of(tenant, publish.topic));
  }
  probe_->retained_is(store_.size(), store_.bytes());
}

bool RetainedHome::read_slice(TenantId tenant, std::string_view filter, Instant now,
                              std::string& after) {
  messages_.clear();
  const bool more = store_.read(tenant, mqtt::TopicFilter::from_checked(filter), now,
                                kSliceMessages, after, messages_);
  probe_->retained_is(store_.size(), store_.bytes());
  return more;
}

std::optional<routing::RetainedLevels> RetainedHome::read_levels(const routing::LevelsRead& read,
                                                                 Instant now) {
  auto levels = store_.read_levels(TenantId(), read, now);
  probe_->retained_is(store_.size(), store_.bytes());
  return levels;
}

void RetainedHome::answer(const RetainedQuery& query, Instant now) {
  if (query.only_whether) {
    const bool any = store_.contains(query.tenant, mqtt::TopicName::from_checked(query.filter));
    mailroom_->control(query.from, RetainedSlice{.query = query.query,
                                                 .from = settings_->self,
                                                 .records = {},
                                                 .after = {},
                                                 .more = any,
                                                 .only_whether = true});
    return;
  }
  RetainedSlice slice{.query = query.query,
                      .from = settings_->self,
                      .records = {},
                      .after = query.after,
                      .more = true};
  for (int reads = 0; slice.more && reads < kSliceReads && slice.records.size() < kSliceBytes;
       ++reads) {
    slice.more = read_slice(query.tenant, query.filter, now, slice.after);
    for (const mqtt::MessageRef& message : messages_) {
      append_record({.tenant = query.tenant,
                     .received = mqtt::arrival_of_rest(*message, now),
                     .publish = mqtt::to_publish(*message, now)},
                    slice.records);
    }
  }
  mailroom_->control(query.from, std::move(slice));
}

}  // namespace godwit::front
