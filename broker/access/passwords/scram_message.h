// Parses the two messages that a SCRAM client sends (RFC 5802, section 7). The views point into the
// message. The code is pure and private to the room.
//
// The parser is stricter than the grammar where that does no harm: it limits the message size, and
// refuses optional extensions (none is registered) as it refuses mandatory ones.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "broker/access/sha256.h"

namespace godwit::access {

inline constexpr std::size_t kScramMessageBytesMax = 2'048;
inline constexpr std::size_t kScramNonceBytesMax = 256;

struct ScramClientFirst {
  std::string_view gs2_header;  // Includes its last comma.
  std::string_view bare;        // The message after the GS2 header.
  std::string user_name;
  std::string_view nonce;
};

// Returns nothing for a malformed message, and also if the client wants channel binding (which we
// do not announce) or wants to act as another user.
[[nodiscard]] std::optional<ScramClientFirst> parse_client_first(std::string_view message);

struct ScramClientFinal {
  std::string_view channel_binding;  // base64
  std::string_view nonce;
  Digest256 proof{};
  std::string_view without_proof;
};

[[nodiscard]] std::optional<ScramClientFinal> parse_client_final(std::string_view message);

}  // namespace godwit::access
