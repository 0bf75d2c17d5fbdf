// Formats the lines that `godwit pub -d` and `godwit sub -d` print, one for each packet. The code
// is pure.
#pragma once

#include <string>
#include <string_view>

#include "base/bytes.h"
#include "broker/mqtt/types/types.h"

namespace godwit::cli {

// Returns a line such as "Client lamp received PUBACK (Mid: 1, RC:0)", with its line end. The form
// is that of Mosquitto's clients, because scripts wait for these lines. It never shows a password
// or a payload. `packet` is one whole packet, which may be malformed.
[[nodiscard]] std::string debug_line(std::string_view client_id, mqtt::ProtocolVersion version,
                                     mqtt::Sender sender, ByteView packet);

}  // namespace godwit::cli
