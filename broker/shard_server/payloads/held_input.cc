#include "broker/shard_server/payloads/held_input.h"

#include <algorithm>

#include "broker/records/commands/command_codec.h"
#include "broker/records/message_record.h"
#include "broker/shard_server/common/mutant.h"
#include "broker/shard_server/peers/batch_pieces.h"

namespace godwit::shard_server {
namespace {

PayloadRefs refs_in_batch(const records::PeerBatch& peer_batch) {
  PayloadRefs refs;
  for (const records::LaneBatch& batch : peer_batch.batches) {
    records::add_refs(batch.batch.messages, refs);
  }
  for (const records::Request& request : peer_batch.requests) {
    records::add_refs(request.command, refs);
  }
  for (const records::OutlinePiece& piece : peer_batch.outline_pieces) {
    records::add_refs_of_changes(piece.changes, refs);
  }
  for (const records::Answers::One& one : peer_batch.answers) {
    std::optional<PayloadRef> ref;
    if (const auto* delivered = std::get_if<records::Delivered>(&one.answer)) {
      ref = records::ref_in(as_bytes(delivered->record));
    } else if (const auto* message = std::get_if<records::ForNode>(&one.answer)) {
      ref = records::ref_in(as_bytes(message->record));
    } else if (const auto* found = std::get_if<records::RetainedFound>(&one.answer);
               found != nullptr && !found->record.empty()) {
      ref = records::ref_in(as_bytes(found->record));
    } else if (const auto* slice = std::get_if<records::HistorySlice>(&one.answer)) {
      ref = records::ref_in(as_bytes(slice->record));
    }
    if (ref && (refs.empty() || refs.back() != *ref)) {
      refs.push_back(*ref);
    }
  }
  return refs;
}

}  // namespace

PayloadRefs refs_of(const raft::Message& message) {
  PayloadRefs refs;
  const auto* request = std::get_if<raft::AppendRequest>(&message.body);
  if (request != nullptr && message.group != membership::kMetaGroup) {
    for (const raft::Entry& entry : request->entries) {
      std::ranges::copy(refs_of(entry), std::back_inserter(refs));
    }
  }
  return refs;
}

PayloadRefs refs_of(const raft::Entry& entry) {
  return entry.kind == raft::EntryKind::kCommand ? records::refs_of_entry(entry.bytes())
                                                 : PayloadRefs();
}

HeldInput::HeldInput(PayloadStore& store, Transfers& transfers, MetricSheet& metrics)
    : store_(store),
      transfers_(transfers),
      count_(metrics.add({MetricKind::kGauge, "godwit_large_payload_waits",
                          "Messages of other nodes that wait for a large payload."})) {}

template <class Kind>
bool HeldInput::hold(const Line& line, Kind& input, PayloadRefs refs, Instant now) {
  bool has_all = true;
  bool awaits_offer = true;
  if constexpr (std::is_same_v<Kind, records::PeerBatch>) {
    // Offers go to replicas, and have long arrived when a leader answers.
    awaits_offer = !input.batches.empty() || !input.requests.empty();
  }
  for (const PayloadRef& ref : refs) {
    store_.touch(ref);
    if (!store_.has(ref)) {
      transfers_.need(ref, line.from, line.kind, now, awaits_offer);
      has_all = false;
    }
  }
  if (has_all && !lines_.contains(line)) {
    return false;
  }
  std::deque<Held>& held = lines_[line];
  if (held.size() < (std::is_same_v<Kind, raft::Message> ? kAppendsMax : kPeerBatchesMax)) {
    std::ranges::for_each(refs, [&](const PayloadRef& ref) { store_.use(ref); });
    held.push_back({std::move(input), std::move(refs)});
    count_.increment();
  }
  return true;
}

bool HeldInput::holds(NodeId from, raft::Message& message, Instant now) {
  return std::holds_alternative<raft::AppendRequest>(message.body) &&
         !planted(Mutant::kAppendsWithoutPayload) &&
         hold({from, Transfers::Need::kAppend, message.group.value()}, message, refs_of(message),
              now);
}

bool HeldInput::holds(NodeId from, records::PeerBatch& peer_batch, Instant now) {
  return hold({from, Transfers::Need::kPeerBatch}, peer_batch, refs_in_batch(peer_batch), now);
}

bool HeldInput::holds(ChunkTaken taken, PayloadRefs refs, Instant now) {
  return !planted(Mutant::kSnapshotWithoutPayload) &&
         hold({taken.from, Transfers::Need::kSnapshot, taken.snapshot.value()}, taken,
              std::move(refs), now);
}

records::PeerBatch HeldInput::take_leases_of(NodeId from) {
  auto& last =
      std::get<records::PeerBatch>(lines_.at({from, Transfers::Need::kPeerBatch}).back().input);
  records::PeerBatch urgent = take_unordered(last);
  urgent.leases = last.leases;
  urgent.from = last.from;
  return urgent;
}

void HeldInput::forget(const Held& held) {
  std::ranges::for_each(held.refs, [&](const PayloadRef& ref) { store_.release(ref); });
  count_.decrement();
}

std::vector<HeldInput::Released> HeldInput::take_released() {
  const auto is_coming = [&](const PayloadRef& ref) { return transfers_.is_fetching(ref); };
  const auto is_here = [&](const PayloadRef& ref) { return store_.has(ref); };
  std::vector<Released> released;
  for (auto& [line, held] : lines_) {
    for (; !held.empty() && std::ranges::none_of(held.front().refs, is_coming); held.pop_front()) {
      released.push_back({line.from, std::move(held.front().input),
                          std::ranges::all_of(held.front().refs, is_here)});
      forget(held.front());
    }
  }
  std::erase_if(lines_, [](const auto& line) { return line.second.empty(); });
  return released;
}

void HeldInput::unreachable(NodeId node) {
  std::erase_if(lines_, [&](const auto& line) {
    // The sender of a snapshot waits for its word, and learns of the end with its next chunk.
    if (line.first.from != node || line.first.kind == Transfers::Need::kSnapshot) {
      return false;
    }
    std::ranges::for_each(line.second, [&](const Held& held) { forget(held); });
    return true;
  });
}

}  // namespace godwit::shard_server
