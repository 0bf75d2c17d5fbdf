// HttpServer is a small HTTP/1.1 server for the admin pages, such as metrics and health, and for
// the administration.
//
// The header size, the number of connections, the idle time, and the time for a request and its
// response are all limited. No client can keep a probe out, or make it wait for long (ADR 0035).
//
// Owner: the application. It destroys the server after stopping the service thread and before
// destroying that thread. Thread: the owner's for the constructor, listen and start, in this order;
// any for close. The handler runs on the service thread and must not block.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/telemetry/metrics.h"
#include "base/time.h"
#include "broker/http/service.h"
#include "broker/net/accept/service_thread.h"
#include "broker/net/layers/tls/tls_context.h"
#include "broker/net/sockets/listen_error.h"

namespace godwit::net {

struct HttpServerSettings {
  std::size_t head_bytes_max = std::size_t{8} << 10U;
  // A connection beyond this number takes the place of one that waits for its client: the oldest of
  // the host that has most. Three quarters of them may wait for the service.
  std::size_t connections_max = 100;
  // The bodies of all requests may take this much. One that is no longer than a head always passes.
  std::size_t bodies_bytes_max = std::size_t{32} << 20U;
  // These paths are answered at once. All other requests take turns.
  std::vector<std::string_view> probes = {"/livez", "/readyz"};
  // A connection may stay idle this long after the end of its last request.
  Duration idle_deadline = std::chrono::seconds(10);
  // A request may take this long from its first byte to its last, and so may the response.
  Duration request_deadline = std::chrono::seconds(10);
  // A service has this long for its response.
  Duration service_deadline = std::chrono::seconds(30);
};

using HttpHandler = std::function<http::Response(const http::Request&)>;

class HttpServer {
 public:
  // `service` and `metrics` outlive the server.
  HttpServer(const HttpServerSettings& settings, ServiceThread& service, HttpHandler handler,
             MetricSheet& metrics);
  ~HttpServer();

  // Binds one more address and returns it with the actual port: "127.0.0.1:9883".
  [[nodiscard]] Result<std::string, ListenError> listen(const std::string& ip, std::uint16_t port);
  // Binds a Unix socket that only this user and root may use. It replaces any socket at the path,
  // and `close` removes it.
  [[nodiscard]] Result<void> listen_locally(const std::string& path);
  // Leaves the targets that begin with `prefix` to `service`, which outlives the server.
  void delegate(std::string prefix, http::Service& service);
  // With a context, a client may begin with TLS, and must for the service and for the path "/".
  // Null turns TLS off. After `start`, only the service thread may call this.
  void set_tls(std::shared_ptr<const TlsContext> tls);
  void start();
  // Closes all connections. This also happens when the service thread stops.
  void close();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace godwit::net
