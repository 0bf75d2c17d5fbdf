#include "broker/front/retained/retained.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/check.h"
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

routing::RetainedLimits share_of(const FrontSettings& settings) {
  return {.messages_max = settings.retained.messages_max / settings.thread_count,
          .bytes_max = settings.retained.bytes_max / settings.thread_count};
}

}  // namespace

Retained::Retained(const FrontSettings& settings, SessionTable& sessions, Delivery& delivery,
                   Mailroom& mailroom, ShardLink& link, FrontProbe& probe)
    : settings_(&settings),
      sessions_(&sessions),
      delivery_(&delivery),
      mailroom_(&mailroom),
      link_(&link),
      probe_(&probe),
      store_(share_of(settings)) {}

ThreadIndex Retained::home(TenantId tenant, mqtt::TopicName topic) const {
  if (link_->exists()) {
    return records::home_of(link_->shard_of(tenant, topic.text()), settings_->thread_count);
  }
  const std::uint64_t hash = siphash(settings_->hash_key, as_bytes(topic.text())) + tenant.value();
  return ThreadIndex(static_cast<std::uint16_t>(hash % settings_->thread_count));
}

bool Retained::is_nearly_full() const {
  const std::size_t all = share_of(*settings_).messages_max;
  return store_.left().messages_max <= std::clamp(all / 2, kNearMessagesMin, kNearMessagesMax) ||
         has_few_bytes();
}

bool Retained::has_few_bytes() const {
  const std::size_t all = share_of(*settings_).bytes_max;
  return store_.left().bytes_max <= std::clamp(all / 2, kNearBytesMin, kNearBytesMax);
}

