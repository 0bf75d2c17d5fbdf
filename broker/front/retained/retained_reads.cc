// Runs the retained reads that SUBSCRIBEs have started. A session's reads run one after the other,
// as far as its write buffer and queue have room.
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/front/common/mutant.h"
#include "broker/front/common/writes/retained_writes.h"
#include "broker/front/retained/retained.h"

namespace godwit::front {
namespace {

// A session's reads end early if it gets live messages with RETAIN on more topics than this.
constexpr std::size_t kSeenLiveMax = 100'000;
// An entry of `seen_live` costs this many bytes besides its topic.
constexpr std::size_t kSeenLiveEntryBytes = 88;
// Limits the reads of one filter in one session. A packet may repeat a filter a million times.
constexpr std::size_t kCopiesMax = 16;
// Limits the slices of all reads in one turn.
constexpr std::size_t kSlicesMax = 20;
// A read pauses while the write buffer holds this many bytes.
constexpr std::size_t kOutputAhead = std::size_t{128} << 10U;

// Returns null if the reads are put off, or over: each ends when it next advances.
RetainedReads::Live* entry_for(RetainedReads& reads, mqtt::TopicName topic, FrontProbe& probe) {
  if (reads.numbers.empty() || reads.seen_live.size() > kSeenLiveMax) {
    return nullptr;
  }
  const auto [entry, is_new] = reads.seen_live.try_emplace(std::string(topic.text()));
  if (is_new) {
    const std::size_t bytes = topic.text().size() + kSeenLiveEntryBytes;
    reads.seen_live_bytes += bytes;
    probe.retained_reads_changed(0, bytes);
  }
  return &entry->second;
}

void forget_reads(SessionSlot& slot, FrontProbe& probe) {
  probe.retained_reads_changed(slot.retained_reads->seen_live_bytes, 0);
  slot.retained_reads = nullptr;
}

}  // namespace

void Retained::saw_live(SessionSlot& slot, const mqtt::Publish& live) {
  if (RetainedReads::Live* seen = entry_for(*slot.retained_reads, live.topic, *probe_)) {
    seen->next_read = next_number_;
    seen->version = live.retained_version;
  }
}

void Retained::saw_own(SessionSlot& slot, const mqtt::Publish& own, std::uint64_t pending_ack) {
  RetainedReads& reads = *slot.retained_reads;
  RetainedReads::Live* seen = entry_for(reads, own.topic, *probe_);
  // The first write stays, so that a client that writes a topic all the time holds up no read.
  if (seen == nullptr || seen->own.next_read > *reads.numbers.rbegin()) {
    return;
  }
  seen->own = {.next_read = next_number_};
  if (slot.is_durable() && own.qos == mqtt::Qos::kAtLeastOnce) {
    seen->own.pending_ack = pending_ack;
  } else if (slot.is_durable() && own.qos == mqtt::Qos::kExactlyOnce) {
    seen->own.exchange = own.packet_id;
  }
}

std::uint64_t Retained::prepare(SessionSlot& slot, mqtt::TopicFilter filter, const Reader& reader) {
  if (slot.retained_reads != nullptr) {
    const std::size_t copies = replace_reader(slot, filter.text(), reader);
    if (copies >= kCopiesMax ||
        slot.retained_reads->by_filter.size() >= settings_->limits.subscriptions_max) {
      cancel(slot, filter.text());
    }
  }
  const std::uint64_t number = next_number_++;
  Read& read = reads_[number];
  read.subscriber = slot.subscriber;
  read.slot_generation = slot.generation;
  read.tenant = slot.session.key.tenant;
  read.filter = filter.text();
  read.reader = reader;
  if (slot.retained_reads == nullptr) {
    slot.retained_reads = std::make_unique<RetainedReads>();
  }
  slot.retained_reads->numbers.insert(number);
  slot.retained_reads->by_filter.emplace(read.filter, number);
  probe_->retained_reads_changed(0, read.cost());
  return number;
}

std::size_t Retained::Read::cost() const {
  constexpr std::size_t kNodesBytes = 112;  // Two tree nodes in the session's RetainedReads.
  return sizeof(Read) + kNodesBytes + filter.size() + versions.size() * sizeof(std::uint64_t);
}

std::size_t Retained::replace_reader(const SessionSlot& slot, std::string_view filter,
                                     const Reader& reader) {
  std::size_t copies = 0;
  const auto& by_filter = slot.retained_reads->by_filter;
  for (auto at = by_filter.lower_bound({filter, 0}); at != by_filter.end() && at->first == filter;
       ++at) {
    reads_.at(at->second).reader = reader;
    ++copies;
  }
  return copies;
}

void Retained::authorize_again() {
  for (auto& [number, read] : reads_) {
    read.reader.all_topics_allowed = false;
  }
}

void Retained::fanouts_done(std::uint64_t last_done) {
  fanouts_done_ = last_done;
  for (auto& [number, read] : reads_) {
    if (read.begun && read.behind == last_done) {
      wake_session_of(read);
    }
  }
}

void Retained::begin(std::uint64_t number, std::uint64_t behind) {
  const auto read = reads_.find(number);
  if (read == reads_.end()) {
    return;
  }
  read->second.behind = behind;
  if (!link_->is_clustered()) {
    TopicWays& ways = settings_->retained_writes->ways;
    if (const auto last = ways.detours(); last && !planted(Mutant::kReadsBeforeDetours)) {
      link_->after_drain([this, &ways, last, number] {
        ways.detours_ended(*last);
        caught_up(number);
      });
    } else {
      caught_up(number);
    }
    return;
  }
  const auto filter = mqtt::TopicFilter::from_checked(read->second.filter);
  const auto of = filter.has_wildcard()
                      ? std::nullopt
                      : std::optional(link_->shard_of(read->second.tenant, filter.pattern()));
  const ShardId reader = sessions_->at(read->second.subscriber).in_shard->shard;
  link_->await_retained(of, {ShardWaiter::Kind::kRead, number},
                        settings_->shards.reads_once ? std::optional(reader) : std::nullopt);
}

void Retained::caught_up(std::uint64_t number, std::vector<std::uint64_t> versions,
                         std::uint64_t behind) {
  const auto read = reads_.find(number);
  if (read == reads_.end()) {
    return;
  }
  read->second.begun = true;
  read->second.behind = std::max(read->second.behind, behind);
  probe_->retained_reads_changed(read->second.versions.size() * sizeof(std::uint64_t),
                                 versions.size() * sizeof(std::uint64_t));
  read->second.versions = std::move(versions);
  if (!read->second.plan_pass(*link_)) {
    put_off(number, read->second, sessions_->at(read->second.subscriber));
    return;
  }
  if (look_ahead(number, read->second)) {
    wake_session_of(read->second);
    return;
  }
  end_empty(number, read->second);
}

// A filter without wildcards names one topic, which has one home and usually no retained message. A
// client may subscribe to thousands of such filters at once. So the topic is looked up before the
// read's turn comes, and a read that finds no message ends at once.
bool Retained::look_ahead(std::uint64_t number, Read& read) {
  const auto filter = mqtt::TopicFilter::from_checked(read.filter);
  read.homes_end = settings_->thread_count;
  if (filter.has_wildcard()) {
    read.go_on(settings_->thread_count);
    return true;
  }
  const auto topic = mqtt::TopicName::from_checked(filter.pattern());
  const ThreadIndex only = home_->home(read.tenant, topic);
  read.home = only.value();
  read.homes_end = static_cast<std::uint16_t>(read.home + 1);
  if (only == settings_->self) {
    return home_->has(read.tenant, topic);
  }
  read.asked = true;
  mailroom_->control(only, RetainedQuery{.query = number,
                                         .from = settings_->self,
                                         .tenant = read.tenant,
                                         .filter = read.filter,
                                         .after = {},
                                         .only_whether = true});
  return true;
}

void Retained::wake(SessionSlot& slot) {
  if (!std::exchange(slot.retained_reads->ready, true)) {
    ready_.push_back({slot.subscriber, slot.generation});
  }
}

void Retained::wake_session_of(const Read& read) {
  SessionSlot* slot = sessions_->find(read.subscriber, read.slot_generation);
  CHECK(slot != nullptr);  // A session that ends cancels its reads.
  wake(*slot);
}

void Retained::drop_records(Read& read) {
  probe_->retained_reads_changed(read.records.size(), 0);
  read.records = {};
  read.records_used = 0;
}

void Retained::erase_read(std::uint64_t number) {
  const auto read = reads_.find(number);
  stop_awaiting(number, read->second);
  drop_records(read->second);
  probe_->retained_reads_changed(read->second.cost(), 0);
  reads_.erase(read);
}

void Retained::end(std::uint64_t number, SessionSlot& slot) {
  RetainedReads& its = *slot.retained_reads;
  its.by_filter.erase({reads_.at(number).filter, number});
  erase_read(number);
  leave_line(number, slot);
}

void Retained::leave_line(std::uint64_t number, SessionSlot& slot) {
  RetainedReads& its = *slot.retained_reads;
  its.numbers.erase(number);
  if (its.by_filter.empty()) {
    forget_reads(slot, *probe_);
  } else if (its.numbers.empty()) {
    its.seen_live.clear();
    probe_->retained_reads_changed(std::exchange(its.seen_live_bytes, 0), 0);
  } else {
    wake(slot);
  }
}

void Retained::end_empty(std::uint64_t number, Read& read) {
  SessionSlot& slot = *sessions_->find(read.subscriber, read.slot_generation);
  if (slot.is_durable()) {
    hand_to_shard(number, read, slot, Progress::kDone);
  }
  end(number, slot);
}

void Retained::cancel(SessionSlot& slot) {
  if (slot.retained_reads == nullptr) {
    return;
  }
  for (const auto& [filter, number] : slot.retained_reads->by_filter) {
    erase_read(number);
  }
  forget_reads(slot, *probe_);
}

void Retained::cancel(SessionSlot& slot, std::string_view filter) {
  while (slot.retained_reads != nullptr) {
    const auto& by_filter = slot.retained_reads->by_filter;
    const auto at = by_filter.lower_bound({filter, 0});
    if (at == by_filter.end() || at->first != filter) {
      return;
    }
    end(at->second, slot);
  }
}

bool Retained::has_room(const SessionSlot& slot) const {
  return slot.connection != nullptr && slot.session.queue.empty() &&
         !(slot.is_durable() && slot.in_shard->takes_retained) &&
         slot.connection->write_buffer.size() <
             std::min(kOutputAhead, settings_->limits.write_buffer_max);
}

void Retained::advance(Instant now) {
  advancing_.clear();
  advancing_.swap(ready_);
  // After a restart thousands of sessions may read at once.
  if (advancing_.size() > kSlicesMax) {
    ready_.assign(advancing_.begin() + std::ptrdiff_t{kSlicesMax}, advancing_.end());
    advancing_.resize(kSlicesMax);
  }
  for (const Waiter& waiter : advancing_) {
    SessionSlot* slot = sessions_->find(waiter.subscriber, waiter.generation);
    if (slot != nullptr && slot->retained_reads != nullptr) {
      slot->retained_reads->ready = false;
      advance(*slot, now);
    }
  }
}

void Retained::advance(SessionSlot& slot, Instant now) {
  if (slot.retained_reads->numbers.empty()) {
    return;
  }
  // Reads run one after the other, so that a session holds one slice, not one for each read.
  const std::uint64_t number = *slot.retained_reads->numbers.begin();
  switch (advance(number, reads_.at(number), slot, now)) {
    case Progress::kDone:
      end(number, slot);
      break;
    case Progress::kMore:
      wake(slot);
      break;
    case Progress::kWaiting:
      break;
  }
}

Retained::Progress Retained::advance(std::uint64_t number, Read& read, SessionSlot& slot,
                                     Instant now) {
  if (!read.begun || read.behind > fanouts_done_ || !has_room(slot)) {
    return Progress::kWaiting;
  }
  if (slot.retained_reads->seen_live.size() > kSeenLiveMax) {
    return Progress::kDone;
  }
  const bool here = read.home == settings_->self.value() && !read.is_by_mail;
  const Progress progress =
      here ? advance_here(number, read, slot, now) : advance_there(number, read, slot, now);
  if (slot.is_durable()) {
    hand_to_shard(number, read, slot, progress);
  }
  if (progress != Progress::kDone) {
    return progress;
  }
  read.after.clear();
  read.read_to.clear();
  read.ended = false;
  read.is_by_mail = false;
  if (++read.home < read.homes_end) {
    return Progress::kMore;
  }
  if (read.owed.empty() || planted(Mutant::kForgetsLostShard)) {
    return Progress::kDone;
  }
  put_off(number, read, slot);
  return Progress::kWaiting;
}

}  // namespace godwit::front
