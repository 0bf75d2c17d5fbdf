// Hands retained messages to the queue of a session in a shard, and resumes interrupted reads.
#include <algorithm>
#include <iterator>
#include <utility>

#include "broker/front/common/mutant.h"
#include "broker/front/retained/retained.h"
#include "broker/routing/retained/topic_order.h"

namespace godwit::front {
namespace {

// A slice is full when its message records reach this size.
constexpr std::size_t kQueueSliceBytes = std::size_t{64} << 10U;
// The order of topics depends on the number of I/O threads. So a read has one position for each
// thread count of the processes that have run it. Beyond this limit the oldest position is dropped,
// and its topics are read again.
constexpr std::size_t kPositionsMax = 4;

// A deferred Subscribe (P-26) reaches the shard after the batch, and must not undo its progress.
void note_progress(const records::RetainedBatch& batch, records::Command& deferred) {
  auto* subscribe = std::get_if<records::Subscribe>(&deferred);
  if (subscribe == nullptr || (!batch.last && batch.read.empty())) {
    return;
  }
  for (auto& [filter, options] : subscribe->subscriptions) {
    if (filter == batch.filter) {
      options.retained_pending = !batch.last;
      options.retained_read = batch.read;
    }
  }
}

}  // namespace

std::uint64_t Retained::resume(SessionSlot& slot, mqtt::TopicFilter filter, const Reader& reader,
                               ReadPositions positions) {
  const std::uint64_t number = prepare(slot, filter, reader);
  reads_.at(number).told = std::move(positions);
  if (!std::exchange(slot.in_shard->takes_retained, true)) {
    // This batch has no messages: the shard replies when the session's queue is empty.
    request_batch(slot, {.filter = std::string(filter.text())});
  }
  return number;
}

std::optional<Retained::ReadPositions> Retained::go_on_as(const SessionSlot& slot,
                                                          std::string_view filter,
                                                          const Reader& reader) {
  if (slot.retained_reads == nullptr || replace_reader(slot, filter, reader) == 0) {
    return std::nullopt;
  }
  const auto behind = slot.retained_reads->by_filter.upper_bound({filter, UINT64_MAX});
  return reads_.at(std::prev(behind)->second).told;
}

void Retained::Read::go_on(std::uint16_t thread_count) {
  const auto here = std::ranges::find(told, thread_count, &records::RetainedPosition::threads);
  if (here != told.end() && here->thread < homes_end) {
    home = here->thread;
    after = here->topic;
    read_to = here->topic;
  }
}

bool Retained::Read::was_read(const ShardLink& link, std::uint16_t thread_count,
                              mqtt::TopicName topic) const {
  return std::ranges::any_of(told, [&](const records::RetainedPosition& position) {
    if (position.threads == thread_count) {
      return false;  // This read has started after that position.
    }
    const ShardId shard = link.shard_of(tenant, topic.text());
    const std::uint16_t thread = records::home_of(shard, position.threads).value();
    return thread < position.thread || (thread == position.thread && !position.topic.empty() &&
                                        !routing::topic_before(position.topic, topic.text()));
  });
}

bool Retained::Read::is_newest(std::uint64_t number, const SessionSlot& slot) const {
  const auto& by_filter = slot.retained_reads->by_filter;
  const auto next = by_filter.upper_bound({filter, number});
  return next == by_filter.end() || next->first != filter;
}

Retained::ReadPositions Retained::Read::positions(std::uint16_t thread_count,
                                                  bool home_is_done) const {
  ReadPositions positions;
  std::ranges::copy_if(
      told, std::back_inserter(positions),
      [&](const records::RetainedPosition& position) { return position.threads != thread_count; });
  if (positions.size() >= kPositionsMax) {
    positions.erase(positions.begin());
  }
  records::RetainedPosition& here = positions.emplace_back();
  here.threads = thread_count;
  here.thread = home;
  if (home_is_done && home + 1 < homes_end) {
    ++here.thread;
  } else {
    here.topic = read_to;
  }
  return positions;
}

// A slice goes to an empty queue, and leaves half of it for messages that are published meanwhile.
bool Retained::is_slice_full(const SessionSlot& slot) const {
  if (for_shard_count_ == 0) {
    return false;
  }
  const QueueLimits queue =
      queue_limits_of({slot.session.principal, slot.session.key.client_id.view(),
                       settings_->listener_name(slot.connection->listener)},
                      settings_->queue_rules, settings_->limits);
  return for_shard_.size() >= std::min(kQueueSliceBytes, queue.bytes_max / 2) ||
         for_shard_count_ >= queue.messages_max / 2;
}

void Retained::hand_to_shard(std::uint64_t number, Read& read, SessionSlot& slot,
                             Progress progress) {
  const bool home_is_done = progress == Progress::kDone;
  const auto& by_filter = slot.retained_reads->by_filter;
  const auto next = std::next(by_filter.lower_bound({read.filter, 0}));
  const bool is_last = home_is_done && read.owed.empty() && read.home + 1 == read.homes_end &&
                       (next == by_filter.end() || next->first != read.filter);
  const bool has_begun = read.home > 0 || !read.read_to.empty() || home_is_done;
  ReadPositions positions;
  if (slot.session.is_persistent() && has_begun && !read.is_partial && !is_last &&
      read.is_newest(number, slot)) {
    positions = read.positions(settings_->thread_count, home_is_done);
  }
  const bool has_moved = !positions.empty() && positions != read.told;
  if (for_shard_.empty() && !is_last && !has_moved) {
    return;
  }
  if (has_moved) {
    read.told = positions;
  }
  slot.in_shard->takes_retained =
      slot.in_shard->takes_retained || !for_shard_.empty() || planted(Mutant::kEmptyReadHolds);
  for_shard_count_ = 0;
  request_batch(slot, {.filter = read.filter,
                       .messages = std::exchange(for_shard_, {}),
                       .last = is_last,
                       .read = std::move(positions)});
}

void Retained::request_batch(SessionSlot& slot, records::RetainedBatch batch) {
  batch.by = slot.in_shard->by;
  batch.number = ++slot.in_shard->retained_batches;
  if (slot.in_shard->deferred != nullptr) {
    note_progress(batch, slot.in_shard->deferred->command);
  }
  link_->request(slot.in_shard->shard, std::move(batch),
                 {ShardWaiter::Kind::kRetained, number_of(slot)});
}

}  // namespace godwit::front
