#include "broker/admin/api/connectors/letter_queue.h"

#include <algorithm>

#include "broker/admin/api/cluster/shard_reader.h"
#include "broker/admin/api/connectors/requeues.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::admin {
namespace {

std::unexpected<Problem> letters_are_at(std::string node) {
  return fail(Problem{kUnavailable,
                      "The shard of the dead letters is changing or has no leader. Try again.",
                      std::move(node)});
}

std::unexpected<Problem> unreadable_letter() {
  return problem(kUnavailable, "A dead letter has just gone, or cannot be read. Try again.");
}

}  // namespace

LetterQueue::LetterQueue(const Call& call)
    : call_(call), shard_(call.visits().shard_of(mqtt::kDeadLetterSession)) {}

Outcome<void> LetterQueue::require_replica() const {
  auto visited = call_.visits().shard(shard_, [](const ReplicaView& /*view*/) {});
  if (visited || !call_.host().is_spread()) {
    return visited;
  }
  std::vector<std::string> holders = call_.host().holders_of(shard_);
  std::erase(holders, call_.own_name());
  return letters_are_at(holders.empty() ? "" : holders.front());
}

Outcome<void> LetterQueue::require_leader() const {
  const auto table = ShardReader(call_).ask(shard_.value(), TableQuestion());
  if (!table) {
    return fail(table.error());
  }
  const auto its = std::ranges::find(*table, shard_.value(), &ShardFacts::shard);
  const std::string leader = its != table->end() ? its->leader.value_or("") : "";
  return leader == call_.own_name() ? Outcome<void>() : letters_are_at(leader);
}

Outcome<LetterQueue::Slice> LetterQueue::read(std::uint64_t from) const {
  Slice slice;
  bool is_read = true;
  const auto visited = call_.visits().shard(shard_, [&](const ReplicaView& view) {
    const auto* session = view.shard->sessions().find(TenantId(), mqtt::kDeadLetterSession);
    if (session != nullptr && session->is_connector()) {
      slice = {{session->number, session->row.epoch},
               session->queue.size(),
               session->row.next_sequence.value(),
               {}};
      is_read =
          shard::Directory(*view.shard, view.now)
              .copy_queued(*session, records::QueueSequence(from), kSliceLettersMax, slice.letters);
    }
  });
  return is_read ? after(visited, slice) : unreadable_letter();
}

Outcome<Bytes> LetterQueue::payload_of(const DeadLetter& letter, std::size_t bytes_wanted) const {
  const ByteView held = letter.whole.payload;
  if (!letter.whole.is_ref) {
    return Bytes(held.begin(), held.end());
  }
  const records::PayloadRef ref = records::read_ref(held).value();
  Bytes payload;
  // Each piece has a visit of its own, so that clients are served in between.
  for (std::uint32_t index = 0; index < ref.pieces() && payload.size() <= bytes_wanted; ++index) {
    Result<Bytes> piece;
    const auto visited = call_.visits().shard(shard_, [&](const ReplicaView& view) {
      piece = shard::Directory(*view.shard, view.now).piece_of(ref, index);
    });
    if (!visited || !piece) {
      return visited ? unreadable_letter() : fail(visited.error());
    }
    append(payload, *piece);
  }
  return payload;
}

Outcome<void> LetterQueue::remove(const Slice& slice, Instant until) const {
  const records::QueueSequence before = records::after(slice.letters.back().sequence);
  const MarkQuestion question{.client_id = std::string(mqtt::kDeadLetterSession),
                              .with_queue = true,
                              .next_sequence = before.value()};
  Instant again = call_.host().now();
  do {
    const auto mark = ShardAnswers(call_.host(), call_.visits(), shard_.value()).to(question);
    if (mark && !mark->first_queued) {
      return {};
    }
    if (call_.host().now() >= again) {
      call_.host().request(shard_, records::Purge{slice.by, false, before, kPurgedMessagesMax},
                           until);
      again = call_.host().now() + kLetterRepeatTime;
    }
  } while (call_.visits().pause(until));
  return letters_unconfirmed();
}

}  // namespace godwit::admin
