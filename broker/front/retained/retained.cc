#include "broker/front/retained/retained.h"

#include <utility>

#include "broker/front/common/mutant.h"
#include "broker/front/shards/message_bytes.h"

namespace godwit::front {
namespace {

const RetainedReads::Live* seen_on(const SessionSlot& slot, mqtt::TopicName topic) {
  const auto& seen_live = slot.retained_reads->seen_live;
  const auto seen = seen_live.empty() ? seen_live.end() : seen_live.find(std::string(topic.text()));
  return seen == seen_live.end() ? nullptr : &seen->second;
}

// A write that fails replaces nothing and ends the connection, and the next one resumes the read.
// So a read waits at the topic until the write's acknowledgement is sent, which wakes it.
bool awaits_own_write(std::uint64_t read, const SessionSlot& slot, mqtt::TopicName topic) {
  const RetainedReads::Live* seen = seen_on(slot, topic);
  if (seen == nullptr || seen->own.next_read <= read || planted(Mutant::kPassesUnsafeOwnWrite)) {
    return false;
  }
  if (seen->own.exchange != mqtt::PacketId()) {
    return slot.in_shard->unanswered.contains(seen->own.exchange);
  }
  const std::uint64_t oldest = slot.connection->first_pending_ack();
  return oldest != 0 && oldest <= seen->own.pending_ack;
}

}  // namespace

Retained::Retained(const FrontSettings& settings, SessionTable& sessions, Delivery& delivery,
                   RetainedHome& home, Mailroom& mailroom, ShardLink& link, FrontProbe& probe)
    : settings_(&settings),
      sessions_(&sessions),
      delivery_(&delivery),
      mailroom_(&mailroom),
      link_(&link),
      probe_(&probe),
      home_(&home) {}

Retained::Progress Retained::advance_here(std::uint64_t number, Read& read, SessionSlot& slot,
                                          Instant now) {
  std::string after = read.after;
  const bool more = home_->read_slice(read.tenant, read.filter, now, after);
  if (home_->slice_has_stubs() && !planted(Mutant::kSendsStubs)) {
    read.is_by_mail = true;
    return advance_there(number, read, slot, now);
  }
  const std::vector<mqtt::MessageRef>& messages = home_->slice();
  for (std::size_t i = 0; i < messages.size(); ++i) {
    if (!has_room(slot) || is_slice_full(slot) ||
        awaits_own_write(number, slot, messages[i]->topic())) {
      if (i > 0) {  // The next slice begins here.
        read.after = messages[i - 1]->topic().text();
        read.read_to = read.after;
      }
      return Progress::kWaiting;
    }
    send(number, read, slot, *messages[i], now);
  }
  read.after = std::move(after);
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
    mailroom_->control(ThreadIndex(read.home),
                       RetainedQuery{.query = number,
                                     .from = settings_->self,
                                     .tenant = read.tenant,
                                     .filter = read.filter,
                                     .after = read.after,
                                     .skipped = read.is_partial ? records::down_in(read.versions)
                                                                : std::vector<ShardId>()});
    return Progress::kWaiting;
  }
  RecordWalk walk(ByteView(read.records).subspan(read.records_used));
  MailedPublish mailed;
  std::string_view last = read.read_to;
  while (has_room(slot) && !is_slice_full(slot) && walk.next(mailed) &&
         !awaits_own_write(number, slot, mailed.publish.topic)) {
    // The message may have expired while it waited on this front.
    const auto message = mqtt::MessageRef::make(mailed.publish, mailed.received);
    if (!message->expired(now)) {
      send(number, read, slot, *message, now);
    }
    last = mailed.publish.topic.text();
    read.records_used = read.records.size() - walk.rest_size();
  }
  if (read.records_used != read.records.size()) {
    read.read_to = std::string(last);
    return Progress::kWaiting;
  }
  read.read_to = read.after;
  drop_records(read);
  return Progress::kMore;
}

void Retained::send(std::uint64_t number, const Read& read, SessionSlot& slot,
                    const mqtt::Message& message, Instant now) {
  if (const RetainedReads::Live* seen = seen_on(slot, message.topic());
      seen != nullptr &&
      (seen->own.next_read > number ||
       (seen->next_read > number && records::hides(seen->version, message.retained_version())))) {
    return;
  }
  const mqtt::Publish publish = mqtt::to_publish(message, now);
  const Reader& reader = read.reader;
  if (!read.told.empty() && read.was_read(*link_, settings_->thread_count, publish.topic)) {
    return;
  }
  if (read.is_partial &&
      read.versions[link_->shard_of(read.tenant, publish.topic.text()).value()] ==
          records::ReadBegins::kDown &&
      !planted(Mutant::kReadsLostShard)) {
    return;
  }
  if (comes_from_shard(slot, publish, reader.qos)) {
    if (publish.qos == mqtt::Qos::kAtMostOnce) {
      for_shard_ += records::for_queues(to_record(message, read.tenant, now));
    } else if (!read.comes_live(*link_, publish) || slot.connection->is_local) {
      // A gateway takes the end of a read to mean that the topic has no value.
      for_shard_ += to_record(message, read.tenant, now);
    } else {
      return;
    }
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

bool Retained::Read::comes_live(const ShardLink& link, const mqtt::Publish& kept) const {
  if (versions.empty() || kept.retained_version == 0 || planted(Mutant::kReadsWhatComesLive)) {
    return false;
  }
  const ShardId shard = link.shard_of(tenant, kept.topic.text());
  return kept.retained_version > versions[shard.value() % versions.size()];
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
