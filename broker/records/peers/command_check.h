// CommandCheck makes sure that every replica can apply a command that another node has sent: its
// messages are readable and its shards exist. Pure.
#pragma once

#include <algorithm>

#include "base/encoding/big_endian.h"
#include "broker/records/commands/command.h"
#include "broker/records/commands/itinerary.h"
#include "broker/records/member_report.h"
#include "broker/records/payload_ref.h"

namespace godwit::records {

class CommandCheck {
 public:
  explicit CommandCheck(std::uint16_t shard_count) : shard_count_(shard_count) {}

  bool operator()(const PublishBatch& batch) const { return are_messages(batch.messages, true); }
  bool operator()(const RetainedBatch& batch) const { return are_messages(batch.messages); }
  bool operator()(const Qos2Receive& receive) const {
    return (receive.message.empty() || is_message(receive.message)) &&
           are_there(receive.destinations);
  }
  bool operator()(const PublishSlice& /*slice*/) const { return false; }  // Only leaders make it.
  bool operator()(const Enrolment& /*enrolment*/) const { return false; }
  bool operator()(const WillFire& fire) const { return are_there(fire.destinations); }
  bool operator()(const Subscribe& subscribe) const {
    return std::ranges::all_of(subscribe.subscriptions, [&](const Subscribe::One& one) {
      return !one.options.group || is_there(one.options.group->shard);
    });
  }
  bool operator()(const GroupAssign& assign) const { return is_there(assign.member_shard); }
  bool operator()(const AwaitArrival& await) const { return are_there(await.outboxes); }
  bool operator()(const Requeue& requeue) const { return is_message(requeue.message); }
  bool operator()(const Open& open) const { return is_will(open.will); }
  bool operator()(const WillSet& set) const { return is_will(set.will); }
  template <class Other>
  bool operator()(const Other& /*without*/) const {
    return true;
  }

  [[nodiscard]] bool is_there(ShardId shard) const { return shard.value() < shard_count_; }
  [[nodiscard]] bool is_message(const std::string& bytes) const {
    BigEndianReader reader(as_bytes(bytes));
    return take_message(reader) && reader.left() == 0;
  }
  // Returns true if `bytes` holds nothing but concatenated, valid message records.
  [[nodiscard]] bool are_messages(const std::string& bytes, bool is_lane = false) const {
    BigEndianReader reader(as_bytes(bytes));
    while (reader.left() > 0) {
      if (!take_message(reader, is_lane)) {
        return false;
      }
    }
    return true;
  }

 private:
  [[nodiscard]] bool is_will(const std::optional<Will>& will) const {
    return !will || (is_message(will->message) && !ref_in(as_bytes(will->message)));
  }

  [[nodiscard]] bool take_message(BigEndianReader& reader, bool is_lane = false) const {
    const auto message = take_record(reader);
    if (!message || (message->target && !is_there(message->target->group_shard))) {
      return false;
    }
    if (!message->itinerary.empty() && !(is_lane && itinerary_of(*message, shard_count_))) {
      return false;
    }
    const auto news = message->is_news ? decode_member_report(message->payload) : std::nullopt;
    return !news || is_there(news->shard);
  }
  [[nodiscard]] bool are_there(const Destinations& destinations) const {
    return std::ranges::all_of(destinations.shards, [&](ShardId one) { return is_there(one); }) &&
           (!destinations.retained || is_there(*destinations.retained));
  }

  const std::uint16_t shard_count_;
};

}  // namespace godwit::records
