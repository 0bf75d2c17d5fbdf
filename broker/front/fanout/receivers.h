// The receivers of one publish on this front: the matches of the topic index, merged into one
// receiver for each session, with that receiver's Subscription Identifiers.
//
// The list is built at one moment and iterated once, possibly over several turns. So a receiver is
// named by its slot's number and generation, and the caller checks that the session still exists.
//
// Thread: the front's. Pure. The object is reused for each publish, so `find` allocates nothing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "broker/front/shards/shard_link.h"
#include "broker/front/state/session_table.h"
#include "broker/mqtt/text/topic.h"
#include "broker/routing/topic_index.h"

namespace godwit::front {

struct Receiver {
  routing::Subscriber subscriber;
  std::uint32_t generation = 0;
  routing::SubscriptionBits bits;
  std::span<const std::uint32_t> identifiers;  // Valid until `next` is called again.
};

// The publisher of a message, and the time of publication.
struct Publisher {
  const SessionSlot* here = nullptr;  // The publisher, or null if it is not on this front.
  std::uint32_t hash = 0;             // Lower half of client_hash if `here` is null; 0 means none.
  const FrontSettings& settings;
  Instant published = kNever;  // As in PublishSource.

  // Returns true if this session is the publisher, for No Local.
  [[nodiscard]] bool is(const SessionSlot& slot) const {
    return &slot == here || (hash != 0 && hash == static_cast<std::uint32_t>(
                                                      client_hash(slot.session.key, settings)));
  }
  // Returns true if the message was published before the session was opened here. The client was
  // elsewhere at that time, and got the message there if it was connected.
  [[nodiscard]] bool spoke_before(const SessionSlot& slot) const {
    return published != kNever && slot.in_shard != nullptr && slot.in_shard->opened > published;
  }
};

class Receivers {
 public:
  void find(const routing::TopicIndex& index, SessionTable& sessions, TenantId tenant,
            mqtt::TopicName topic, const Publisher& publisher);

  // Fills in the next receiver. Returns false after the last receiver.
  [[nodiscard]] bool next(Receiver& receiver) {
    if (position_ == matches_.size()) {
      return false;
    }
    if (!carried_.empty()) {
      collect_identifiers();
    }
    receiver = {.subscriber = matches_[position_].subscriber,
                .generation = generations_[position_],
                .bits = matches_[position_].bits,
                .identifiers = identifiers_};
    ++position_;
    return true;
  }
  // Returns the shared groups that match.
  [[nodiscard]] std::span<const routing::Subscriber> groups() const { return groups_; }

  // Returns the number of matching subscriptions. One session may have thousands of them.
  [[nodiscard]] std::size_t matched() const { return matched_; }
  // Returns the number of receiving sessions, including those that `next` has returned.
  [[nodiscard]] std::size_t size() const { return generations_.size(); }
  // Returns the memory that the list holds while its fan-out waits.
  [[nodiscard]] std::size_t bytes() const;

 private:
  void fold(SessionTable& sessions, const Publisher& publisher);
  // Collects the Subscription Identifiers of the receiver at position_.
  void collect_identifiers();
  void note_identifier(std::uint32_t position, const SessionSlot& slot,
                       routing::SubscriptionBits bits);

  std::vector<routing::Match> matches_;
  std::vector<std::uint32_t> generations_;  // Generations of the slots in matches_.
  std::vector<routing::Subscriber> groups_;
  struct Carried {
    std::uint32_t position;  // Index in matches_.
    std::uint32_t identifier;
  };
  std::vector<Carried> carried_;            // Sorted by position.
  std::vector<std::uint32_t> identifiers_;  // Identifiers of the receiver returned last.
  std::size_t matched_ = 0;
  std::size_t position_ = 0;
  std::size_t next_carried_ = 0;
};

}  // namespace godwit::front
