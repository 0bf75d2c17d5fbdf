// Makes one small request over plain HTTP. The calls block their thread, and are meant for the
// command line. A response that is shorter than its Content-Length is an error. A proxy may leave
// that field out, so a body must also show its own end, as JSON does.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "broker/http/message.h"
#include "broker/net/client/client_socket.h"

namespace godwit::net {

inline constexpr std::size_t kPageBytesMax = std::size_t{32} << 20U;

// Returns the body of a response with status 200. `path` must be visible ASCII. The error is a
// sentence that names the server.
[[nodiscard]] Result<std::string> http_get(const ServerAddress& server, std::string_view path,
                                           const Clock& clock, Instant deadline);

// These send a request to a server, or to the Unix socket at `path`. They return the status and
// body of any response. The request's fields must be valid.
[[nodiscard]] Result<http::Response> http_remotely(const ServerAddress& server,
                                                   const http::Request& request, const Clock& clock,
                                                   Instant deadline);
[[nodiscard]] Result<http::Response> http_locally(const std::string& path,
                                                  const http::Request& request, const Clock& clock,
                                                  Instant deadline);

}  // namespace godwit::net
