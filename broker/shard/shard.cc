#include "broker/shard/shard.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/records/commands/command_codec.h"
#include "broker/records/rows/row_codec.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::ShardTime;
using storage::Table;

namespace {

// Finds the session that a command concerns, if there is one.
struct SessionOf {
  Sessions& sessions;

  DurableSession* operator()(const records::Open& open) const {
    return sessions.find(open.tenant, open.client_id);
  }
  template <class Command>
  DurableSession* operator()(const Command& command) const {
    if constexpr (requires { command.by; }) {
      return sessions.find(command.by.session);
    } else {
      return nullptr;
    }
  }
};

}  // namespace

Shard::Shard(const ShardSetup& setup, const storage::Reader& reader)
    : setup_(setup),
      keys_(setup.shard, setup.generation),
      reader_(reader),
      payloads_(keys_, reader_, writer_),
      bodies_(keys_, reader_, writer_, payloads_, setup.bodies),
      sessions_(setup.hash_key, keys_, reader_, writer_),
      lanes_(keys_, reader_, writer_),
      outboxes_(keys_, reader_, writer_, payloads_),
      wills_(keys_, reader_, writer_, payloads_),
      histories_({keys_, counters_, sessions_, bodies_, writer_}),
      letters_(counters_, sessions_, bodies_, wills_, outboxes_),
      delivery_(keys_, sessions_, bodies_, writer_, letters_),
      retained_sweep_(keys_, reader_, writer_, payloads_),
      copies_({entry_, sessions_, bodies_, delivery_, histories_}),
      itineraries_(
          {setup_, keys_, writer_, counters_, entry_, sessions_, lanes_, outboxes_,
           [this](ByteView record, const auto& message) { apply_publish(record, message); },
           [this](records::WillNumber will) { will_arrived(will); }}),
      groups_({setup_, counters_, entry_, sessions_, expiries_, bodies_, delivery_, copies_,
               itineraries_, [this](DurableSession& group) { end_session(group); }}) {}

Result<void, ApplyError> Shard::load() {
  const Bytes key = keys_.counters();
  if (const auto row = reader_.get(Table::kShard, key)) {
    counters_ = reader_.take(records::decode_shard(*row), key).value_or(records::ShardRow());
  }
  bodies_.load(counters_.last_block);
  sessions_.load(counters_.last_session);
  lanes_.load();
  outboxes_.load();
  wills_.load();
  payloads_.load();
  sessions_.for_each([&](DurableSession& session) {
    session.awaits_wills = wills_.has_any_of(session.row.tenant, session.row.client_id);
    letters_.load(session);
    if (session.row.straight.queued > 0) {
      delivery_.straight().watch(session);
    }
    if (!session.row.formers.empty()) {
      taken_over_.insert(session.number);
    }
    if (!records::group_of(session.row.client_id)) {
      expiry_seconds_max_ = std::max(expiry_seconds_max_, session.row.expiry_interval_seconds);
    }
    if (session.row.expires) {
      expiries_.start(session, *session.row.expires);
    }
  });
  if (!reader_.error().empty()) {
    return fail(ApplyError{reader_.error()});
  }
  return {};
}

Result<void, ApplyError> Shard::apply(std::uint64_t index, ByteView bytes, Effects& effects) {
  auto entry = records::decode_entry(bytes);
  if (!entry) {
    return fail(ApplyError{
        fmt::format("entry {} cannot be read: {}", index, records::name_of(entry.error()))});
  }
  if (index <= counters_.applied) {
    return fail(ApplyError{fmt::format("entry {} comes again: the state has those up to {}", index,
                                       counters_.applied)});
  }
  entry_.index = index;
  entry_.is_level_4 = entry->is_level_4;
  counters_.is_level_4 = counters_.is_level_4 || entry->is_level_4;
  counters_.applied = index;
  entry_.effects = &effects;
  effects.had_verdict = records::has_verdict(*entry);
  entry_.denials = std::move(entry->denials);
  entry_.denials_hide_nothing = entry->denials_hide_nothing;
  std::ranges::for_each(entry->cutoffs, [this](const records::Cutoff& one) { raise(one); });
  begin_entry(entry->time, bytes.size());
  lost_left_ = entry->lost_sessions_max == 0 ? SIZE_MAX : entry->lost_sessions_max;
  end_lost_connections();
  for (const records::Command& command : entry->commands) {
    // No command finds a session connected that only waits for its slice.
    DurableSession* its =
        lanes_.lost().empty() ? nullptr : std::visit(SessionOf{sessions_}, command);
    if (its != nullptr && lanes_.lost().contains(its->row.attachment)) {
      lose_owner(*its, its->row.attachment);
    }
    std::visit([this](const auto& one) { (*this)(one); }, command);
    groups_.tell_crowding();
    for (const records::QueuedMessage& unwanted : delivery_.take_unwanted()) {
      groups_.let_go(unwanted, false);
    }
  }
  groups_.tell_finished(false);
  drop_slice();
  delivery_.straight().give_up_overdue();
  // Follow-up work goes to the log now: memory is lost on restart, and the chain may be long.
  groups_.tell_crowding();
  for (const records::QueuedMessage& unwanted : delivery_.take_unwanted()) {
    groups_.let_go(unwanted, false, true);
  }
  groups_.tell_finished(true);
  for (const WillDue& due : wills_.take_due(counters_.time)) {
    entry_.tell(due);
  }
  if (!reader_.error().empty() || !entry_.error.empty()) {
    return fail(ApplyError{reader_.error().empty() ? entry_.error : reader_.error()});
  }
  return {};
}