Place Retained::place_for(const PlaceQuery& query, Instant now) {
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

bool Retained::is_too_much_for_disk(const mqtt::Publish& publish) const {
  const std::atomic<bool>* space_is_low = settings_->shards.space_is_low;
  return publish.qos == mqtt::Qos::kAtMostOnce && space_is_low != nullptr &&
         space_is_low->load(std::memory_order_relaxed);
}

void Retained::set(TenantId tenant, const mqtt::Publish& publish, Instant received) {
  store_.remove_expired(received, kSweep);
  load(tenant, publish, received);
}

void Retained::load(TenantId tenant, const mqtt::Publish& publish, Instant received) {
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

bool Retained::read_store(TenantId tenant, std::string_view filter, Instant now,
                          std::string& after) {
  messages_.clear();
  const bool more = store_.read(tenant, mqtt::TopicFilter::from_checked(filter), now,
                                kSliceMessages, after, messages_);
  probe_->retained_is(store_.size(), store_.bytes());
  return more;
}

Retained::Progress Retained::advance_here(std::uint64_t number, Read& read, SessionSlot& slot,
                                          Instant now) {
  const bool more = read_store(read.tenant, read.filter, now, read.after);
  for (std::size_t i = 0; i < messages_.size(); ++i) {
    if (!has_room(slot) || is_slice_full()) {
      // Long messages have used up the room, so the next slice begins here. The first message
      // always fits, so `i` is not 0.
      read.after = messages_[i - 1]->topic().text();
      read.read_to = read.after;
      return Progress::kWaiting;
    }
    send(number, read, slot, *messages_[i], now);
  }
  read.read_to = read.after;
  return more ? Progress::kMore : Progress::kDone;
}

Retained::Progress Retained::advance_there(std::uint64_t number, Read& read, SessionSlot& slot,
                                           Instant now) {
  if (read.records_used == read.records.size()) {
    if (read.asked) {
      return Progress::kWaiting;
    }
    if (read.ended) {
      return Progress::kDone;
    }
    read.asked = true;
    mailroom_->control(ThreadIndex(read.home), RetainedQuery{.query = number,
                                                             .from = settings_->self,
                                                             .tenant = read.tenant,
                                                             .filter = read.filter,
                                                             .after = read.after});
    return Progress::kWaiting;
  }
  RecordWalk walk(ByteView(read.records).subspan(read.records_used));
  MailedPublish mailed;
  while (has_room(slot) && !is_slice_full() && walk.next(mailed)) {
    // The message may have expired while it waited on this front.
    const auto message = mqtt::MessageRef::make(mailed.publish, mailed.received);
    if (!message->expired(now)) {
      send(number, read, slot, *message, now);
    }
  }
  read.records_used = read.records.size() - walk.rest_size();
  if (walk.rest_size() != 0) {
    read.read_to = mailed.publish.topic.text();
    return Progress::kWaiting;
  }
  read.read_to = read.after;
  drop_records(read);
  return Progress::kMore;
}

void Retained::send(std::uint64_t number, const Read& read, SessionSlot& slot,
                    const mqtt::Message& message, Instant now) {
  const auto& seen_live = slot.retained_reads->seen_live;
  if (!seen_live.empty()) {
    const auto seen = seen_live.find(std::string(message.topic().text()));
    if (seen != seen_live.end() && seen->second > number) {
      return;
    }
  }
  const mqtt::Publish publish = mqtt::to_publish(message, now);
  const Reader& reader = read.reader;
  if (!read.told.empty() && was_read(read, publish.topic)) {
    return;
  }
  if (comes_from_shard(slot, publish.qos, reader.qos)) {
    for_shard_ += to_record(message, read.tenant, now);
    ++for_shard_count_;
    return;
  }
  layouts_.begin(publish, 1, mqtt::arrival_of_rest(message, now));
  const std::size_t identifiers = reader.identifier == 0 ? 0 : 1;
  // MQTT-3.3.1-8: a message that is sent in response to a SUBSCRIBE has RETAIN set.
  delivery_->deliver(slot,
                     {.qos = mqtt::lower(publish.qos, reader.qos),
                      .retain = true,
                      .all_topics_allowed = reader.all_topics_allowed,
                      .identifiers = {&reader.identifier, identifiers}},
                     layouts_);
}

// The number must fit into the 56 bits of ShardWaiter::number.
std::uint64_t Retained::number_of(const SessionSlot& slot) {
  constexpr std::uint32_t kGenerations = 1U << 24U;
  return std::uint64_t{slot.generation % kGenerations} << 32U | slot.subscriber.value();
}

SessionSlot* Retained::reader_of(std::uint64_t reader) const {
  SessionSlot* slot = sessions_->find(routing::Subscriber(static_cast<std::uint32_t>(reader)));
  return slot != nullptr && number_of(*slot) == reader ? slot : nullptr;
}

void Retained::taken_by_shard(std::uint64_t reader) {
  SessionSlot* slot = reader_of(reader);
  if (slot != nullptr && slot->is_durable()) {
    slot->in_shard->takes_retained = false;
    room_has_grown(*slot);
  }
}

void Retained::answer(const RetainedQuery& query, Instant now) {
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
    slice.more = read_store(query.tenant, query.filter, now, slice.after);
    for (const mqtt::MessageRef& message : messages_) {
      append_record({.tenant = query.tenant,
                     .received = mqtt::arrival_of_rest(*message, now),
                     .publish = mqtt::to_publish(*message, now)},
                    slice.records);
    }
  }
  mailroom_->control(query.from, std::move(slice));
}

void Retained::take(RetainedSlice slice) {
  const auto found = reads_.find(slice.query);
  if (found == reads_.end()) {
    return;
  }
  Read& read = found->second;
  if (slice.only_whether && !slice.more) {
    end_empty(slice.query, read);
    return;
  }
  read.asked = false;
  read.ended = !slice.more;
  probe_->retained_reads_changed(read.records.size(), slice.records.size());
  read.records = std::move(slice.records);
  read.records_used = 0;
  read.after = std::move(slice.after);
  wake_session_of(read);
}

}  // namespace godwit::front
