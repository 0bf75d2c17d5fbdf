// Upgrades an HTTP connection to a WebSocket (RFC 6455, section 4), on both sides. The subprotocols
// are MQTT's (section 6 of both standards): `mqtt`, and `mqttv3.1`, which clients of 3.1 offer.
//
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "broker/http/message.h"

namespace godwit::net {

struct WebSocketSettings {
  std::string path = "/mqtt";  // Path that clients request, or "*" for any; a query is ignored.
  // Origins of the pages that may connect: "https://app.example". An empty list allows all.
  // Browsers send a page's true origin; other programs send none and are not checked.
  std::vector<std::string> origins;
  bool is_for_this_machine = false;  // An empty list then allows only pages of this machine.
};

// Returns the server's response to a request, "101 Switching Protocols", or the refusal.
[[nodiscard]] Result<std::string, http::Refusal> answer_upgrade(const http::Head& head,
                                                                const WebSocketSettings& settings);

// Returns the client's request. `key` is 16 random bytes.
[[nodiscard]] std::string upgrade_request(std::string_view host, std::string_view path,
                                          ByteView key);
// Checks the response `head`, including its empty line. Returns the problem, or an empty text.
[[nodiscard]] std::string_view check_upgrade_answer(std::string_view head, ByteView key);

}  // namespace godwit::net