void Shard::drop_slice() {
  while (DurableSession* session = letters_.take_stalled()) {
    if (session->deliverable()) {
      delivery_.fill(*session);
    }
  }
  const Sessions::LetGo drop = [this](DurableSession& session,
                                      const records::QueuedMessage& message, bool in_flight) {
    if (session.is_history()) {
      bodies_.release(message.body);
      histories_.drop_index(session);
      return;
    }
    if (!message.of_group) {
      delivery_.trace_drop(session, message, "session_ended");
      letters_.note_drop(session, message, "session_ended", *entry_.effects);
    }
    entry_.effects->dropped.session_ended += groups_.let_go(message, in_flight) ? 0 : 1;
  };
  histories_.trim(setup_.take_back_max);
  sessions_.take_back(false, setup_.take_back_max, drop);
  std::size_t left = setup_.take_back_max;
  while (left > 0 && !letters_.is_busy() && sessions_.take_back(true, 1, drop)) {
    --left;
  }
}

void Shard::begin_entry(ShardTime time, std::size_t entry_bytes) {
  counters_.time = std::max(counters_.time, time);
  bodies_.begin_entry(counters_.time, entry_bytes);
  delivery_.begin_entry(counters_.time, *entry_.effects);
  for (std::size_t left = setup_.expire_max; left > 0 && !expiries_.empty(); --left) {
    const auto [expires, number] = expiries_.first();
    if (expires > counters_.time) {
      return;
    }
    DurableSession& session = *sessions_.find(number);
    if (session.is_further_part()) {
      groups_.ask_first_part(session);
      continue;
    }
    ++entry_.effects->sessions_expired;
    if (session.row.formers.empty()) {
      end_session(session);
      continue;
    }
    // The session ends when its last former owner is gone (P-9).
    expiries_.stop(session);
    session.row.expiry_interval_seconds = 0;
    wills_.hasten(number, counters_.time);
    sessions_.touch(session);
  }
}

std::optional<ShardTime> Shard::next_deadline() const {
  if (sessions_.has_ended() || (sessions_.has_ended(true) && !letters_.is_busy()) ||
      !lanes_.lost().empty()) {
    return counters_.time;
  }
  std::optional<ShardTime> next = wills_.next_due();
  if (!expiries_.empty()) {
    next = std::min(next.value_or(ShardTime::max()), expiries_.first().first);
  }
  for (const auto due : {delivery_.straight().next_deadline(), histories_.next_deadline()}) {
    if (due) {
      next = std::min(next.value_or(ShardTime::max()), *due);
    }
  }
  return next;
}

storage::Batch Shard::flush() {
  CHECK(reader_.error().empty() && entry_.error.empty());
  storage::Batch batch;
  retained_sweep_.advance(counters_.time);
  counters_.last_block =
      planted(Mutant::kBlockNumbersReused) ? records::BlockNumber() : bodies_.last();
  counters_.last_session = sessions_.last();
  histories_.flush();
  bodies_.flush(batch);
  sessions_.flush(batch);
  lanes_.flush();
  outboxes_.flush();
  writer_.put(Table::kShard, keys_.counters(), records::encode(counters_));
  writer_.flush(batch);
  return batch;
}

std::size_t Shard::unwritten_bytes() const {
  return writer_.size_bytes() + bodies_.unwritten_bytes() + outboxes_.unwritten_bytes();
}

}  // namespace godwit::shard
