// The Ledger compares what was acknowledged with what has arrived. Each topic has one publisher, so
// MQTT promises its order. The ledger takes one bit for each delivery.
//
// The class is pure.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

namespace godwit::cli {

struct Tally {
  std::uint64_t published = 0;
  std::uint64_t acknowledged = 0;  // At QoS 0 every message counts.
  std::uint64_t refused = 0;
  std::uint64_t expected = 0;  // The acknowledged messages are owed to so many subscribers.
  std::uint64_t received = 0;  // Repeats do not count here.
  std::uint64_t repeated = 0;
  std::uint64_t out_of_order = 0;
  std::uint64_t foreign = 0;  // These are damaged, or were published for somebody else.
};

class Ledger {
 public:
  explicit Ledger(std::uint32_t topics) : topics_(topics) {}

  // Call it for each subscriber of a topic, before the first message.
  void expect(std::uint32_t topic, std::uint32_t subscriber) {
    topics_.at(topic).subscribers[subscriber];
  }
  // Returns the place of the topic's next message.
  [[nodiscard]] std::uint32_t next(std::uint32_t topic) const {
    return static_cast<std::uint32_t>(topics_[topic].is_owed.size());
  }
  void published(std::uint32_t topic);
  void answered(std::uint32_t topic, std::uint32_t place, bool is_accepted);
  // Returns true for the first copy of a message that this subscriber should get.
  bool received(std::uint32_t subscriber, std::uint32_t topic, std::uint32_t place);

  [[nodiscard]] const Tally& tally() const { return tally_; }
  // Counts the deliveries of acknowledged messages that have not happened. It reads every bit.
  [[nodiscard]] std::uint64_t lost() const;

 private:
  struct Topic {
    std::vector<bool> is_owed;
    std::map<std::uint32_t, std::vector<bool>>
        subscribers;  // Each has a bit up to its newest place.
  };

  std::vector<Topic> topics_;
  Tally tally_;
};

}  // namespace godwit::cli
