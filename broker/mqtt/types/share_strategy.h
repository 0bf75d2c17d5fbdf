// A strategy selects the member that gets a message of a shared subscription. Section 4.8.2 leaves
// this choice to the server.
#pragma once

#include <cstdint>

namespace godwit::mqtt {

enum class ShareStrategy : std::uint8_t {
  kRoundRobin,  // The next member with credit gets the message.
  kHashTopic,   // All messages of a topic go to one member, as long as it is connected.
  kHashClient,  // All messages of a publisher go to one member.
};
inline constexpr auto kShareStrategyLast = ShareStrategy::kHashClient;

}  // namespace godwit::mqtt
