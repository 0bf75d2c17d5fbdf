// The exact index of topic filters finds the subscribers that match a topic name (section 4.7).
//
// The class is pure and single-threaded: each I/O thread has its own index, with the subscriptions
// of its sessions. Matching allocates nothing beyond the vector that the caller reuses. Its cost
// depends on the number of matching filters, not on the total. Levels are interned with a keyed
// hash, because clients choose them.
//
// The index uses only the pattern of a filter; the caller handles share names.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/encoding/siphash.h"
#include "base/ids.h"
#include "broker/mqtt/text/topic.h"
#include "broker/routing/subscription_bits.h"

namespace godwit::routing {

// A subscriber is a number that the owner of the index assigns: a session slot of an I/O thread.
struct SubscriberTag;
using Subscriber = StrongId<SubscriberTag, std::uint32_t>;

struct Match {
  Subscriber subscriber;
  SubscriptionBits bits;
};

// Returns the number of each subscriber in a range once, in ascending order.
[[nodiscard]] std::vector<std::uint32_t> subscribers_in(const std::vector<Match>& matches,
                                                        std::uint32_t from, std::uint32_t end);

class TopicIndex {
 public:
  explicit TopicIndex(HashKey key);
  TopicIndex(TopicIndex&&) noexcept;
  TopicIndex& operator=(TopicIndex&&) noexcept;
  ~TopicIndex();

  struct Insertion {
    FilterId filter;                           // The filter's id, valid while it has a subscriber.
    std::optional<SubscriptionBits> replaced;  // None if the subscription is new.
  };
  // Adds the subscription, or replaces its bits (MQTT-3.8.4-3).
  Insertion insert(TenantId tenant, mqtt::TopicFilter filter, Subscriber subscriber,
                   SubscriptionBits bits);
  // Returns none if the filter has no subscriber.
  [[nodiscard]] FilterId find(TenantId tenant, mqtt::TopicFilter filter) const;

  // Returns the bits of a subscription; none if it does not exist or if `filter` is none.
  [[nodiscard]] std::optional<SubscriptionBits> bits(FilterId filter, Subscriber subscriber) const;
  // The subscription must exist.
  void set_bits(FilterId filter, Subscriber subscriber, SubscriptionBits bits);
  // Returns true if the subscription existed. Frees the nodes and levels that become unused.
  bool erase(FilterId filter, Subscriber subscriber);
  // Writes the text of a filter, without a share name, to `out`. The filter must have a subscriber.
  void pattern(FilterId filter, std::string& out) const;

  // Appends one Match per matching subscription, so a subscriber with several matching filters
  // appears several times. The order follows the tree, not the time of subscribing.
  void match(TenantId tenant, mqtt::TopicName topic, std::vector<Match>& out) const;

  // Returns the number of subscriptions.
  [[nodiscard]] std::size_t size() const;
  // Returns the approximate memory use.
  [[nodiscard]] std::size_t bytes() const;

 private:
  struct Tree;
  std::unique_ptr<Tree> tree_;
};

}  // namespace godwit::routing
