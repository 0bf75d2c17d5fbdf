// These are the options and the fixed limits of CoAP. docs/coap.md lists them.
#pragma once

#include <cstdint>
#include <vector>

#include "base/encoding/siphash.h"
#include "base/time.h"

namespace godwit::coap {

struct Settings {
  HashKey key;  // This random key makes Echo values and message ids unpredictable.
  std::size_t devices_max = 100'000;
  Duration ack_timeout = std::chrono::seconds(2);
  Duration ping_after = std::chrono::hours(1);  // Zero sends no pings.
  std::uint32_t session_expiry_seconds = 604'800;
  std::vector<std::uint16_t> trusting_listeners = {};  // They take every address as proven.
};

struct Limits {
  // RFC 7252 section 4.8 calls these MAX_RETRANSMIT and EXCHANGE_LIFETIME.
  static constexpr std::uint8_t kRepeats = 4;
  static constexpr Duration kLifetime = std::chrono::seconds(247);

  static constexpr Duration kPiggyback = std::chrono::seconds(1);  // An empty ACK is sent then.
  static constexpr Duration kAnswer = std::chrono::seconds(10);
  static constexpr Duration kProof = std::chrono::minutes(5);  // An address stays proven so long.

  // These limits are per device.
  static constexpr std::size_t kRequests = 128;
  static constexpr std::size_t kObservations = 32;
  static constexpr std::uint16_t kPublishers =
      256;  // Each `client` name and fetched topic has one.
  static constexpr std::size_t kTransfers =
      4;  // So many payloads may come in blocks, and as many go.

  // An observation holds this many messages at QoS 1, and this many in all.
  static constexpr std::uint16_t kWindow = 8;
  static constexpr std::size_t kHeldMessages = 256;
  static constexpr std::size_t kHeldBytes = std::size_t{512} << 10U;  // QoS 0 is dropped beyond it.

  static constexpr std::size_t kFetches = 4;  // So many requests may be open for one queue.

  // A node has at most this many local clients for each of Settings::devices_max.
  static constexpr std::size_t kClientsPerDevice = 4;
  // One request is remembered for so many bytes of the memory budget.
  static constexpr std::size_t kBudgetBytesPerRequest = 2'048;

  // Kept logins may take this fraction of the memory budget.
  static constexpr std::size_t kLoginBudgetDivisor = 16;
  // A node holds the first blocks of this many logins.
  static constexpr std::size_t kUnfinishedLogins = 1'024;

  // Discovery ends at this many bytes of links, or of retained payloads that it has passed.
  static constexpr std::size_t kLinkBytes = std::size_t{16} << 10U;
  static constexpr std::size_t kListedPayloadBytes = std::size_t{16} << 20U;
};

}  // namespace godwit::coap
