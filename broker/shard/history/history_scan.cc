#include "broker/shard/history/history_scan.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <numeric>
#include <utility>

namespace godwit::shard {
namespace {

constexpr std::int64_t kWorkOfRow = 4;        // One row is read from the store.
constexpr std::int64_t kWorkOfPage = 16;      // A cursor reads pages of the queue.
constexpr std::uint32_t kSegmentsAhead = 64;  // Their rows cost about as much as pages.
// So few candidates cost no more than the row that might rule them out.
constexpr int kFewCandidates = 1;

std::uint64_t life_of(const DurableSession& history, const Sessions& sessions) {
  std::uint64_t life = 0;
  for (const records::Subscribe::One& one : sessions.subscriptions(history)) {
    if (one.filter.starts_with(mqtt::kLifeFilter)) {
      const std::string_view name = std::string_view(one.filter).substr(mqtt::kLifeFilter.size());
      std::from_chars(name.begin(), name.end(), life, 16);
    }
  }
  return life;
}

// Returns the bits from `first` up to, and without, `end`; both are at most 64.
std::uint64_t bits_between(std::uint64_t first, std::uint64_t end) {
  const auto below = [](std::uint64_t bit) {
    return bit == 64 ? UINT64_MAX : (std::uint64_t{1} << bit) - 1;
  };
  return below(end) & ~below(first);
}

int count_of(const SegmentBits& bits) {
  return std::transform_reduce(bits.begin(), bits.end(), 0, std::plus(),
                               [](std::uint64_t word) { return std::popcount(word); });
}

}  // namespace

HistoryScan::HistoryScan(const Needs& needs, const records::HistoryAsk& ask, records::ShardTime now)
    : needs_(needs),
      ask_(ask),
      history_(needs.sessions.find(TenantId(), ask.client_id)),
      filter_(mqtt::TopicFilter::from_checked(ask.filter)),
      terms_(terms_of(filter_.levels())),
      slice_{.number = ask.number, .now = now} {}

Result<records::HistorySlice> HistoryScan::run(std::int64_t work_max) {
  work_max_ = work_max;
  if (history_ == nullptr || !history_->is_history()) {
    return std::move(slice_);
  }
  slice_.parts = history_->row.part.count;
  slice_.life = life_of(*history_, needs_.sessions);
  slice_.trimmed = history_->row.history.trimmed;
  slice_.restored = history_->row.history.restored;
  slice_.first = history_->first_kept();
  slice_.end = history_->row.next_sequence.value();
  slice_.next =
      std::max(ask_.sequence, ask_.kind == records::HistoryAsk::Kind::kBegin ? slice_.first : 0);
  if (ask_.kind == records::HistoryAsk::Kind::kFind) {
    find();
  }
  while (!is_done()) {
    const std::uint64_t segment = (slice_.next - (is_backward() ? 1 : 0)) / kSegmentMessages;
    const SegmentBits bits = candidates_in(static_cast<std::uint32_t>(segment));
    if (count_of(bits) == 0) {
      slice_.next = std::clamp((segment + (is_backward() ? 0 : 1)) * kSegmentMessages, slice_.first,
                               slice_.end);
      continue;
    }
    // The work for the candidates must not keep the slice from moving on.
    for (bool is_first = true; std::exchange(is_first, false) || !is_done();) {
      const std::uint64_t word = (slice_.next - (is_backward() ? 1 : 0)) / 64;
      if (word / bits.size() != segment) {
        break;
      }
      take_word(64 * word, bits.at(word % bits.size()));
    }
  }
  needs_.bodies.trim();  // Otherwise a shard without entries would keep all that is read.
  if (is_damaged_ || !needs_.reader.error().empty()) {
    return fail(Error{needs_.reader.error().empty()
                          ? "a row of the history " + ask_.client_id + " is missing or damaged"
                          : needs_.reader.error()});
  }
  return std::move(slice_);
}

// An ask outside of the history gets only its bounds.
bool HistoryScan::is_done() const {
  const std::uint64_t at = slice_.next - (is_backward() ? 1 : 0);
  return ask_.kind == records::HistoryAsk::Kind::kFind || at < slice_.first || at >= slice_.end ||
         is_damaged_ || work_ >= work_max_ || slice_.messages.size() >= kBytesMax ||
         !slice_.record.empty();
}

std::vector<records::QueueRow> HistoryScan::rows_from(std::uint64_t sequence, std::size_t count) {
  work_ += kWorkOfPage;
  auto rows = history_->queue.peek_from(needs_.sessions.store_of(*history_),
                                        records::QueueSequence(sequence), count);
  if (!rows || rows->size() != count || rows->back().sequence.value() != sequence + count - 1) {
    is_damaged_ = true;
    return {};
  }
  return *std::move(rows);
}

// The times of a shard never fall.
void HistoryScan::find() {
  slice_.next = slice_.first;
  for (std::uint64_t end = slice_.end;
       slice_.next < end && ask_.since > history_->row.history.oldest && !is_damaged_;) {
    const std::uint64_t middle = slice_.next + (end - slice_.next) / 2;
    const auto rows = rows_from(middle, 1);
    const auto body = rows.empty() ? std::nullopt : needs_.bodies.read(rows.front().message.body);
    if (body && body->time < ask_.since) {
      slice_.next = middle + 1;
    } else {
      end = middle;
    }
  }
}

SegmentBits HistoryScan::candidates_in(std::uint32_t segment) {
  const bool is_seen = segment >= ahead_from_ && segment - ahead_from_ < lacking_.size();
  if (is_seen && lacking_[segment - ahead_from_]) {
    return {};
  }
  SegmentBits all;
  all.fill(UINT64_MAX);
  for (auto term = terms_.rbegin();
       term != terms_.rend() && segment < history_->row.history.indexed_until; ++term) {
    work_ += kWorkOfRow;
    const auto row = needs_.reader.get(
        storage::Table::kQueue, needs_.keys.index(history_->number, bucket_of(*term), segment));
    const auto bits = row ? messages_with(*term, *row) : SegmentBits();
    is_damaged_ = is_damaged_ || !bits;
    if (bits == SegmentBits() && !is_seen) {
      look_ahead(*term, segment);
    }
    std::ranges::transform(all, bits.value_or(SegmentBits()), all.begin(), std::bit_and());
    if (count_of(all) <= kFewCandidates) {
      std::iter_swap(term, terms_.rbegin());  // This one may rule out the next segment too.
      break;
    }
  }
  return all;
}

void HistoryScan::look_ahead(std::uint32_t term, std::uint32_t segment) {
  work_ += kWorkOfPage;
  ahead_from_ = is_backward() ? segment - std::min(segment, kSegmentsAhead) : segment;
  const std::uint32_t end =
      is_backward() ? segment
                    : std::min(segment + kSegmentsAhead, history_->row.history.indexed_until);
  lacking_.assign(end - ahead_from_, true);
  const auto key_of = [&](std::uint32_t one) {
    return needs_.keys.index(history_->number, bucket_of(term), one);
  };
  needs_.reader.read_while(storage::Table::kQueue, {key_of(ahead_from_), key_of(end)},
                           [&](ByteView key, ByteView row) {
                             lacking_.at(BigEndianReader(key.last(4)).number(4) - ahead_from_) =
                                 messages_with(term, row) == SegmentBits();
                             return true;
                           });
}

void HistoryScan::take_word(std::uint64_t base, std::uint64_t bits) {
  const std::uint64_t low = is_backward() ? std::max(base, slice_.first) : slice_.next;
  const std::uint64_t high = is_backward() ? slice_.next : std::min(base + 64, slice_.end);
  bits &= bits_between(low - base, high - base);
  if (bits != 0) {
    const auto skipped = static_cast<unsigned>(std::countr_zero(bits));
    auto rows =
        rows_from(base + skipped, 64U - static_cast<unsigned>(std::countl_zero(bits)) - skipped);
    if (is_backward()) {
      std::ranges::reverse(rows);
    }
    for (const records::QueueRow& row : rows) {
      if ((bits >> (row.sequence.value() - base) & 1U) == 0) {
        continue;
      }
      take(row);
      slice_.next = row.sequence.value() + (is_backward() ? 0 : 1);
      if (is_done()) {
        return;
      }
    }
  }
  slice_.next = is_backward() ? low : high;
}

void HistoryScan::take(const records::QueueRow& row) {
  const auto has = [&](std::uint32_t term) {
    return std::ranges::count(row.message.identifiers, term) > 0;
  };
  const auto body =
      std::ranges::all_of(terms_, has) ? needs_.bodies.read(row.message.body) : std::nullopt;
  if (!body) {
    return;
  }
  const bool is_new_block =
      std::exchange(last_block_, row.message.body.block) != row.message.body.block;
  work_ += 1 + (is_new_block ? 2 * kWorkOfRow : 0);
  BigEndianReader reader(body->record);
  const auto message = records::take_record(reader);
  if (message && mqtt::matches(filter_, message->topic) &&
      (!message->lifetime || body->time + *message->lifetime > slice_.now)) {
    slice_.places.push_back({row.sequence.value(), body->time});
    (message->is_ref ? slice_.record : slice_.messages) += as_text(body->record);
  }
}

}  // namespace godwit::shard
