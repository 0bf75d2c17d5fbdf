#include "broker/net/server/http_server.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/local/stream_protocol.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>
#include <cerrno>
#include <deque>
#include <optional>
#include <utility>

#include "base/check.h"
#include "broker/net/accept/acceptor.h"
#include "broker/net/server/http_exchanges.h"
#include "broker/net/sockets/local_path.h"

namespace godwit::net {
namespace {

using AnyAcceptor = asio::basic_socket_acceptor<asio::generic::stream_protocol>;

// Accepting pauses this long after accept() has failed for lack of descriptors.
constexpr auto kHttpExhaustedPause = std::chrono::milliseconds(100);
constexpr std::size_t kHttpAcceptsMax = 32;
constexpr Duration kSweepMax = std::chrono::seconds(1);

}  // namespace

struct HttpServer::Parts {
  Parts(const HttpServerSettings& settings, ServiceThread& its_service, HttpHandler handler,
        MetricSheet& metrics)
      : service(its_service),
        exchanges(settings, service, std::move(handler), metrics),
        accepts_max(std::min(settings.connections_max / 8, kHttpAcceptsMax)),
        sweep_period(
            std::min({kSweepMax, settings.idle_deadline / 4, settings.request_deadline / 4})) {}

  asio::awaitable<void> accept_from(AnyAcceptor* acceptor);
  void accept_waiting(AnyAcceptor& acceptor);
  asio::awaitable<void> sweep();
  void close();

  ServiceThread& service;
  HttpExchanges exchanges;
  // A connection is read within three rounds of the thread, before others can take its place.
  const std::size_t accepts_max;
  const Duration sweep_period;
  asio::steady_timer sweep_timer{service.context()};
  std::deque<AnyAcceptor> acceptors;
  std::optional<LocalPath> local;  // The Unix socket, if there is one.
  bool closed = false;
};

asio::awaitable<void> HttpServer::Parts::accept_from(AnyAcceptor* acceptor) {
  asio::steady_timer pause(service.context());
  while (!closed) {
    asio::error_code error;
    HttpConnection::Socket socket =
        co_await acceptor->async_accept(asio::redirect_error(asio::use_awaitable, error));
    if (closed) {
      break;
    }
    if (!error) {
      exchanges.add(std::move(socket));
      accept_waiting(*acceptor);
      continue;
    }
    pause.expires_after(kHttpExhaustedPause);
    co_await pause.async_wait(asio::redirect_error(asio::use_awaitable, error));
  }
}

// With one connection a round, a probe in a full backlog would wait for thousands of pages.
void HttpServer::Parts::accept_waiting(AnyAcceptor& acceptor) {
  asio::error_code error;
  acceptor.non_blocking(true, error);
  for (std::size_t count = 0; count < accepts_max && !error; ++count) {
    if (HttpConnection::Socket socket = acceptor.accept(error); !error) {
      exchanges.add(std::move(socket));
    }
  }
}

asio::awaitable<void> HttpServer::Parts::sweep() {
  while (!closed) {
    asio::error_code error;
    sweep_timer.expires_after(sweep_period);
    co_await sweep_timer.async_wait(asio::redirect_error(asio::use_awaitable, error));
    exchanges.close_late(std::chrono::steady_clock::now());
  }
}

void HttpServer::Parts::close() {
  if (std::exchange(closed, true)) {
    return;
  }
  asio::error_code ignored;
  for (AnyAcceptor& acceptor : acceptors) {
    acceptor.close(ignored);
  }
  exchanges.close_late(std::chrono::steady_clock::time_point::max());
  sweep_timer.cancel();
  if (local) {
    ::unlink(local->text().c_str());
  }
}

HttpServer::HttpServer(const HttpServerSettings& settings, ServiceThread& service,
                       HttpHandler handler, MetricSheet& metrics)
    : parts_(std::make_unique<Parts>(settings, service, std::move(handler), metrics)) {}

HttpServer::~HttpServer() { CHECK(parts_->exchanges.empty()); }

Result<std::string, ListenError> HttpServer::listen(const std::string& ip, std::uint16_t port) {
  auto acceptor = open_acceptor(parts_->service.context(), ip, port);
  if (!acceptor) {
    return fail(std::move(acceptor.error()));
  }
  asio::error_code error;
  const auto endpoint = acceptor->local_endpoint(error);
  parts_->acceptors.emplace_back(std::move(*acceptor));
  return endpoint_text(endpoint);
}

Result<void> HttpServer::listen_locally(const std::string& path) {
  auto local = LocalPath::open(path);
  if (!local) {
    return fail(std::move(local.error()));
  }
  ::unlink(local->text().c_str());
  const asio::local::stream_protocol::endpoint endpoint(local->text());
  AnyAcceptor acceptor(parts_->service.context());
  asio::error_code error;
  acceptor.open(endpoint.protocol(), error);
  if (!error) {
    acceptor.bind(endpoint, error);
  }
  // No client can connect before `listen`, so the mode is set in time.
  if (!error && ::chmod(local->text().c_str(), S_IRUSR | S_IWUSR) != 0) {
    error.assign(errno, asio::system_category());
  }
  if (!error) {
    acceptor.listen(AnyAcceptor::max_listen_connections, error);
  }
  if (error) {
    return fail(Error{path + ": " + error.message()});
  }
  parts_->acceptors.push_back(std::move(acceptor));
  parts_->local = *std::move(local);
  return {};
}

void HttpServer::delegate(std::string prefix, http::Service& service) {
  parts_->exchanges.delegate(std::move(prefix), service);
}

void HttpServer::set_tls(std::shared_ptr<const TlsContext> tls) {
  parts_->exchanges.set_tls(std::move(tls));
}

void HttpServer::start() {
  parts_->service.at_stop([parts = parts_.get()] { parts->close(); });
  // The service thread spawns the coroutines, so `listen` and `start` may be called while it runs.
  parts_->service.post([parts = parts_.get()] {
    asio::io_context& context = parts->service.context();
    asio::co_spawn(context, parts->sweep(), asio::detached);
    for (AnyAcceptor& acceptor : parts->acceptors) {
      asio::co_spawn(context, parts->accept_from(&acceptor), asio::detached);
    }
  });
}

void HttpServer::close() {
  parts_->service.post([parts = parts_.get()] { parts->close(); });
}

}  // namespace godwit::net
