// Builds the CONNECT packet from the settings. Private to the room.
#pragma once

#include "base/bytes.h"
#include "broker/client/settings.h"

namespace godwit::client {

// Appends the packet. `clean_start` applies to this connection and overrides the settings.
void append_connect(const ClientSettings& settings, bool clean_start, Bytes& out);

}  // namespace godwit::client
