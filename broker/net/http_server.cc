#include "broker/net/http_server.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <asio/awaitable.hpp>
#include <asio/buffer.hpp>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/generic/stream_protocol.hpp>
#include <asio/local/stream_protocol.hpp>
#include <asio/redirect_error.hpp>
#include <asio/steady_timer.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>
#include <cerrno>
#include <cstring>
#include <deque>
#include <list>
#include <optional>
#include <utility>

#include "base/check.h"
#include "broker/http/body.h"
#include "broker/http/writer.h"
#include "broker/net/accept/acceptor.h"
#include "broker/net/probe.h"
#include "broker/net/sockets/local_path.h"

// g++ 12 gives this warning falsely for Asio's coroutine frames when it inlines their allocation.
#pragma GCC diagnostic ignored "-Wmismatched-new-delete"

namespace godwit::net {
namespace {

// The server listens on TCP and on Unix sockets.
using AnySocket = asio::generic::stream_protocol::socket;
using AnyAcceptor = asio::basic_socket_acceptor<asio::generic::stream_protocol>;
using SteadyTime = std::chrono::steady_clock::time_point;

// A refused client may still send this many bytes before its connection is closed.
constexpr std::size_t kDiscardMax = std::size_t{64} << 10U;
// Accepting pauses this long after accept() has failed for lack of descriptors.
constexpr auto kHttpExhaustedPause = std::chrono::milliseconds(100);
constexpr Duration kSweepMax = std::chrono::seconds(1);

http::Peer peer_of(AnySocket& socket) {
  asio::error_code error;
  const auto any = socket.remote_endpoint(error);
  asio::ip::tcp::endpoint tcp;
  if (!error && any.protocol().family() != AF_UNIX && any.size() <= tcp.capacity()) {
    std::memcpy(tcp.data(), any.data(), any.size());
    return {endpoint_text(tcp)};
  }
  ucred process{};
  socklen_t size = sizeof(process);
  const bool is_known =
      !error && ::getsockopt(socket.native_handle(), SOL_SOCKET, SO_PEERCRED, &process, &size) == 0;
  return is_known ? http::Peer{"uid " + std::to_string(process.uid), true} : http::Peer{"unknown"};
}

}  // namespace

// Each connection stores its deadline, and one periodic sweep checks them all. A timer per
// connection would need shared ownership, because it may fire while its connection ends.
struct HttpServer::Parts {
  struct Connection {
    Connection(AnySocket its_socket, std::uint64_t its_number)
        : socket(std::move(its_socket)), number(its_number), wake(socket.get_executor()) {}
    void close() {
      asio::error_code ignored;
      socket.close(ignored);  // The pending operation fails, which ends the coroutine.
      wake.cancel();
    }
    AnySocket socket;
    const std::uint64_t number;
    asio::steady_timer wake;  // It never expires; the reply of the service cancels it.
    std::optional<http::Response> reply;
    bool is_admitted = false;  // The service has accepted the head of the current request.
    SteadyTime deadline;
    std::string received;  // Not yet parsed; at most head_bytes_max.
  };
  using Place = std::list<Connection>::iterator;

  Parts(const HttpServerSettings& its_settings, ServiceThread& its_service, HttpHandler its_handler,
        MetricSheet& metrics)
      : settings(its_settings),
        service(its_service),
        handler(std::move(its_handler)),
        probe(metrics),
        sweep_timer(its_service.context()) {}

  asio::awaitable<void> accept_from(AnyAcceptor* acceptor);
  asio::awaitable<void> sweep();
  asio::awaitable<void> serve(Place place);
  // Returns false when the connection must end.
  asio::awaitable<bool> serve_one(Connection* connection);
  asio::awaitable<bool> delegate_one(Connection* connection, http::Head head);
  asio::awaitable<bool> read_body(Connection* connection, http::Head* head, std::size_t bytes_max);
  // Answers, and returns false.
  asio::awaitable<bool> refuse(Connection* connection, http::Response response, bool with_body);
  asio::awaitable<bool> read_more(Connection* connection);
  asio::awaitable<bool> answer(Connection* connection, http::Response response, bool with_body,
                               bool keep_alive);
  void add(AnySocket socket);
  void take_reply(std::uint64_t number, http::Response reply);
  void close();

