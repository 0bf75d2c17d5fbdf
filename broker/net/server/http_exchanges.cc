#include "broker/net/server/http_exchanges.h"

#include <algorithm>
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>
#include <utility>

#include "base/os/clocks.h"
#include "broker/http/body.h"
#include "broker/http/parts.h"

namespace godwit::net {

namespace {

constexpr http::Refusal kNeedsTls{
    403, "this node serves its page and its administration only by https://"};
constexpr http::Refusal kServerIsBusy{503, "too many requests are under way; try again"};

}  // namespace

void HttpExchanges::add(HttpConnection::Socket socket) {
  make_room();
  probe_.connection_opened();
  const auto client = clients_.emplace(clients_.end(), std::move(socket), buffers_);
  const std::string& peer = client->peer().name;
  client->place = client;
  client->number = ++last_number_;
  client->host = hosts_.try_emplace(peer.substr(0, peer.rfind(':'))).first;
  ++client->host->second;
  client->allow(settings_.idle_deadline);
  asio::co_spawn(thread_.context(), serve(&*client), asio::detached);
}

// A new connection may be a probe, so it always gets in. Not all clients can be served at once, so
// only a limit of one is ever exceeded, by one.
void HttpExchanges::make_room() {
  std::size_t open = 0;
  Client* slowest = nullptr;
  for (Client& one : clients_) {
    open += one.is_open() ? 1 : 0;
    if (one.is_open() && !one.is_served &&
        (slowest == nullptr || one.host->second > slowest->host->second)) {
      slowest = &one;
    }
  }
  if (open >= settings_.connections_max && slowest != nullptr) {
    probe_.connection_refused();
    slowest->close();
  }
}

void HttpExchanges::close_late(std::chrono::steady_clock::time_point now) {
  for (Client& client : clients_) {
    if (client.deadline <= now) {
      client.close();
    }
  }
}

asio::awaitable<void> HttpExchanges::serve(Client* client) {
  for (bool goes_on = true; goes_on;) {
    goes_on = co_await serve_one(client);
    body_bytes_ -= std::exchange(client->body_bytes, 0);
    clients_.splice(clients_.end(), clients_, client->place);
  }
  if (--client->host->second == 0) {
    hosts_.erase(client->host);
  }
  clients_.erase(client->place);
  probe_.connection_closed();
}

asio::awaitable<bool> HttpExchanges::serve_one(Client* client) {
  client->allow(settings_.idle_deadline);
  std::string& received = client->received;
  for (bool has_begun = false;;) {
    // RFC 9112 section 2.2: empty lines before a request are ignored.
    received.erase(0, received.find_first_not_of("\r\n"));
    if (!received.empty() && !std::exchange(has_begun, true)) {
      client->allow(settings_.request_deadline);
    }
    auto head = http::parse_head(received, settings_.head_bytes_max, prefix_);
    if (!head) {
      co_return co_await refuse(client, nullptr, http::response_to(head.error()));
    }
    if (head->has_value()) {
      received.erase(0, (*head)->size);
      clients_.splice(clients_.end(), clients_, client->place);
      co_return co_await respond(client, **std::move(head));
    }
    if (!co_await read_more(client)) {
      co_return false;
    }
  }
}

asio::awaitable<bool> HttpExchanges::respond(Client* client, http::Head head) {
  const std::string_view path = http::path_in(head.request.target);
  if (std::ranges::count(settings_.probes, path) == 0) {
    if (!co_await wait_for_turn(client)) {
      co_return false;
    }
  }
  const bool is_delegated = prefix_ && head.request.target.starts_with(*prefix_);
  if (tls_ != nullptr && !client->is_encrypted() && (is_delegated || path == "/")) {
    http::Response refusal =
        is_delegated ? service_->refuse(kNeedsTls) : http::response_to(kNeedsTls);
    co_return co_await refuse(client, &head, std::move(refusal));
  }
  if (is_delegated) {
    co_return co_await delegate_one(client, std::move(head));
  }
  co_return co_await answer(client, &head, handler_(head.request));
}

// The thread looks at all sockets between two turns. So a probe waits for a few pages or
// handshakes, however many clients ask for one.
asio::awaitable<bool> HttpExchanges::wait_for_turn(Client* client) {
  const auto place = line_.insert(line_.end(), client);
  if (place != line_.begin()) {
    co_await client->wait();
  }
  co_await asio::post(thread_.context(), asio::use_awaitable);
  if (const auto next = line_.erase(place); next == line_.begin() && next != line_.end()) {
    (*next)->wake();
  }
  co_return client->is_open();
}

asio::awaitable<bool> HttpExchanges::delegate_one(Client* client, http::Head head) {
  auto bytes_max = service_->screen(head, client->peer());
  if (!bytes_max) {
    co_return co_await refuse(client, &head, std::move(bytes_max.error()));
  }
  if (!co_await read_body(client, &head, *bytes_max)) {
    co_return false;
  }
  const std::size_t served_max = std::max<std::size_t>(1, settings_.connections_max * 3 / 4);
  if (std::cmp_greater_equal(std::ranges::count_if(clients_, &Client::is_served), served_max)) {
    co_return co_await answer(client, &head, service_->refuse(kServerIsBusy));
  }
  client->is_served = true;
  client->allow(settings_.service_deadline);
  http::Request request = std::move(head.request);
  head.request = {request.method, {}};
  service_->serve(std::move(request), client->peer(),
                  [this, number = client->number](http::Response reply) {
                    thread_.post([this, number, its = std::move(reply)]() mutable {
                      take_reply(number, std::move(its));
                    });
                  });
  co_await client->wait();
  client->is_served = false;
  std::optional<http::Response> reply = std::exchange(client->reply, std::nullopt);
  if (!reply) {
    co_return false;
  }
  co_return co_await answer(client, &head, *std::move(reply));
}

void HttpExchanges::take_reply(std::uint64_t number, http::Response reply) {
  const auto client = std::ranges::find(clients_, number, &Client::number);
  if (client != clients_.end()) {
    client->reply = std::move(reply);
    client->wake();
  }
}

asio::awaitable<bool> HttpExchanges::read_body(Client* client, http::Head* head,
                                               std::size_t bytes_max) {
  if (head->expects_continue()) {
    co_await client->write(http::kContinue);
  }
  http::Body body(head->body_bytes, bytes_max);
  while (true) {
    std::string_view input = client->received;
    auto taken = body.take(input);
    client->received.erase(0, client->received.size() - input.size());
    body_bytes_ += body.text().size() - std::exchange(client->body_bytes, body.text().size());
    if (client->body_bytes > settings_.head_bytes_max && body_bytes_ > settings_.bodies_bytes_max) {
      taken = fail(kServerIsBusy);
    }
    if (!taken) {
      static_cast<void>(body.release());
      body_bytes_ -= std::exchange(client->body_bytes, 0);
      co_return co_await refuse(client, head, service_->refuse(taken.error()));
    }
    if (body.is_complete()) {
      head->request.body = body.release();
      co_return client->is_open();
    }
    if (!co_await read_more(client)) {
      co_return false;
    }
  }
}

asio::awaitable<bool> HttpExchanges::read_more(Client* client) {
  bool goes_on = co_await client->read();
  if (goes_on && tls_ != nullptr && client->shakes_hands()) {
    goes_on = co_await wait_for_turn(client);
  }
  if (goes_on) {
    goes_on = co_await client->decode(tls_);
  }
  co_return goes_on;
}

asio::awaitable<bool> HttpExchanges::answer(Client* client, const http::Head* head,
                                            http::Response response) {
  probe_.answered(response.status);
  const bool keep_alive = head != nullptr && head->keep_alive;
  if (keep_alive && head->version_1_0) {
    response.fields.push_back({"Connection", "keep-alive"});  // RFC 9112 appendix C.2.2.
  }
  client->allow(settings_.request_deadline);
  const std::string text =
      http::format_response(response, head == nullptr || head->request.method != "HEAD", keep_alive,
                            date_.at(os::SystemWallClock().milliseconds_since_1970()));
  const bool is_sent = co_await client->write(text);
  if (is_sent && !keep_alive) {
    co_await client->linger();
  }
  co_return is_sent&& keep_alive;
}

asio::awaitable<bool> HttpExchanges::refuse(Client* client, http::Head* head,
                                            http::Response response) {
  if (head != nullptr) {
    head->keep_alive = false;
  }
  co_return co_await answer(client, head, std::move(response));
}

}  // namespace godwit::net
