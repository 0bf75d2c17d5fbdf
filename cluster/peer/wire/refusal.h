// The reasons for refusing a stream or a message of another node. Each reason has a counter
// (probe.h), and the refused node is told its name.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace godwit::peer {

enum class Refusal : std::uint8_t {
  // These reasons refuse a stream at its start.
  kMalformedHello,
  kWrongCluster,
  kWrongVersion,      // The nodes have no peer version in common.
  kWrongAddress,      // The address is unknown here, or is not the one that was dialed.
  kWrongCertificate,  // The certificate is for another name.
  kOtherDisk,         // The node has lost its disk, or another node uses its id.
  kUnknownNode,       // The node at this address has another id.
  kNodeTwice,         // Another process has this address or this node id.
  kUnknownStream,
  kLate,     // The first message did not arrive in time.
  kTooMany,  // Too many streams wait for their first message.
  kStopping,
  // These reasons refuse a later message, and end the stream.
  kMalformedBatch,
  kOversizeBatch,
  kReplayedBatch,  // The batch number is not the next in sequence.
  kImpossibleTerm,
  kOverCredit,        // The sender exceeded its credit.
  kMalformedReceipt,  // Includes a receipt for a batch that was never sent.
  kCount,
};
inline constexpr std::size_t kRefusals = static_cast<std::size_t>(Refusal::kCount);

// Returns the name that metrics use, such as "wrong_cluster".
[[nodiscard]] std::string_view name_of(Refusal refusal);
// Returns nothing if no refusal has this name.
[[nodiscard]] std::optional<Refusal> refusal_named(std::string_view name);
// Returns what an operator can do about a refusal.
[[nodiscard]] std::string_view advice_on(Refusal refusal);

}  // namespace godwit::peer
