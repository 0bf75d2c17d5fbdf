// This file handles a further part of a group that has lost its last member
// (docs/internals/parts.md). Only the first part knows whether the group goes on without it:
//
//   bare part ── kBare ────────────────────────────► first part
//             ◄─ kEnded, or kGoesOn and its room ───
//             ── so many messages, and kBare again ►
//
// The part's `asked_before` is set while it waits for an answer, which concerns the messages before
// that sequence. A timer repeats the question.
#include "base/telemetry/rare_branch.h"
#include "broker/shard/delivery/groups.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {
namespace {

using records::MemberReport;

constexpr auto kAskAgainAfter = std::chrono::minutes(1);
constexpr auto kAskForRoomAfter = std::chrono::seconds(2);
// One answer moves or drops at most so much.
constexpr std::uint64_t kRoundMessages = 256;
constexpr std::uint64_t kRoundBytes = std::uint64_t{1} << 20U;

records::GroupId first_part_of(const DurableSession& part) {
  return records::GroupId(records::group_of(part.row.client_id)->value() - part.row.part.index);
}

// An answer repeats this number, so that a late one is known.
std::uint32_t question_of(const DurableSession& part) {
  constexpr unsigned kSequenceBits = 20;
  return static_cast<std::uint32_t>(part.row.asked_before.value() ^
                                    (part.number.value() << kSequenceBits));
}

// All parts may ask at once, and together they must not push messages out of the first.
std::uint64_t room_for_one(std::uint64_t used, std::uint64_t limit) {
  return std::max<std::uint64_t>((limit - std::min(used, limit)) / mqtt::kPartsMax,
                                 used == 0 ? 1 : 0);
}

}  // namespace

void Groups::tell_part(TenantId tenant, records::GroupId to, const MemberReport& news) {
  const ShardId shard = records::shard_of(to, needs_.setup.shard_count);
  send(tenant, {.client_id = {}, .filter = {}, .group = to, .group_shard = shard}, news, true);
}

void Groups::ask_first_part(DurableSession& part) {
  if (!part.awaits_first_part()) {
    part.row.asked_before = part.row.next_sequence = records::after(part.row.next_sequence);
  }
  ask_again_after(part, kAskAgainAfter);
  tell_part(
      part.row.tenant, first_part_of(part),
      {.kind = MemberReport::Kind::kBare, .finished = question_of(part), .part = part.row.part});
}

void Groups::ask_again_after(DurableSession& part, std::chrono::seconds pause) {
  needs_.expiries.stop(part);
  needs_.expiries.start(part, needs_.counters.time + pause);
  needs_.sessions.touch(part);
}

void Groups::answer_part(TenantId tenant, records::GroupId first, MemberReport news) {
  const DurableSession* group = needs_.sessions.find(tenant, records::client_id_of(first));
  const std::uint8_t least = group == nullptr ? 0 : group->row.least_parts;
  const bool goes_on = least != 0 && least <= news.part.index && !planted(Mutant::kBarePartEnds);
  news.kind = goes_on ? MemberReport::Kind::kGoesOn : MemberReport::Kind::kEnded;
  const std::uint64_t messages =
      goes_on ? room_for_one(group->queue.size(), group->row.queue_messages_max) : kRoundMessages;
  const std::uint64_t bytes =
      goes_on ? room_for_one(group->row.queued_bytes, group->row.queue_bytes_max) : kRoundBytes;
  news.queue_bytes_max = messages == 0 ? 0 : std::min(bytes, kRoundBytes);
  news.queue_messages_max = static_cast<std::uint32_t>(std::min(messages, kRoundMessages));
  tell_part(tenant, records::part_of(first, news.part.index), news);
}

void Groups::hear_first_part(TenantId tenant, records::GroupId id, const MemberReport& news) {
  DurableSession* part = needs_.sessions.find(tenant, records::client_id_of(id));
  if (part == nullptr || !part->awaits_first_part() || news.finished != question_of(*part)) {
    return;
  }
  const bool goes_on = news.kind == MemberReport::Kind::kGoesOn;
  if (!goes_on && part->is_bare_part() && part->row.next_sequence == part->row.asked_before) {
    needs_.end_session(*part);  // E-032: the queued messages are dropped with the group.
    return;
  }
  // A member may have come since. It gets nothing of a group that has ended.
  if ((goes_on && !part->is_bare_part()) || part->queue.empty() || give_up_some(*part, news)) {
    stop_asking(*part);
    serve(*part);
  } else if (news.queue_bytes_max == 0) {
    ask_again_after(*part, kAskForRoomAfter);
  } else {
    ask_first_part(*part);
  }
}

// A bare part keeps its timer, because late messages may come as long as the group lives.
void Groups::stop_asking(DurableSession& part) {
  part.row.asked_before = {};
  needs_.sessions.touch(part);
  if (!part.is_bare_part()) {
    needs_.expiries.stop(part);
  }
}

bool Groups::give_up_some(DurableSession& part, const MemberReport& answer) {
  const records::GroupId first = first_part_of(part);
  std::size_t bytes = 0;
  for (std::size_t count = 0; count < answer.queue_messages_max && bytes < answer.queue_bytes_max;
       ++count) {
    const records::QueueRow* front =
        part.queue.empty() ? nullptr : part.queue.front(needs_.sessions.store_of(part));
    if (front == nullptr || front->sequence >= part.row.asked_before) {
      return true;
    }
    const records::QueuedMessage oldest = needs_.delivery.take_oldest(part)->message;
    bytes += oldest.size_bytes;
    if (answer.kind == MemberReport::Kind::kEnded) {
      ++needs_.entry.effects->dropped.session_ended;
    } else if (const auto body = needs_.bodies.read(oldest.body)) {
      rare_branch<"a part hands a message to the first">();
      if (const auto message = take_waited(*body)) {
        pass_to_group(*message, first, records::shard_of(first, needs_.setup.shard_count), true);
      }
    }
    needs_.bodies.release(oldest.body);
  }
  return false;
}

}  // namespace godwit::shard
