#include "broker/connector/kinds/rabbitmq/attempt.h"

#include <algorithm>
#include <chrono>
#include <list>
#include <utility>
#include <vector>

#include "base/encoding/percent.h"
#include "broker/connector/kinds/rabbitmq/consumer.h"
#include "broker/connector/kinds/rabbitmq/publisher.h"
#include "broker/net/client/client_socket.h"
#include "broker/outbound/reader/files.h"
#include "broker/outbound/url.h"

namespace godwit::rabbitmq {
namespace {

using connector::Definition;
using connector::Port;
using Directions = std::vector<std::unique_ptr<Direction>>;

constexpr std::size_t kLoginBytesMax = std::size_t{64} << 10U;
constexpr Duration kLeavingMax = std::chrono::seconds(5);

// connector::obstacle_of has checked the names.
Result<Login, Fault> login_for(const Definition& definition, const outbound::Url& url,
                               const outbound::Credentials& credentials) {
  Login login;
  login.virtual_host = percent_decoded(url.path.size() > 1 ? url.path.substr(1) : "/").value();
  login.name = "godwit-" + definition.name;
  login.timeout_seconds = definition.timeout_seconds;
  login.mechanism = definition.password_file.empty() ? "EXTERNAL" : "PLAIN";
  if (!definition.password_file.empty()) {
    const std::string& user = definition.user.empty() ? url.user : definition.user;
    login.response = '\0' + user + '\0' + credentials.password;
  }
  if (login.response.size() > kLoginBytesMax) {
    return fail(Fault{"user and password are longer than 64 KiB", true});
  }
  if (url.scheme == "amqps") {
    const auto tls = reader::context_of(credentials.tls, url.endpoint.host);
    if (!tls) {
      return fail(tls.error());
    }
    login.tls = *tls;
  }
  return login;
}

// Lets one direction finish after the other has failed.
void wind_down(Connection& connection, Port& port) {
  connection.direction().leave();
  const Instant end = port.now() + kLeavingMax;
  while (connection.turn() && !connection.direction().has_left() && port.now() < end) {
    pollfd socket = connection.awaited();
    if (!port.wait(std::min(end, connection.next_turn()), {&socket, 1})) {
      return;
    }
  }
}

Outcome carry(std::list<Connection>& connections, const Directions& directions, Port& port) {
  bool is_ready = false;
  std::vector<pollfd> awaited;
  while (true) {
    awaited.clear();
    Instant until = kNever;
    for (Connection& connection : connections) {
      auto outcome = connection.turn();
      if (!outcome && connections.size() > 1) {
        wind_down(&connection == &connections.front() ? connections.back() : connections.front(),
                  port);
      }
      if (!outcome) {
        return outcome;
      }
      awaited.push_back(connection.awaited());
      until = std::min(until, connection.next_turn());
    }
    if (!is_ready && std::ranges::all_of(directions, &Direction::is_ready)) {
      is_ready = true;
      port.ready();
      until = port.now();
    }
    if (!port.wait(until, awaited)) {
      return {};
    }
  }
}

}  // namespace

Outcome attempt(const Definition& definition, const outbound::Credentials& credentials,
                Port& port) {
  const auto url = outbound::parse_url(definition.url);
  if (!url) {
    return fail(Fault{"url " + url.error().text, true});
  }
  const auto login = login_for(definition, *url, credentials);
  if (!login) {
    return fail(login.error());
  }
  Directions directions;
  if (!definition.out.empty() || definition.in.empty()) {
    directions.push_back(std::make_unique<Publisher>(definition, port));
  }
  if (!definition.in.empty()) {
    directions.push_back(std::make_unique<Consumer>(definition, port));
  }
  bool goes_on = true;
  const net::ConnectWait wait = [&](pollfd& socket, Instant until) {
    goes_on = port.wait(until, {&socket, 1});
    return goes_on;
  };
  // Each direction has a connection, because RabbitMQ reads no acknowledgement from a blocked one.
  std::list<Connection> connections;
  for (const auto& direction : directions) {
    auto socket =
        net::connect_to({url->endpoint.host, url->endpoint.port}, port.clock(),
                        port.now() + std::chrono::seconds(definition.timeout_seconds), wait);
    if (!socket) {
      return goes_on ? fail(Fault{socket.error().text}) : Outcome();
    }
    connections.emplace_back(std::move(*socket), *login, *direction, port);
  }
  return carry(connections, directions, port);
}

}  // namespace godwit::rabbitmq
