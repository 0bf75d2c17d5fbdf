#include "broker/connector/kinds/rabbitmq/attempt.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <utility>

#include "base/encoding/percent.h"
#include "broker/connector/checks.h"
#include "broker/connector/kinds/rabbitmq/consumer.h"
#include "broker/connector/kinds/rabbitmq/publisher.h"
#include "broker/net/client/client_socket.h"
#include "broker/outbound/reader/files.h"
#include "broker/outbound/url.h"

namespace godwit::rabbitmq {
namespace {

using connector::Definition;
using connector::Port;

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

// Lets `out` finish after `in` has failed.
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

// Each direction has a connection, because RabbitMQ reads no acknowledgement from a blocked one.
// That of `in` outlasts a fault of `out`, because a quorum queue drops a message that has come back
// too often.
class Pair {
 public:
  Pair(const Definition& definition, const outbound::Url& url, Port& port)
      : definition_(definition), url_(url), port_(port) {}

  Outcome run(const outbound::Credentials& credentials) {
    const bool has_out = !definition_.out.empty() || definition_.in.empty();
    auto outcome = has_out ? open(out_, credentials) : Outcome();
    if (outcome && !definition_.in.empty()) {
      outcome = open(in_, credentials);
    }
    while (outcome && !is_stopped_) {
      outcome = turn(credentials);
    }
    return is_stopped_ ? Outcome() : outcome;
  }

 private:
  template <class Kind>
  struct Side {
    Login login;
    std::optional<Kind> direction;
    std::optional<Connection> connection;
  };

  template <class Kind>
  Outcome open(Side<Kind>& side, const outbound::Credentials& credentials) {
    auto login = login_for(definition_, url_, credentials);
    if (!login) {
      return fail(login.error());
    }
    auto socket = net::connect_to(
        {url_.endpoint.host, url_.endpoint.port}, port_.clock(),
        port_.now() + std::chrono::seconds(definition_.timeout_seconds),
        [this](pollfd& one, Instant until) { return wait(until, &one) && turn_in(); });
    if (!socket) {
      return fail(Fault{socket.error().text});
    }
    side.login = *std::move(login);
    side.connection.emplace(std::move(*socket), side.login,
                            side.direction.emplace(definition_, port_), port_);
    return {};
  }

  // A secret may have been replaced since the attempt began.
  Outcome open_out_again(const outbound::Credentials& first) {
    auto fresh = reader::read_credentials(connector::files_of(definition_));
    if (!fresh) {
      return fail(Fault{fresh.error().front().sentence(), true});
    }
    fresh->password = fresh->other_password == first.password ? first.password : fresh->password;
    return open(out_, *fresh);
  }

  bool turn_in() {
    in_outcome_ = in_outcome_ && in_.connection ? in_.connection->turn() : in_outcome_;
    return in_outcome_.has_value();
  }

  Outcome turn(const outbound::Credentials& credentials) {
    Outcome sent = port_.now() >= out_due_ ? open_out_again(credentials) : Outcome();
    out_due_ = out_.connection ? kNever : out_due_;
    sent = out_.connection ? out_.connection->turn() : sent;
    if (is_stopped_ || !turn_in()) {
      if (!is_stopped_ && sent && out_.connection) {
        wind_down(*out_.connection, port_);
      }
      return in_outcome_;
    }
    if (!sent && (!in_.connection || port_.is_trial())) {
      return sent;
    }
    if (!sent) {
      out_.connection.reset();
      out_due_ = port_.out_has_failed(sent.error());
      is_ready_ = false;
    }
    const bool is_ready = out_due_ == kNever && (!out_.connection || out_.direction->is_ready()) &&
                          (!in_.connection || in_.direction->is_ready());
    const bool is_news = is_ready && !std::exchange(is_ready_, true);
    if (is_news) {
      port_.ready();
    }
    pollfd socket = out_.connection ? out_.connection->awaited() : pollfd{-1, 0, 0};
    const Instant due = out_.connection ? out_.connection->next_turn() : out_due_;
    wait(is_news ? port_.now() : due, &socket);
    return {};
  }

  // Waits for the socket and for the connection of `in`.
  bool wait(Instant until, pollfd* socket) {
    std::array awaited{*socket, in_.connection ? in_.connection->awaited() : pollfd{-1, 0, 0}};
    is_stopped_ =
        !port_.wait(in_.connection ? std::min(until, in_.connection->next_turn()) : until, awaited);
    *socket = awaited.front();
    return !is_stopped_;
  }

  const Definition& definition_;
  const outbound::Url& url_;
  Port& port_;
  Side<Publisher> out_;
  Side<Consumer> in_;
  Outcome in_outcome_;
  Instant out_due_ = kNever;  // `out` has failed, and begins again then.
  bool is_ready_ = false;
  bool is_stopped_ = false;
};

}  // namespace

Outcome attempt(const Definition& definition, const outbound::Credentials& credentials,
                Port& port) {
  const auto url = outbound::parse_url(definition.url);
  if (!url) {
    return fail(Fault{"url " + url.error().text, true});
  }
  return Pair(definition, *url, port).run(credentials);
}

}  // namespace godwit::rabbitmq
