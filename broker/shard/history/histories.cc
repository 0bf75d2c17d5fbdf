#include "broker/shard/history/histories.h"

#include <algorithm>
#include <utility>

#include "broker/mqtt/text/connector_names.h"
#include "broker/shard/history/topic_terms.h"

namespace godwit::shard {

using records::ShardTime;

// The newest message stays, even if it alone is too large.
bool Histories::is_too_large(const DurableSession& history) {
  return history.queue.size() > 1 && (history.queue.size() > history.row.queue_messages_max ||
                                      history.row.queued_bytes > history.row.queue_bytes_max);
}

void Histories::add(DurableSession& history, records::QueuedMessage copy, mqtt::TopicName topic) {
  records::SessionRow& row = history.row;
  if (history.queue.empty()) {
    row.history.oldest = needs_.counters.time;
  }
  copy.identifiers = terms_of(topic.levels());
  needs_.bodies.hold(copy.body);
  row.queued_bytes += copy.size_bytes;
  history.queue.push({row.next_sequence, std::move(copy)});
  row.next_sequence = records::after(row.next_sequence);
  ++needs_.sessions.queued().unwritten;
  needs_.sessions.touch(history);
  trim(history, 2);  // So the trimming keeps up with entries of any size.
}

void Histories::note_filter(DurableSession& session, std::string_view filter, bool is_gained) {
  ShardTime& restored = session.row.history.restored;
  const bool is_first_life = is_gained && restored == ShardTime();
  if (session.is_history() && filter.starts_with(mqtt::kLifeFilter) && !is_first_life) {
    restored = needs_.counters.time;
    needs_.sessions.touch(session);
  }
}

void Histories::trim(std::size_t count) {
  for (DurableSession* one : needs_.sessions.connectors()) {
    if (one->is_history()) {
      trim(*one, count);
    }
  }
}

void Histories::trim(DurableSession& history, std::size_t count) {
  records::HistoryRow& its = history.row.history;
  const ShardTime too_old = needs_.counters.time - std::chrono::seconds(its.keep_seconds);
  const QueueStore store = needs_.sessions.store_of(history);
  for (; count > 0 && !history.queue.empty() && (its.oldest < too_old || is_too_large(history));
       --count) {
    if (history.queue.front(store) == nullptr) {
      return;  // The reader keeps the error.
    }
    const records::QueuedMessage gone = history.queue.pop(store).message;
    history.row.queued_bytes -= gone.size_bytes;
    needs_.bodies.release(gone.body);
    its.trimmed = its.oldest;
    // The messages of a block have one time.
    const records::QueueRow* next = history.queue.empty() ? nullptr : history.queue.front(store);
    if (next != nullptr && next->message.body.block != gone.body.block) {
      its.oldest = needs_.bodies.read(next->message.body).value_or(Bodies::View()).time;
    }
    drop_index(history);
    needs_.sessions.touch(history);
  }
}

std::optional<ShardTime> Histories::next_deadline() const {
  using std::chrono::seconds;
  std::optional<ShardTime> next;
  for (const DurableSession* one : needs_.sessions.connectors()) {
    if (one->is_history() && !one->queue.empty()) {
      // An entry for each message that grows old would double the writes of a quiet history.
      const seconds keep(one->row.history.keep_seconds);
      const seconds slack = std::clamp(keep / 100, seconds(1), seconds(60));
      next = std::min(
          next.value_or(ShardTime::max()),
          is_too_large(*one) ? needs_.counters.time : one->row.history.oldest + keep + slack);
    }
  }
  return next;
}

void Histories::drop_index(DurableSession& history) {
  records::HistoryRow& its = history.row.history;
  const auto first = static_cast<std::uint32_t>(history.first_kept() / kSegmentMessages);
  for (; its.indexed_from < std::min(first, its.indexed_until); ++its.indexed_from) {
    for (std::uint8_t bucket = 0; bucket < kTermBuckets; ++bucket) {
      needs_.writer.remove(storage::Table::kQueue,
                           needs_.keys.index(history.number, bucket, its.indexed_from));
    }
  }
  its.indexed_from = first;
  its.indexed_until = std::max(its.indexed_until, first);
}

void Histories::flush() {
  for (DurableSession* one : needs_.sessions.connectors()) {
    if (one->is_history()) {
      index(*one);
    }
  }
}

void Histories::index(DurableSession& history) {
  std::uint32_t& segment = history.row.history.indexed_until;
  for (; segment < history.row.next_sequence.value() / kSegmentMessages; ++segment) {
    const std::uint64_t first = std::max(segment * kSegmentMessages, history.first_kept());
    const auto rows =
        history.queue.peek_from(needs_.sessions.store_of(history), records::QueueSequence(first),
                                kSegmentMessages - first % kSegmentMessages);
    if (!rows) {
      break;  // Reads scan a segment without an index, and report the damage.
    }
    std::uint8_t bucket = 0;
    for (Bytes& row : index_rows_of(*rows)) {
      if (!row.empty()) {
        needs_.writer.put(storage::Table::kQueue,
                          needs_.keys.index(history.number, bucket, segment), std::move(row));
      }
      ++bucket;
    }
    needs_.sessions.touch(history);
  }
}

}  // namespace godwit::shard
