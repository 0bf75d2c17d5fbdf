// These values describe sessions to an operator. A front and a shard each show their sessions
// through the same SessionDirectory, so that every list is written once (broker/admin).
//
// The values are pure. A directory is used on the thread that owns its sessions, within one turn.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/access/grant.h"
#include "broker/mqtt/codec/packet.h"

namespace godwit::session {

struct MessageFacts {
  std::string topic;
  std::uint8_t qos = 0;
  bool retain = false;
  std::uint64_t payload_bytes = 0;
  std::string payload;
  std::string encoding;    // "text" or "base64".
  bool truncated = false;  // `payload` is only the start.
  std::optional<std::uint32_t> expires_in_seconds;
};

// Describes a message with up to `payload_bytes_max` bytes of its payload.
[[nodiscard]] MessageFacts describe(const mqtt::Publish& message, std::size_t payload_bytes_max);

// Returns the size of a PUBLISH of 5.0 without properties.
[[nodiscard]] std::size_t publish_size(mqtt::TopicName topic, mqtt::Qos qos,
                                       std::size_t payload_bytes);

// Returns 0 for a negative time.
template <class Rep, class Period>
[[nodiscard]] std::uint64_t whole_seconds(std::chrono::duration<Rep, Period> time) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time).count();
  return seconds > 0 ? static_cast<std::uint64_t>(seconds) : 0;
}

struct SubscriptionFacts {
  std::string filter;
  std::uint8_t qos = 0;
  bool no_local = false;
  bool retain_as_published = false;
  std::uint32_t identifier = 0;  // 0 means none.
};

struct QueueFacts {
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  std::uint64_t messages_max = 0;
  std::uint64_t bytes_max = 0;
  std::uint64_t in_flight = 0;
  std::uint64_t in_flight_max = 0;
  bool sends_at_once = false;            // The next message would not have to wait.
  std::optional<std::uint64_t> dropped;  // Only a shard counts what a full queue has dropped.
};

[[nodiscard]] inline std::optional<std::string> authenticator_of(const access::Grant& grant) {
  return grant.empty() ? std::nullopt : std::optional(grant->authenticator);
}

struct SessionFacts {
  std::string client_id;
  std::string user;  // It is empty for an anonymous client.
  bool connected = false;
  std::optional<std::uint16_t> shard;  // It is empty for a session in a front.
  std::uint64_t node_id = 0;           // The node that has the connection, if a shard knows it.
  std::optional<std::string> node;     // broker/admin names that node.
  std::uint32_t expiry_interval_seconds = 0;
  std::optional<std::uint64_t> absent_seconds;
  std::optional<std::uint64_t> expires_in_seconds;
  std::uint64_t subscriptions = 0;
  QueueFacts queue;
  std::optional<std::string> authenticator = {};
  // Lists leave out the next fields, so they do not travel between nodes.
  access::Grant grant = {};
  std::uint64_t login_end_milliseconds = 0;  // The end counts from 1970, and 0 means none.
  bool is_connector = false;
};

struct ConnectionFacts {
  std::string client_id;
  std::string user;
  std::string node;  // broker/admin fills this in.
  std::string address;
  std::optional<std::string> certificates = {};  // This is a chain as in access/bans.h.
  std::string protocol;
  std::uint64_t connected_seconds = 0;
  std::uint64_t idle_seconds = 0;
  std::uint16_t keep_alive_seconds = 0;
  std::uint32_t session_expiry_seconds = 0;
  std::uint64_t subscriptions = 0;
  std::uint64_t unsent_bytes = 0;  // The socket has not taken these bytes yet.
  std::uint64_t unsent_bytes_max = 0;
  std::optional<std::uint32_t> maximum_packet_size;
  std::optional<std::string> input_waits_for;  // The broker reads nothing from the client.
  std::optional<std::string> authenticator = {};
};

// Says how a connection has ended, or why it was refused.
struct ClosingFacts {
  std::string node;  // broker/admin fills this in.
  std::string address;
  std::string by;  // "client", "broker" or "network".
  std::string reason;
  std::string detail;
  std::uint64_t milliseconds_ago = 0;
};

struct WillFacts {
  MessageFacts message;
  std::uint32_t delay_seconds = 0;
};

// The order is that of SendState and of records::WindowState.
inline constexpr std::array<const char*, 4> kMessageStates{"queued", "awaits PUBACK",
                                                           "awaits PUBREC", "awaits PUBCOMP"};

struct QueuedFacts {
  std::string state;  // One of kMessageStates.
  std::optional<std::uint16_t> packet_id;
  std::optional<MessageFacts> message;  // A message in flight may not be kept.
};

// A SessionView shows one session. It is valid until the next call of its directory.
class SessionView {
 public:
  virtual ~SessionView() = default;
  [[nodiscard]] virtual std::string_view client_id() const = 0;
  [[nodiscard]] virtual std::string_view user() const = 0;
  [[nodiscard]] virtual std::string_view address() const = 0;  // A shard knows none.
  [[nodiscard]] virtual bool is_connected() const = 0;
  // Returns false if a front has only the connection, and a shard has subscriptions and queue.
  [[nodiscard]] virtual bool holds_state() const = 0;
  [[nodiscard]] virtual QueueFacts queue() const = 0;
  [[nodiscard]] virtual std::uint64_t unsent_bytes() const = 0;

  [[nodiscard]] virtual SessionFacts facts() const = 0;
  [[nodiscard]] virtual std::optional<ConnectionFacts> connection() const = 0;
  [[nodiscard]] virtual std::optional<WillFacts> will(std::size_t payload_bytes_max) const = 0;
  // Returns all subscriptions, sorted by filter.
  [[nodiscard]] virtual std::vector<SubscriptionFacts> subscriptions() const = 0;
  // Returns up to `count` messages in flight, and then up to `count` of the queue.
  [[nodiscard]] virtual std::vector<QueuedFacts> messages(std::size_t count,
                                                          std::size_t payload_bytes_max) const = 0;
};

// A scan skips sessions by these conditions, each of which costs one read of memory.
struct Sieve {
  std::uint64_t queued_min = 0;  // The queue has at least so many messages.
  bool or_unsent = false;        // Unsent bytes satisfy `queued_min` too.
  bool is_connected = false;
  bool has_shares = false;  // The session has a shared subscription.
};

// A session keeps its slot while it exists, so a scan may continue in a later turn.
class SessionDirectory {
 public:
  virtual ~SessionDirectory() = default;
  [[nodiscard]] virtual std::uint32_t slot_count() const = 0;
  // Returns the first slot from `from` on whose session passes the sieve, or `end`.
  [[nodiscard]] virtual std::uint32_t next(std::uint32_t from, std::uint32_t end,
                                           const Sieve& sieve) const = 0;
  // These return null if there is no such session of a client.
  [[nodiscard]] virtual const SessionView* at(std::uint32_t slot) = 0;
  [[nodiscard]] virtual const SessionView* find(std::string_view client_id) = 0;
  // Returns the slots of a range with an unshared subscription that matches, in ascending order.
  [[nodiscard]] virtual std::vector<std::uint32_t> matching(mqtt::TopicName topic,
                                                            std::uint32_t from,
                                                            std::uint32_t end) const = 0;
  // Returns the messages that wait here for a member of this shared group.
  [[nodiscard]] virtual QueueFacts waiting_in(std::uint64_t group) = 0;
};

}  // namespace godwit::session
