// Judges the deliveries to persistent sessions, over any number of crashes. Every accepted message
// must reach every subscriber, first copies in order, and twice only for a reason that the clients
// know of. A publisher has one topic, whose subscribers never change.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "tests/bench/load/sequence_check.h"

namespace godwit::bench {

enum class Judgement : std::uint8_t {
  kFirst,
  kReordered,  // For the first time, but after a newer one.
  kRepeat,     // Once more, as the standard allows after a broken connection.
  kDuplicate,  // Once more without a cause, or at QoS 2.
  kMisrouted,  // Not asked for, or never published.
};

class Account {
 public:
  struct Delivery {
    std::uint32_t subscriber = 0;
    std::uint32_t publisher = 0;
    std::uint32_t sequence = 0;
    bool exactly_once = false;  // QoS 2.
    bool flagged = false;       // DUP.
  };

  // With `pairs`, subscriber i gets publisher i; otherwise every subscriber gets every publisher.
  Account(std::uint32_t publishers, std::uint32_t subscribers, bool pairs);

  // Records the publisher's next message before it is sent; published() gives its number before.
  void publish(std::uint32_t publisher);
  // Records that a message is resent, so that subscribers may get it again.
  void repeat(std::uint32_t publisher, std::uint32_t sequence);
  // Records a PUBACK or PUBREC, once per message: from here on the broker owes the message.
  void accept(std::uint32_t publisher, std::uint32_t sequence);

  // Records a new connection of the subscriber: earlier messages may come again, with DUP.
  void connect(std::uint32_t subscriber);
  // Records an orderly disconnect with nothing open: earlier messages must not come again.
  void settle(std::uint32_t subscriber);
  Judgement deliver(const Delivery& delivery);

  [[nodiscard]] std::uint32_t published(std::uint32_t publisher) const {
    return static_cast<std::uint32_t>(streams_[publisher].accepted.size());
  }
  // Returns the number of accepted messages that have not reached this subscriber.
  [[nodiscard]] std::uint64_t owed(std::uint32_t subscriber) const { return owed_[subscriber]; }

 private:
  // A stream's vectors are indexed by sequence number.
  struct Stream {
    std::vector<bool> accepted;
    std::vector<bool> repeated;
  };
  // One publisher's messages at one subscriber, and how far they had come at two moments.
  struct Track {
    SequenceCheck check;
    std::uint32_t at_connect = 0;
    std::uint32_t at_settle = 0;
  };

  [[nodiscard]] bool receives(std::uint32_t subscriber, std::uint32_t publisher) const {
    return !pairs_ || subscriber == publisher;
  }
  [[nodiscard]] std::size_t tracks_each() const { return pairs_ ? 1 : streams_.size(); }
  Track& track(std::uint32_t subscriber, std::uint32_t publisher) {
    return tracks_[subscriber * tracks_each() + (pairs_ ? 0 : publisher)];
  }
  [[nodiscard]] bool has_cause(const Track& track, const Delivery& delivery) const;

  bool pairs_;
  std::vector<Stream> streams_;
  std::vector<std::uint64_t> owed_;
  std::vector<Track> tracks_;  // By subscriber, then by publisher.
};

}  // namespace godwit::bench
