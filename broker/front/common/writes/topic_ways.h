// On a single node, the RETAIN messages of a topic take one way at a time (P-29). A way begins at
// one front, and may pass the shard of a session. Each way keeps its order by itself, so the next
// one only has to wait for a drain. Topics are given by a hash, and are forgotten once they are
// drained.
//
// All fronts of the node share this table. Thread: any.
#pragma once

#include <cstdint>
#include <mutex>
#include <optional>
#include <unordered_map>
#include <vector>

#include "base/ids.h"
#include "broker/routing/process_routes.h"

namespace godwit::front {

struct Way {
  ThreadIndex front;
  std::optional<ShardId> through = {};
  friend bool operator==(const Way&, const Way&) = default;
};

class TopicWays {
 public:
  enum class Entry : std::uint8_t { kFirst, kFollows, kWaits };
  // Notes a message that is routed in this turn of its front. With kWaits it must not be: the way
  // is in line then, and its front has to call again after each drain until it has entered.
  [[nodiscard]] Entry enter(std::uint64_t topic, Way way);
  // Adds the fronts and shards to which earlier messages of the topic may still be on their way.
  // Returns whether it has added one. Their route has ended, but a new subscriber there could get
  // an earlier message, and would then read no retained one.
  bool widen(std::uint64_t topic, ThreadIndex self,
             std::vector<routing::Destination>& destinations);

  // Call `drained` with the result of `mark` when a drain has ended that was begun after that.
  [[nodiscard]] std::uint64_t mark();
  void drained(std::uint64_t mark);

  // A message that passes a shard is retained only afterwards, so a read has to wait for a drain.
  // Returns a number for `detours_ended` if one may be on its way.
  [[nodiscard]] std::optional<std::uint64_t> detours();
  void detours_ended(std::uint64_t last);

 private:
  struct Receiver {
    routing::Destination destination;
    std::uint64_t routed = 0;
  };
  // The numbers are values of `mark_`.
  struct Topic {
    Way way;
    std::uint64_t taken = 0;
    std::uint64_t written = 0;
    std::vector<Way> line = {};
    std::vector<Receiver> receivers = {};
  };

  std::mutex mutex_;  // Guards the following fields.
  std::unordered_map<std::uint64_t, Topic> topics_;
  std::uint64_t mark_ = 1;
  std::uint64_t drained_ = 0;
  std::uint64_t detours_ = 0;
  std::uint64_t detours_ended_ = 0;
};

}  // namespace godwit::front
