#pragma once

// The PayloadIntake takes the large payloads out of what the fronts send. It stores each, offers it
// to the nodes of its shards, and leaves a reference in its place.
//
// A front sends a payload of several pieces ahead, and holds its PUBLISH back meanwhile. The
// reference then finds the payload on those nodes, and delays no lane and no log.
//
// Owned by Payloads, used on the shard server's thread. Pure.

#include <deque>
#include <functional>
#include <list>
#include <set>
#include <string>

#include "broker/shard_server/common/settings.h"
#include "broker/shard_server/payloads/transfers.h"

namespace godwit::shard_server {

class PayloadIntake {
 public:
  // The arguments outlive this object.
  PayloadIntake(const ServerIdentity& identity, const ServerLimits& limits, PayloadStore& store,
                Transfers& transfers)
      : identity_(identity), limits_(limits), store_(store), transfers_(transfers) {}

  // These leave the messages as they are below the feature level. They also do while too much waits
  // for the disk, so that the bounds of lanes and requests apply.
  void shorten(SharedText& record, ShardId to) {
    if (takes(record.size()) || (record.size() > 0 && record.shares_with(last_whole_))) {
      shorten_large(record, to);
    }
  }
  void shorten(records::Command& command, ShardId to);

  // The function says whether a node may have a replica of a shard. Without it, all may.
  void use(std::function<bool(NodeId, ShardId)> may_hold) { may_hold_ = std::move(may_hold); }

  void send_ahead(records::PayloadAhead ahead);
  void hear(NodeId from, const records::PayloadNote& note, Instant now);
  // Stores further pieces of the payloads that go ahead, and answers those that have arrived.
  void advance(Instant now, records::Answers& answers);
  [[nodiscard]] Instant next_deadline() const;

 private:
  // A publish waits no longer for nodes that ask for no piece of a payload that goes ahead.
  static constexpr Duration kSilenceMax = std::chrono::milliseconds(500);

  struct Ahead {
    records::PayloadAhead asked;
    PayloadRef ref;
    std::set<NodeId> awaited = {};
    Instant deadline = kNever;  // It is set when the payload is offered.
  };

  [[nodiscard]] bool takes(std::size_t bytes) const {
    return bytes >= limits_.large_payload_bytes &&
           identity_.has(membership::Feature::kLargePayloads) &&
           store_.unwritten_bytes() < limits_.waiting_bytes_max;
  }
  void shorten_large(SharedText& record, ShardId to);
  // These offer a payload to those nodes of the destinations that have had no offer of it.
  void offer_all(std::string_view messages, const records::Destinations& to);
  std::set<NodeId> offer(const PayloadRef& ref, const records::Destinations& to,
                         bool is_for_all = false);
  void note_new(const PayloadRef& ref);
  [[nodiscard]] std::string shortened(std::string_view messages);
  // Returns the name of an equal payload, or a new name.
  [[nodiscard]] PayloadRef name(ByteView payload);
  void store(const PayloadRef& ref, ByteView payload, std::size_t unwritten_bytes_max);

  const ServerIdentity& identity_;
  const ServerLimits& limits_;
  PayloadStore& store_;
  Transfers& transfers_;
  std::uint64_t last_number_ = 0;
  std::uint64_t writes_seen_ = 0;
  // The publishes of a broadcast share one record, which is shortened once in a turn.
  SharedText last_whole_;
  SharedText last_short_;
  std::list<Ahead> ahead_;  // Each holds back one connection.
  std::function<bool(NodeId, ShardId)> may_hold_ = [](NodeId, ShardId) { return true; };
  std::deque<std::pair<PayloadRef, std::set<NodeId>>> offered_;  // The newest payloads come first.
};

}  // namespace godwit::shard_server
