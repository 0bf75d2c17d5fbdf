// A RETAIN message may be long on its way to the shard of its topic. So the leader of that shard
// matches it again when it makes the entry, and adds whoever has subscribed meanwhile (P-10).
// Shared groups read no retained messages, so the publisher's choice stands for them.
//
// Owned by the shard server, used on its thread. Pure.
#pragma once

#include <vector>

#include "broker/records/message_record.h"
#include "broker/records/shard_mail.h"
#include "broker/routing/process_routes.h"

namespace godwit::shard_server {

class LateReceivers {
 public:
  explicit LateReceivers(std::uint16_t shard_count) : leases_(shard_count) {}

  // The first front runs on this thread, so its reader is used. The table outlives the last turn.
  void use(const routing::ProcessRoutes& table) { table_ = &table; }
  // Takes a lease when the table has the routes that it covers.
  void hear(const records::LeaseState& lease) { leases_.at(lease.shard.value()) = lease; }

  void add_to(records::PublishBatch& batch, NodeId self, Instant now) const;

 private:
  // Returns the new itinerary, or nothing if the message has all its receivers.
  [[nodiscard]] Bytes extend(const records::MessageRecord& message, NodeId self, Instant now) const;

  const routing::ProcessRoutes* table_ = nullptr;
  std::vector<records::LeaseState> leases_;  // By shard.
};

}  // namespace godwit::shard_server
