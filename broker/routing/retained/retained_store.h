// RetainedStore holds retained messages (section 3.3.1.3), ordered by topic. A wildcard
// subscription therefore reads only the ranges that can match, and a long result can be returned in
// slices.
//
// A payload that a shard has stored may leave the memory. Its message is then a *stub*, with an
// empty payload (docs/internals/retained-on-disk.md).
//
// The class is pure and single-threaded. Each topic has one home, an I/O thread chosen by the hash
// of tenant and topic, so two publishers cannot leave two different last values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "broker/mqtt/message.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::routing {

struct RetainedLimits {
  std::size_t messages_max = 1'000'000;
  std::size_t bytes_max = std::size_t{1} << 30U;
  std::size_t cache_bytes = std::size_t{64} << 20U;  // For payloads that are on a disk too.
};

// A smaller payload stays in memory.
inline constexpr std::size_t kStubbedBytesMin = 33;

// A stub knows its payload by these.
struct PayloadPrint {
  std::uint32_t size = 0;
  std::uint32_t checksum = 0;

  [[nodiscard]] static PayloadPrint of(ByteView payload);
  friend bool operator==(const PayloadPrint&, const PayloadPrint&) = default;
};

enum class RetainOutcome : std::uint8_t { kStored, kReplaced, kRemoved, kNothing };

// This is one level of a topic, directly below some other topic.
struct RetainedLevel {
  std::string name;
  bool has_message = false;
  bool has_children = false;
};

struct RetainedLevels {
  std::vector<RetainedLevel> all;  // They are in the byte order of their names.
  bool has_more = false;
};

struct LevelsRead {
  std::optional<std::string> below;  // Without it, the first levels of all topics are read.
  std::optional<std::string> after;  // Only later names are read.
  std::size_t count_max = 1;
};

// It hears by how many bytes each change of a topic makes the store grow.
class RetainedWatcher {
 public:
  virtual ~RetainedWatcher() = default;
  virtual void changed(std::string_view topic, std::int64_t bytes) = 0;
};

class RetainedStore {
 public:
  explicit RetainedStore(const RetainedLimits& limits);
  RetainedStore(RetainedStore&&) noexcept;
  RetainedStore& operator=(RetainedStore&&) noexcept;
  ~RetainedStore();

  // MQTT-3.3.1-5 to -7: replaces the message of the topic. A message with an empty payload or with
  // an expiry interval of 0 (E-076) removes the old message and is not stored. All other messages
  // are stored even above the limits, because their publishers may already have an acknowledgement.
  RetainOutcome set(TenantId tenant, mqtt::MessageRef message, bool is_on_disk = false);
  // Works like `set`, for a message without its payload.
  RetainOutcome set_stub(TenantId tenant, mqtt::MessageRef stub, PayloadPrint print);
  // Notes that a shard has stored this payload for the topic, in the place of any other.
  void confirm(TenantId tenant, mqtt::TopicName topic, PayloadPrint print);
  struct Found {
    mqtt::MessageRef message = {};  // It is null if the topic has none.
    PayloadPrint print = {};        // Its size is 0 unless the message is a stub.
  };
  [[nodiscard]] Found find(TenantId tenant, mqtt::TopicName topic) const;
  // Makes stubs of messages until the cache is within its limit.
  void trim();
  [[nodiscard]] bool has_cache_for(std::size_t payload_bytes) const;

  // Raises the limits by one message of this size, so that it takes no room from other messages.
  void raise_limits_by_one(std::size_t bytes);

  // Returns whether a message of `bytes` for this topic would exceed the limits. A message that
  // replaces another is checked against the byte limit only.
  [[nodiscard]] bool is_full_for(TenantId tenant, mqtt::TopicName topic, std::size_t bytes) const;
  // Returns the number of messages and bytes that still fit within the limits.
  [[nodiscard]] RetainedLimits left() const;
  // Returns the size of the topic's message, which may have expired; 0 if the topic has none.
  [[nodiscard]] std::size_t bytes_of(TenantId tenant, mqtt::TopicName topic) const;
  // Returns the sum of those sizes over the topics that begin with a prefix, which ends in a slash.
  [[nodiscard]] std::size_t bytes_below(TenantId tenant, std::string_view prefix) const;
  // `watcher` may be null.
  void watch(RetainedWatcher* watcher);
  // Returns whether the topic has a message, which may have expired.
  [[nodiscard]] bool contains(TenantId tenant, mqtt::TopicName topic) const;

  // Appends up to `count_max` messages whose topics match and follow `after` in the store's order;
  // an empty `after` reads from the start. Expired messages are removed instead (E-039). Sets
  // `after` to the last topic examined, and returns true if there may be more. One call examines at
  // most about 64 × `count_max` entries, so a slice is bounded even if few topics match.
  bool read(TenantId tenant, mqtt::TopicFilter filter, Instant now, std::size_t count_max,
            std::string& after, std::vector<mqtt::MessageRef>& out);

  // Reads some levels of the tree of topics, with one search for each. Returns nothing if it has
  // spent its time on removing expired messages; the caller then repeats the call.
  [[nodiscard]] std::optional<RetainedLevels> read_levels(TenantId tenant, const LevelsRead& read,
                                                          Instant now);

  // Removes expired messages that nobody reads, so that they do not fill the limits (E-039). Each
  // call examines the next `look_max` entries, wrapping around at the end. Returns the number
  // removed.
  std::size_t remove_expired(Instant now, std::size_t look_max);

  [[nodiscard]] std::size_t size() const;
  // Returns the sum of Message::size_bytes(), in which stubs count with their payloads.
  [[nodiscard]] std::size_t bytes() const;
  // Returns it without those. The ordered set costs another 48 bytes per message.
  [[nodiscard]] std::size_t memory_bytes() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// Returns a copy of the message with another payload, which is empty for a stub.
[[nodiscard]] mqtt::MessageRef with_payload(const mqtt::Message& message, ByteView payload);

}  // namespace godwit::routing
