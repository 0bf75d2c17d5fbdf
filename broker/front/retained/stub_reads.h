// StubReads gets the payloads for slices of retained messages that have stubs
// (docs/internals/retained-on-disk.md). A slice whose payloads do not all come in time ends before
// the first that is missing, and its reader asks again.
//
// RetainedHome owns it. Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/front/delivery/mail.h"
#include "broker/front/shards/shard_link.h"
#include "broker/routing/retained/retained_store.h"

namespace godwit::front {

class StubReads {
 public:
  struct Slice {
    RetainedQuery query;  // Its number is 0 for an operator's read.
    std::vector<mqtt::MessageRef> messages = {};
    std::string after = {};  // The next slice begins behind this topic.
    bool more = true;
  };

  StubReads(ThreadIndex self, ShardLink& link, routing::RetainedStore& store)
      : self_(self), link_(link), store_(store) {}

  // Asks for the payloads of a slice of at most 1,024 messages, and returns the slice's number. If
  // much is on its way, the slice waits for its turn.
  std::uint64_t begin(Slice slice, Instant now);
  void take(const records::RetainedFound& found, Instant now);
  // Returns the slices that have ended, by their numbers.
  [[nodiscard]] std::map<std::uint64_t, Slice> take_ended(Instant now);
  [[nodiscard]] Instant next_deadline() const {
    return deadlines_.empty() ? kNever : deadlines_.begin()->first;
  }

 private:
  struct Stub {
    routing::PayloadPrint print;
    std::optional<records::RetainedFound> found = {};
  };
  struct Read {
    Slice slice;
    std::map<std::size_t, Stub> stubs = {};  // The key is the place in the slice.
    std::size_t bytes = 0;
    std::size_t unanswered = 0;
    Instant asked = kNever;
    Instant deadline = kNever;
  };
  struct Failures {
    std::uint32_t count = 0;
    Instant last;
  };

  void ask_for_waiting(Instant now);
  void set_deadline(std::uint64_t number, Read& read, Instant deadline);
  // Puts the whole message in the place of a stub, or null if its topic has none any more. Returns
  // false if neither is known.
  bool resolve(TenantId tenant, mqtt::MessageRef& message, const Stub& stub, Instant now);
  [[nodiscard]] bool is_stuck(const mqtt::MessageRef& stub, Instant now);
  // Cuts a slice before its first stub.
  void cut(Read& read, Instant now);

  const ThreadIndex self_;
  ShardLink& link_;
  routing::RetainedStore& store_;
  std::map<std::uint64_t, Read> reads_;
  std::set<std::pair<Instant, std::uint64_t>> deadlines_;
  std::uint64_t last_ = 0;
  std::uint64_t last_asked_ = 0;
  std::size_t asked_bytes_ = 0;
  std::map<ShardId, Failures> failures_;
  // On a single node, the shard has had another payload than these stubs since then.
  std::map<const mqtt::Message*, std::pair<mqtt::MessageRef, Instant>> stuck_;
};

}  // namespace godwit::front
