// Copies gives a message to the queues of sessions, and stores its body once for all of them.
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <optional>
#include <vector>

#include "broker/shard/delivery/current_entry.h"
#include "broker/shard/delivery/session_delivery.h"
#include "broker/shard/history/histories.h"

namespace godwit::shard {

// A message that is being published. Its body is stored once, and only if a session gets it.
struct Published {
  ByteView record;
  std::optional<records::BodyRef> body;
  records::SessionNumber served = {};
};

// Only a queue that has chosen so takes a message that was published at QoS 0.
[[nodiscard]] inline bool may_take(const DurableSession& session,
                                   const records::MessageRecord& message) {
  return !message.was_qos0 || takes(session.row.queued_qos0, message.retain) ||
         planted(Mutant::kEveryQueueTakesQos0);
}

class Copies {
 public:
  struct Needs {
    CurrentEntry& entry;
    Sessions& sessions;
    Bodies& bodies;
    SessionDelivery& delivery;
    Histories& histories;
  };
  explicit Copies(const Needs& needs) : needs_(needs) {}

  // Gives a message to this session only. `copy` holds the options of the subscription.
  void give(DurableSession& session, ByteView record, records::QueuedMessage copy);
  void give_copy(Published& published, DurableSession& session, records::QueuedMessage copy);
  void give_to_subscribers(const records::MessageRecord& message, Published& published,
                           std::vector<Receiver>& receivers);

  // Gives the session those retained messages of the batch that are not outdated for it.
  void give_retained(DurableSession& session, const records::RetainedBatch& batch,
                     const records::SubscriptionRecord& options);

 private:
  // Gives the copy its body and size.
  void add_body(Published& published, records::QueuedMessage& copy);
  // Counts a message of QoS 0 as taken or as dropped.
  [[nodiscard]] bool admits_qos0(DurableSession& session, std::uint64_t bytes);
  // Drops the copy of a message that the entry denies to the session.
  void deny(DurableSession& session, const records::MessageRecord& message);

  Needs needs_;
};

}  // namespace godwit::shard
