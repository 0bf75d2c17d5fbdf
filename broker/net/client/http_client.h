// An HttpClient sends requests to one server, by libcurl. It takes no proxy from the environment,
// follows no redirect, and never repeats a request by itself.
//
// A response that is shorter than its Content-Length is an error. A proxy may leave that field out,
// so a body must also show its own end, as JSON does.
//
// The calls block, and one thread at a time may make them.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "base/time.h"
#include "broker/http/message.h"

namespace godwit::net {

inline constexpr std::size_t kPageBytesMax = std::size_t{32} << 20U;

struct HttpEndpoint {
  std::string url;               // Targets are appended to it: "https://mq.example/godwit".
  std::string ca_file = {};      // Without it, the system's CAs are trusted.
  std::string unix_socket = {};  // It takes the place of the URL's host.
};

class HttpClient {
 public:
  explicit HttpClient(HttpEndpoint endpoint);

  // Returns status and body of any response. The request's target and fields must be valid. The
  // error is a sentence that names the server.
  [[nodiscard]] Result<http::Response> send(const http::Request& request, Duration timeout) const;

 private:
  HttpEndpoint endpoint_;
  std::unique_ptr<void, void (*)(void*)> handle_;  // It keeps the CAs and the TLS session.
};

}  // namespace godwit::net
