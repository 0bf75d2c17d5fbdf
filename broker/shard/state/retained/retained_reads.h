// RetainedReads tracks the subscriptions of a session that still wait for retained messages. A
// retained message is outdated if it or a newer one of its topic was queued meanwhile (P-10).
//
//   SUBSCRIBE t/#      t/1 "new" comes live        retained t/1 "old" is read for it
//   begin("t/#", 7)    saw(hash of t/1, 7)         is_outdated("t/#", hash of t/1)
//
// This object is part of a session's state, and is stored with the session while a read lasts. The
// class is pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/records/commands/command.h"
#include "broker/records/rows/row.h"

namespace godwit::shard {

class RetainedReads {
 public:
  // At most this many topics are remembered. For further topics, a subscriber may get an older
  // message after a newer one.
  static constexpr std::size_t kLiveTopicsMax = 10'000;

  using Positions = std::vector<records::RetainedPosition>;

  // Notes that a subscription waits for retained messages from position `since` in the session's
  // queue. If it waits already, the earlier position stays, because messages of the earlier read
  // may still come. `read` says how far the read has progressed.
  void begin(std::string_view filter, records::QueueSequence since, Positions read);
  void end(std::string_view filter);
  // Returns 0 if the subscription does not wait for retained messages.
  [[nodiscard]] records::QueueSequence since(std::string_view filter) const;
  [[nodiscard]] Positions read(std::string_view filter) const;
  [[nodiscard]] bool empty() const { return reads_.empty(); }

  // Notes that a message with RETAIN was queued.
  void saw(const records::LiveTopic& live);
  [[nodiscard]] bool is_outdated(std::string_view filter, std::uint64_t topic_hash,
                                 std::uint64_t version) const;

  using LiveTopics = std::map<std::uint64_t, records::LiveTopic>;  // By hash.
  [[nodiscard]] const LiveTopics& live_topics() const { return live_topics_; }

 private:
  struct Read {
    records::QueueSequence since;
    Positions read;
  };
  std::map<std::string, Read, std::less<>> reads_;  // By filter.
  LiveTopics live_topics_;
};

}  // namespace godwit::shard
