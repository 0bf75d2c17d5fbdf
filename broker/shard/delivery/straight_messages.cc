#include "broker/shard/delivery/straight_messages.h"

#include <algorithm>
#include <utility>

#include "base/telemetry/rare_branch.h"
#include "broker/shard/delivery/full_queue.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {
namespace {

constexpr std::chrono::milliseconds kStraightWaitMax(1'000);
// The groups skip a member from kMemberWindowMax waiting messages on, until so few are left.
constexpr std::uint32_t kStraightQueuedLow = records::kMemberWindowMax / 2;

void count_for_all_groups(const DurableSession& session, ShareCounts& counts) {
  for (const auto& [filter, options] : session.shared) {
    counts[{session.number, {filter, records::kMatchingGroups}}] += records::kMemberWindowMax;
  }
}

}  // namespace

std::optional<Share> share_of(const records::QueuedMessage& message, Bodies& bodies) {
  const auto body = message.of_group ? bodies.read(message.body) : std::nullopt;
  if (!body) {
    return std::nullopt;
  }
  BigEndianReader reader(body->record);
  const auto record = records::take_record(reader);
  return record && record->target
             ? std::optional(Share{std::string(record->target->filter), record->target->group})
             : std::nullopt;
}

void StraightMessages::count(DurableSession& session) {
  if (session.shared.empty() || session.window.empty() || planted(Mutant::kStraightNeverCounts)) {
    return;
  }
  const auto from =
      std::exchange(session.counted_before, records::after(session.window.back().sequence));
  for (auto* entry = std::ranges::lower_bound(session.window, from, {}, &InFlight::sequence);
       entry != session.window.end(); ++entry) {
    records::QueuedMessage& message = entry->row.message;
    if (message.of_group || entry->row.state != records::WindowState::kAwaitPuback) {
      continue;
    }
    if (auto share = share_of({.body = message.body, .of_group = true}, needs_.bodies)) {
      ++counted_[{session.number, *std::move(share)}];
      message.of_group = true;
      entry->dirty = true;
      needs_.sessions.touch(session);
    }
  }
}

bool StraightMessages::may_queue(const DurableSession& session, std::uint32_t bytes) const {
  const records::SessionRow& row = session.row;
  if (row.receive_maximum >= records::kMemberWindowMax || row.refuses || session.window.empty() ||
      session.queue.size() >= kQueuedMax || !fits_queue(session, bytes)) {
    return false;
  }
  const records::WindowRow& oldest = session.window.front().row;
  const auto body = oldest.state == records::WindowState::kAwaitPubcomp
                        ? std::nullopt
                        : needs_.bodies.read(oldest.message.body);
  return !body || needs_.now < body->time + kStraightWaitMax;
}

void StraightMessages::queued(DurableSession& session) {
  rare_branch<"a straight message waits for a narrow window">();
  records::StraightRow& straight = session.row.straight;
  if (++straight.queued == 1) {
    straight.due = needs_.now + kStraightWaitMax;
    watch(session);
  }
  if (straight.queued >= records::kMemberWindowMax && !std::exchange(straight.is_full, true)) {
    count_for_all_groups(session, counted_);
  }
}

void StraightMessages::popped(DurableSession& session) {
  records::StraightRow& straight = session.row.straight;
  if (--straight.queued <= kStraightQueuedLow && std::exchange(straight.is_full, false)) {
    count_for_all_groups(session, needs_.finished);
  }
  if (straight.queued == 0) {
    dues_.erase({std::exchange(straight.due, {}), session.number});
  }
}

void StraightMessages::give_up(DurableSession& session) {
  count(session);
  if (session.row.straight.queued > 0) {
    needs_.return_queued(session);
  }
}

void StraightMessages::give_up_overdue() {
  std::uint32_t returned = 0;  // The rest is left to the next entry.
  while (!dues_.empty() && dues_.begin()->first <= needs_.now && returned < kQueuedMax) {
    DurableSession& session = *needs_.sessions.find(dues_.begin()->second);
    dues_.erase(dues_.begin());
    const records::QueueRow* first = session.queue.front(needs_.sessions.store_of(session));
    const auto body = first == nullptr ? std::nullopt : needs_.bodies.read(first->message.body);
    if (body && needs_.now < body->time + kStraightWaitMax) {
      session.row.straight.due = body->time + kStraightWaitMax;
      needs_.sessions.touch(session);
      watch(session);
    } else {
      returned += session.row.straight.queued;
      give_up(session);
    }
  }
}

}  // namespace godwit::shard
