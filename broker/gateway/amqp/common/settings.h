// Defines the options and the fixed limits of AMQP connections. docs/amqp.md lists them.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/time.h"
#include "broker/mqtt/types/limits.h"

namespace godwit::amqp {

struct Settings {
  std::uint32_t links_max = 256;            // This limit is per connection.
  std::uint32_t idle_timeout_seconds = 60;  // 0 means none.
  std::uint32_t session_expiry_seconds = 604'800;
  std::string rejected_topic;  // It is a valid topic name, or empty to drop rejected messages.
  mqtt::CodecLimits codec;     // These are the node's limits. The packet size bounds a message.
  std::size_t client_id_bytes_max = 256;  // A longer id of a durable link is hashed.
  std::uint32_t queues_max = 1'000;       // A connection may create this many keepers.
  bool senders_create_queues = true;
  bool release_refused = true;
};

struct Limits {
  static constexpr Duration kLogin = std::chrono::seconds(10);
  // This limit holds for SASL frames, `open` and `attach`, whose contents Proton keeps.
  static constexpr std::size_t kKeptFrameBytes = std::size_t{16} << 10U;
  static constexpr std::uint32_t kClientIdleMillisecondsMin = 100;
  static constexpr std::uint32_t kFrameBytes = std::uint32_t{64} << 10U;
  static constexpr std::uint16_t kSessions = 256;
  static constexpr std::size_t kNesting = 16;
  static constexpr std::size_t kFrameValues = 512;  // The message in a transfer does not count.
  static constexpr std::size_t kNameBytes = 1'024;
  // The messages that a connection has begun to send may take the room of this many whole ones.
  static constexpr std::size_t kUnfinishedMessages = 2;
  // The senders of a connection share this credit, but each has at least 1.
  static constexpr std::size_t kCredit = 256;
  static constexpr std::uint16_t kWindow = 256;   // A receiver holds this many messages.
  static constexpr std::size_t kUnsettled = 512;  // This limit of a receiver includes QoS 0.
  static constexpr std::uint16_t kDurableMemberWindowMin = 16;
  // The receivers of a connection pause when they hold this many bytes. One that still grows ends
  // at kHeldFactor times as many, or as many of the largest messages if those are larger.
  static constexpr std::size_t kHeldBytes = std::size_t{16} << 20U;
  static constexpr std::size_t kHeldFactor = 4;
  // Proton never frees a transfer that a closed session window held back when its link ended.
  static constexpr std::size_t kStrandedLinks = 16;
  // Input pauses while this many bytes wait: for the socket, for the broker, or for credit.
  static constexpr std::size_t kWaitingBytes = std::size_t{256} << 10U;
  // A released message waits before it is sent again. The pause doubles each time.
  static constexpr Duration kRetryFirst = std::chrono::milliseconds(10);
  static constexpr Duration kRetryFirstInGroup = std::chrono::milliseconds(100);
  static constexpr Duration kRetryLast = std::chrono::seconds(5);
  // A member of a group gives back the messages for which it has had no credit for this long.
  static constexpr Duration kNoCredit = std::chrono::seconds(1);
  // These limits belong to the detour by which it does so (links/subscription.h).
  static constexpr Duration kDetourStep = std::chrono::milliseconds(100);
  static constexpr std::uint32_t kDetourExpirySeconds = 10;
  // These limits belong to the visits of keepers (links/keepers.h).
  static constexpr Duration kVisit = std::chrono::seconds(15);
  static constexpr Duration kVisitPause = std::chrono::milliseconds(20);
  static constexpr std::uint32_t kVisitPauseDoublings = 7;
  // A connection that waits in a line looks again after this time and a part of its wait so far.
  static constexpr Duration kLinePause = std::chrono::milliseconds(5);
  static constexpr int kLinePauseParts = 8;
  static constexpr Duration kRenewal = std::chrono::minutes(10);
  static constexpr Duration kRefusalStands = std::chrono::seconds(1);
  static constexpr Duration kRenewalRetry = std::chrono::seconds(30);
  static constexpr std::size_t kKnownQueues = 1'024;  // One for each link adds to these.
  // A drain waits this long for messages that are on their way from the broker.
  static constexpr Duration kDrain = std::chrono::milliseconds(100);
  // A link or connection that ends waits this long for the broker to finish what it has begun.
  static constexpr Duration kFarewell = std::chrono::seconds(10);
};

}  // namespace godwit::amqp
