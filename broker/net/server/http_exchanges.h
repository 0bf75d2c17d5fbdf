// HttpExchanges holds the connections of an HttpServer, and takes each from request to response.
// Private to the room. Thread: the service thread.
//
// Each connection stores its deadline, and one periodic sweep checks them all. A timer per
// connection would need shared ownership, because it may fire while its connection ends.
#pragma once

#include <chrono>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "broker/http/writer.h"
#include "broker/net/probe.h"
#include "broker/net/server/http_connection.h"
#include "broker/net/server/http_server.h"

namespace godwit::net {

class HttpExchanges {
 public:
  HttpExchanges(const HttpServerSettings& settings, ServiceThread& thread, HttpHandler handler,
                MetricSheet& metrics)
      : settings_(settings), thread_(thread), handler_(std::move(handler)), probe_(metrics) {}

  void delegate(std::string prefix, http::Service& service) {
    prefix_ = std::move(prefix);
    service_ = &service;
  }
  void set_tls(std::shared_ptr<const TlsContext> tls) { tls_ = std::move(tls); }

  void add(HttpConnection::Socket socket);
  // Closes the connections whose deadline is not after `now`.
  void close_late(std::chrono::steady_clock::time_point now);
  [[nodiscard]] bool empty() const { return clients_.empty(); }

 private:
  using Hosts = std::map<std::string, std::size_t>;  // This counts the connections of each.
  struct Client : HttpConnection {
    using HttpConnection::HttpConnection;
    std::list<Client>::iterator place;
    std::uint64_t number = 0;
    Hosts::iterator host;
    std::chrono::steady_clock::time_point deadline;
    bool is_served = false;  // The service has its request, so the client is not the slow one.
    std::size_t body_bytes = 0;
    std::optional<http::Response> reply;
    void allow(Duration time) { deadline = std::chrono::steady_clock::now() + time; }
  };

  void make_room();
  asio::awaitable<void> serve(Client* client);
  // These return false when the connection must end.
  asio::awaitable<bool> serve_one(Client* client);
  asio::awaitable<bool> respond(Client* client, http::Head head);
  asio::awaitable<bool> delegate_one(Client* client, http::Head head);
  asio::awaitable<bool> read_body(Client* client, http::Head* head, std::size_t bytes_max);
  asio::awaitable<bool> read_more(Client* client);
  asio::awaitable<bool> wait_for_turn(Client* client);
  asio::awaitable<bool> answer(Client* client, const http::Head* head, http::Response response);
  // Answers a request that is not read to its end. `head` is null if it could not be parsed.
  asio::awaitable<bool> refuse(Client* client, http::Head* head, http::Response response);
  void take_reply(std::uint64_t number, http::Response reply);

  const HttpServerSettings settings_;
  ServiceThread& thread_;
  const HttpHandler handler_;
  HttpProbe probe_;
  std::optional<std::string> prefix_;
  http::Service* service_ = nullptr;
  std::shared_ptr<const TlsContext> tls_;
  StreamBuffers buffers_{std::size_t{16} << 10U};
  http::DateField date_;
  std::list<Client> clients_;  // The client whose request began or ended last is last.
  std::list<Client*> line_;    // These wait for their turn.
  Hosts hosts_;
  std::size_t body_bytes_ = 0;  // This is the sum of all clients.
  std::uint64_t last_number_ = 0;
};

}  // namespace godwit::net