  const HttpServerSettings settings;
  ServiceThread& service;
  const HttpHandler handler;
  HttpProbe probe;
  std::deque<AnyAcceptor> acceptors;
  std::optional<LocalPath> local;  // The Unix socket, if there is one.
  std::optional<std::string> prefix;
  http::Service* delegate = nullptr;
  std::list<Connection> connections;  // The connection whose request began last is last.
  std::uint64_t last_number = 0;
  asio::steady_timer sweep_timer;
  bool closed = false;
};

asio::awaitable<void> HttpServer::Parts::accept_from(AnyAcceptor* acceptor) {
  asio::steady_timer pause(service.context());
  while (!closed) {
    asio::error_code error;
    AnySocket socket =
        co_await acceptor->async_accept(asio::redirect_error(asio::use_awaitable, error));
    if (closed) {
      break;
    }
    if (!error) {
      add(std::move(socket));
      continue;
    }
    pause.expires_after(kHttpExhaustedPause);
    co_await pause.async_wait(asio::redirect_error(asio::use_awaitable, error));
  }
}

void HttpServer::Parts::add(AnySocket socket) {
  if (connections.size() >= settings.connections_max) {
    probe.connection_refused();
    const auto slowest = std::ranges::find_if(connections, [](const Connection& one) {
      return !one.is_admitted && one.socket.is_open();
    });
    if (slowest == connections.end()) {
      return;
    }
    slowest->close();
  }
  probe.connection_opened();
  const Place place = connections.emplace(connections.end(), std::move(socket), ++last_number);
  asio::co_spawn(service.context(), serve(place), asio::detached);
}

asio::awaitable<void> HttpServer::Parts::sweep() {
  const Duration period =
      std::min({kSweepMax, settings.idle_deadline / 4, settings.request_deadline / 4});
  while (!closed) {
    asio::error_code error;
    sweep_timer.expires_after(period);
    co_await sweep_timer.async_wait(asio::redirect_error(asio::use_awaitable, error));
    const SteadyTime now = std::chrono::steady_clock::now();
    for (Connection& connection : connections) {
      if (connection.deadline <= now) {
        connection.close();
      }
    }
  }
}

asio::awaitable<void> HttpServer::Parts::serve(Place place) {
  bool goes_on = true;
  while (goes_on && !closed) {
    goes_on = co_await serve_one(&*place);
    place->is_admitted = false;
    connections.splice(connections.end(), connections, place);
  }
  connections.erase(place);
  probe.connection_closed();
}

asio::awaitable<bool> HttpServer::Parts::serve_one(Connection* connection) {
  connection->deadline = std::chrono::steady_clock::now() + settings.idle_deadline;
  if (connection->received.empty() && !co_await read_more(connection)) {
    co_return false;
  }
  connection->deadline = std::chrono::steady_clock::now() + settings.request_deadline;
  while (true) {
    auto head = http::parse_head(connection->received, settings.head_bytes_max, prefix);
    if (!head) {
      co_return co_await refuse(connection, http::response_to(head.error()), true);
    }
    if (head->has_value()) {
      const http::Head& parsed = **head;
      connection->received.erase(0, parsed.size);
      if (prefix && parsed.request.target.starts_with(*prefix)) {
        co_return co_await delegate_one(connection, parsed);
      }
      const bool sent = co_await answer(connection, handler(parsed.request),
                                        parsed.request.method != "HEAD", parsed.keep_alive);
      co_return sent&& parsed.keep_alive;
    }
    if (!co_await read_more(connection)) {
      co_return false;
    }
  }
}

asio::awaitable<bool> HttpServer::Parts::delegate_one(Connection* connection, http::Head head) {
  const bool with_body = head.request.method != "HEAD";
  const http::Peer peer = peer_of(connection->socket);
  auto bytes_max = delegate->screen(head, peer);
  if (!bytes_max) {
    co_return co_await refuse(connection, std::move(bytes_max.error()), with_body);
  }
  connection->is_admitted = true;
  if (!co_await read_body(connection, &head, *bytes_max)) {
    co_return false;
  }
  connection->deadline = std::chrono::steady_clock::now() + settings.service_deadline;
  delegate->serve(std::move(head.request), peer,
                  [this, number = connection->number](http::Response reply) {
                    service.post([this, number, its = std::move(reply)]() mutable {
                      take_reply(number, std::move(its));
                    });
                  });
  asio::error_code error;
  connection->wake.expires_at(SteadyTime::max());
  co_await connection->wake.async_wait(asio::redirect_error(asio::use_awaitable, error));
  std::optional<http::Response> reply = std::exchange(connection->reply, std::nullopt);
  if (!reply) {
    co_return false;
  }
  const bool sent = co_await answer(connection, *std::move(reply), with_body, head.keep_alive);
  co_return sent&& head.keep_alive;
}

void HttpServer::Parts::take_reply(std::uint64_t number, http::Response reply) {
  const auto connection = std::ranges::find(connections, number, &Connection::number);
  if (connection != connections.end()) {
    connection->reply = std::move(reply);
    connection->wake.cancel();
  }
}

asio::awaitable<bool> HttpServer::Parts::read_body(Connection* connection, http::Head* head,
                                                   std::size_t bytes_max) {
  asio::error_code error;
  if (head->expects_continue()) {
    co_await asio::async_write(connection->socket, asio::buffer(http::kContinue),
                               asio::redirect_error(asio::use_awaitable, error));
  }
  http::Body body(head->body_bytes, bytes_max);
  for (bool is_open = true; is_open; is_open = co_await read_more(connection)) {
    std::string_view input = connection->received;
    if (const auto taken = body.take(input); !taken) {
      co_return co_await refuse(connection, delegate->refuse(taken.error()), true);
    }
    connection->received.erase(0, connection->received.size() - input.size());
    if (body.is_complete()) {
      head->request.body = body.release();
      co_return connection->socket.is_open();
    }
  }
  co_return false;
}

asio::awaitable<bool> HttpServer::Parts::read_more(Connection* connection) {
  const std::size_t before = connection->received.size();
  connection->received.resize(settings.head_bytes_max);
  asio::error_code error;
  const std::size_t count = co_await connection->socket.async_read_some(
      asio::buffer(connection->received.data() + before, settings.head_bytes_max - before),
      asio::redirect_error(asio::use_awaitable, error));
  connection->received.resize(before + count);
  co_return !error;
}

asio::awaitable<bool> HttpServer::Parts::answer(Connection* connection, http::Response response,
                                                bool with_body, bool keep_alive) {
  probe.answered(response.status);
  const std::string text = http::format_response(response, with_body, keep_alive);
  connection->deadline = std::chrono::steady_clock::now() + settings.request_deadline;
  asio::error_code error;
  co_await asio::async_write(connection->socket, asio::buffer(text),
                             asio::redirect_error(asio::use_awaitable, error));
  co_return !error;
}

asio::awaitable<bool> HttpServer::Parts::refuse(Connection* connection, http::Response response,
                                                bool with_body) {
  co_await answer(connection, std::move(response), with_body, false);
  // Unread input would reset the connection, and the client could lose the response.
  asio::error_code error;
  connection->socket.shutdown(AnySocket::shutdown_send, error);
  std::array<char, 4096> discarded{};
  std::size_t total = 0;
  while (!error && total < kDiscardMax) {
    total += co_await connection->socket.async_read_some(
        asio::buffer(discarded), asio::redirect_error(asio::use_awaitable, error));
  }
  co_return false;
}

void HttpServer::Parts::close() {
  if (std::exchange(closed, true)) {
    return;
  }
  asio::error_code ignored;
  for (AnyAcceptor& acceptor : acceptors) {
    acceptor.close(ignored);
  }
  for (Connection& connection : connections) {
    connection.close();
  }
  sweep_timer.cancel();
  if (local) {
    ::unlink(local->text().c_str());
  }
}

HttpServer::HttpServer(const HttpServerSettings& settings, ServiceThread& service,
                       HttpHandler handler, MetricSheet& metrics)
    : parts_(std::make_unique<Parts>(settings, service, std::move(handler), metrics)) {}

HttpServer::~HttpServer() { CHECK(parts_->connections.empty()); }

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
  parts_->prefix = std::move(prefix);
  parts_->delegate = &service;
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
