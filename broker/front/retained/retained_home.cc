#include "broker/front/retained/retained_home.h"

#include <algorithm>
#include <utility>

#include "broker/front/common/mutant.h"
#include "broker/front/shards/message_bytes.h"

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
          .bytes_max = settings.retained.bytes_max * own / all,
          .cache_bytes = settings.retained.cache_bytes * own / all};
}

routing::PayloadPrint print_in(const records::MessageRecord& stub) {
  const auto [size, checksum] = records::print_of(stub);
  return {size, checksum};
}

bool has_stubs(const std::vector<mqtt::MessageRef>& messages) {
  return std::ranges::any_of(messages, [](const auto& one) { return one->payload().empty(); });
}

}  // namespace

RetainedHome::RetainedHome(const FrontSettings& settings, Mailroom& mailroom, ShardLink& link,
                           FrontProbe& probe)
    : settings_(&settings),
      mailroom_(&mailroom),
      link_(&link),
      probe_(&probe),
      store_(share_of(settings)),
      stub_reads_(settings.self, link, store_) {}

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
    before = found.empty() ? 0 : before;
  }
  const bool has_quota = query.tenant_bytes_left != SIZE_MAX;
  if (before >= query.bytes || (before > 0 && !has_few_bytes() && !has_quota)) {
    return Place::kReplaces;
  }
  if (query.bytes - before > query.tenant_bytes_left) {
    return Place::kFull;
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
  keep(tenant, publish, received, false);
}

void RetainedHome::hear(const records::MessageRecord& record, std::chrono::milliseconds age,
                        Instant now) {
  if (!link_->is_clustered()) {
    store_.confirm(record.tenant, record.topic, print_in(record));
    note_change();
    return;
  }
  store_.remove_expired(now, kSweep);
  mqtt::Publish publish = to_publish(record, age);
  const bool is_over = record.lifetime && *record.lifetime <= age;
  if (is_over || record.is_stub) {
    publish.payload = {};  // An expired message still replaces the previous one (E-076).
  }
  keep(record.tenant, publish, now, true,
       record.is_stub && !is_over ? print_in(record) : routing::PayloadPrint());
}

void RetainedHome::load(const records::MessageRecord& record, std::chrono::milliseconds age,
                        Instant now) {
  mqtt::Publish publish = to_publish(record, age);
  routing::PayloadPrint stub;
  if (record.is_stub || (settings_->shards.reads_values && record.tenant != kOwnTenant &&
                         !store_.has_cache_for(record.payload.size()))) {
    stub = record.is_stub ? print_in(record) : routing::PayloadPrint::of(record.payload);
    publish.payload = {};
  }
  keep(record.tenant, publish, now, true, stub);
}

void RetainedHome::keep(TenantId tenant, const mqtt::Publish& publish, Instant received,
                        bool is_on_disk, routing::PayloadPrint stub) {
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
  mqtt::MessageRef message = mqtt::MessageRef::make(kept, received);
  const routing::RetainOutcome outcome = stub.size > 0
                                             ? store_.set_stub(tenant, std::move(message), stub)
                                             : store_.set(tenant, std::move(message), is_on_disk);
  // The broker's own topics are a fixed set, and do not count against the limits for clients.
  if (outcome == routing::RetainOutcome::kStored && is_broker_topic(publish.topic)) {
    store_.raise_limits_by_one(store_.bytes_of(tenant, publish.topic));
  }
  note_change();
}

void RetainedHome::note_change() {
  if (settings_->shards.reads_values) {
    store_.trim();
  }
  probe_->retained_is(store_.size(), store_.bytes(), store_.memory_bytes());
}

bool RetainedHome::read_slice(TenantId tenant, std::string_view filter, Instant now,
                              std::string& after) {
  messages_.clear();
  const bool more = store_.read(tenant, mqtt::TopicFilter::from_checked(filter), now,
                                kSliceMessages, after, messages_);
  note_change();
  return more;
}

bool RetainedHome::slice_has_stubs() const { return has_stubs(messages_); }

std::size_t RetainedHome::payload_size(TenantId tenant, const mqtt::Message& message) const {
  return message.payload().empty() ? store_.find(tenant, message.topic()).print.size
                                   : message.payload().size();
}

std::optional<bool> RetainedHome::read_for_operator(std::string_view filter, Instant now,
                                                    std::string& after, std::uint64_t& ticket) {
  constexpr std::size_t kTicketsMax = 16;  // Twice the threads of the administration.
  std::optional<StubReads::Slice> slice;
  if (const auto its = for_operators_.find(ticket); its != for_operators_.end()) {
    if (!its->second) {
      return std::nullopt;
    }
    slice = std::move(for_operators_.extract(its).mapped());
    ticket = 0;
  } else {
    slice = gather({.from = settings_->self, .filter = std::string(filter), .after = after}, now);
  }
  if (has_stubs(slice->messages)) {
    ticket = stub_reads_.begin(*std::move(slice), now);
    for_operators_[ticket];
    if (for_operators_.size() > kTicketsMax) {
      for_operators_.erase(for_operators_.begin());
    }
    return std::nullopt;
  }
  messages_ = std::move(slice->messages);
  after = std::move(slice->after);
  return slice->more;
}

std::optional<routing::RetainedLevels> RetainedHome::read_levels(const routing::LevelsRead& read,
                                                                 Instant now) {
  auto levels = store_.read_levels(TenantId(), read, now);
  note_change();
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
  if (StubReads::Slice slice = gather(query, now); has_stubs(slice.messages)) {
    stub_reads_.begin(std::move(slice), now);
  } else {
    send(slice, now);
  }
}

StubReads::Slice RetainedHome::gather(const RetainedQuery& query, Instant now) {
  StubReads::Slice slice{.query = query, .after = query.after};
  std::size_t bytes = 0;
  for (int reads = 0; slice.more && reads < kSliceReads; ++reads) {
    slice.more = read_slice(query.tenant, query.filter, now, slice.after);
    for (mqtt::MessageRef& message : messages_) {
      if (message->payload().empty() && !query.skipped.empty() &&
          std::ranges::count(query.skipped,
                             link_->shard_of(query.tenant, message->topic().text())) > 0) {
        continue;
      }
      if (bytes >= kSliceBytes) {
        slice.after = slice.messages.back()->topic().text();
        slice.more = true;
        return slice;
      }
      bytes += message->topic().text().size() + message->properties().raw().size() +
               payload_size(query.tenant, *message);
      slice.messages.push_back(message);
    }
  }
  return slice;
}

void RetainedHome::send(const StubReads::Slice& slice, Instant now) {
  RetainedSlice mail{.query = slice.query.query,
                     .from = settings_->self,
                     .records = {},
                     .after = slice.after,
                     .more = slice.more};
  for (const mqtt::MessageRef& message : slice.messages) {
    if (!message->expired(now)) {
      append_record({.tenant = slice.query.tenant,
                     .received = mqtt::arrival_of_rest(*message, now),
                     .publish = mqtt::to_publish(*message, now)},
                    mail.records);
    }
  }
  mailroom_->control(slice.query.from, std::move(mail));
}

void RetainedHome::send_ended(Instant now) {
  for (auto& [number, slice] : stub_reads_.take_ended(now)) {
    if (slice.query.query != 0) {
      send(slice, now);
    } else if (const auto its = for_operators_.find(number); its != for_operators_.end()) {
      its->second = std::move(slice);
    }
  }
  note_change();
}

}  // namespace godwit::front
