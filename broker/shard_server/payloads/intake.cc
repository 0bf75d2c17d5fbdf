#include "broker/shard_server/payloads/intake.h"

#include <algorithm>

#include "base/check.h"
#include "base/encoding/crc32c.h"
#include "broker/records/commands/itinerary.h"
#include "broker/records/message_record.h"

namespace godwit::shard_server {

PayloadRef PayloadIntake::name(ByteView payload) {
  const std::uint32_t checksum = crc32c(payload);
  if (const auto equal = store_.find_equal(payload, checksum)) {
    store_.touch(*equal);
    return *equal;
  }
  return {static_cast<std::uint32_t>(payload.size()), checksum, identity_.process, ++last_number_,
          limits_.piece_bytes};
}

void PayloadIntake::store(const PayloadRef& ref, ByteView payload,
                          std::size_t unwritten_bytes_max) {
  for (std::uint32_t piece = store_.pieces_of(ref);
       piece < ref.pieces() && store_.unwritten_bytes() < unwritten_bytes_max; ++piece) {
    const bool fits =
        store_.add_piece(ref, payload.subspan(ref.offset_of(piece), ref.size_of(piece)));
    CHECK(fits);
  }
}

// --- offers --------------------------------------------------------------------------------------

// An older payload gets no further offers. Who needs it fetches it.
void PayloadIntake::note_new(const PayloadRef& ref) {
  constexpr std::size_t kOfferedMax = 256;
  offered_.push_front({ref, {}});
  offered_.resize(std::min(offered_.size(), kOfferedMax));
}

std::set<NodeId> PayloadIntake::offer(const PayloadRef& ref, const records::Destinations& to,
                                      bool is_for_all) {
  const auto its =
      std::ranges::find_if(offered_, [&](const auto& one) { return one.first == ref; });
  if (its == offered_.end()) {
    return {};
  }
  return transfers_.offer(ref, [&](NodeId node) {
    const auto is_there = [&](ShardId shard) { return may_hold_(node, shard); };
    return (is_for_all || std::ranges::count(to.nodes, node) > 0 ||
            std::ranges::any_of(to.shards, is_there) || (to.retained && is_there(*to.retained))) &&
           its->second.insert(node).second;
  });
}

void PayloadIntake::offer_all(std::string_view messages, const records::Destinations& to) {
  for (BigEndianReader reader(as_bytes(messages)); reader.left() > 0;) {
    const ByteView record = as_bytes(messages).subspan(reader.offset());
    const records::MessageRecord message = records::take_record(reader).value();
    if (const auto ref = records::ref_in(record.first(record.size() - reader.left()))) {
      offer(*ref, to);
      if (const auto next = message.itinerary.empty()
                                ? std::nullopt
                                : records::itinerary_of(message, identity_.shard_count)) {
        offer(*ref, next->destinations);
      }
    }
  }
}

// --- messages ------------------------------------------------------------------------------------

std::string PayloadIntake::shortened(std::string_view messages) {
  Bytes all;
  BigEndianReader reader(as_bytes(messages));
  while (reader.left() > 0) {
    records::MessageRecord message = records::take_record(reader).value();
    Bytes ref_bytes;
    if (!message.is_ref && message.payload.size() >= limits_.large_payload_bytes &&
        message.payload.size() <= records::kRecordBytesMax) {
      const PayloadRef ref = name(message.payload);
      if (!store_.has(ref)) {
        store(ref, message.payload, SIZE_MAX);
        note_new(ref);
      }
      records::append_ref(ref_bytes, ref);
      message.payload = ref_bytes;
      message.is_ref = true;
    }
    records::append_record(all, message);
  }
  return std::string(as_text(all));
}

void PayloadIntake::shorten_large(SharedText& record, ShardId to) {
  if (!record.shares_with(last_whole_)) {
    last_short_ = shortened(record);
    last_whole_ = record;
  }
  record = last_short_;
  offer_all(record, {.shards = {to}});
}

void PayloadIntake::shorten(records::Command& command, ShardId to) {
  if (std::string* messages = records::messages_of(command);
      messages != nullptr && takes(messages->size())) {
    std::string shorter = shortened(*messages);
    messages->swap(shorter);
    offer_all(*messages, {.shards = {to}});
    if (const auto* receive = std::get_if<records::Qos2Receive>(&command)) {
      offer_all(*messages, receive->destinations);
    }
  }
}

// --- payloads that go ahead ----------------------------------------------------------------------

void PayloadIntake::send_ahead(records::PayloadAhead ahead) {
  const PayloadRef ref = name(as_bytes(ahead.payload));
  store_.use(ref);
  ahead_.push_back({std::move(ahead), ref});
}

void PayloadIntake::hear(NodeId from, const records::PayloadNote& note, Instant now) {
  if (std::ranges::count(ahead_, note.ref, &Ahead::ref) == 0) {
    return;
  }
  for (Ahead& ahead : ahead_) {
    if (note.kind == records::PayloadNote::Kind::kDone && note.ref == ahead.ref) {
      ahead.awaited.erase(from);
    } else if (ahead.awaited.contains(from)) {
      ahead.deadline = now + kSilenceMax;  // The node takes one payload after the other.
    }
  }
}

void PayloadIntake::advance(Instant now, records::Answers& answers) {
  last_whole_ = {};
  // One piece follows each write, however much else waits for the disk.
  const bool has_written = std::exchange(writes_seen_, store_.writes()) != store_.writes();
  const std::size_t bytes_max =
      std::max(Transfers::kUnwrittenBytesMax, has_written ? store_.unwritten_bytes() + 1 : 0);
  for (auto ahead = ahead_.begin(); ahead != ahead_.end();) {
    store(ahead->ref, as_bytes(ahead->asked.payload), bytes_max);
    if (ahead->deadline == kNever && store_.has(ahead->ref)) {
      ahead->asked.payload = {};
      note_new(ahead->ref);
      ahead->awaited = offer(ahead->ref, ahead->asked.to, !ahead->asked.to.groups.empty());
      ahead->deadline = now + kSilenceMax;
    }
    if (ahead->deadline == kNever || (now < ahead->deadline && !ahead->awaited.empty())) {
      ++ahead;
      continue;
    }
    answers.tell(ahead->asked.from, records::Done{ahead->asked.token});
    store_.release(ahead->ref);
    ahead = ahead_.erase(ahead);
  }
}

Instant PayloadIntake::next_deadline() const {
  Instant soonest = kNever;
  for (const Ahead& ahead : ahead_) {
    soonest = std::min(soonest, ahead.deadline);
  }
  return soonest;
}

}  // namespace godwit::shard_server
