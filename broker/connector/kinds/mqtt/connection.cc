#include "broker/connector/kinds/mqtt/connection.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>
#include <utility>

namespace godwit::bridge {

using outbound::Fault;

namespace {

// A remote broker that is behind sends its PUBACKs one by one. Each would wake this thread and then
// a front, so the bridge lets them gather, for less time than the broker needs for its messages.
void let_answers_gather(std::size_t in_flight) {
  constexpr std::size_t kInFlightLeast = 64;
  constexpr std::size_t kCountedMax = 1'000;
  constexpr std::chrono::microseconds kForEach(2);
  if (in_flight >= kInFlightLeast) {
    std::this_thread::sleep_for(kForEach * std::min(in_flight, kCountedMax));
  }
}

}  // namespace

Connection::Connection(const Remote& remote, Dialect dialect, connector::Port& port)
    : remote_(remote),
      dialect_(dialect),
      timeout_(std::chrono::seconds(remote.definition.timeout_seconds)),
      port_(port),
      outbound_(remote.definition, port),
      inbound_(remote.definition, port),
      subscriptions_(remote, port, dialect == Dialect::kMqtt5),
      client_(remote.settings_for(dialect)),
      socket_(client_, *this, port.clock(), net::make_client_stream(remote.layers, random_)),
      now_(port.now()) {}

End Connection::carry() {
  log_in();
  if (!end_) {
    exchange();
  }
  leave();
  return *end_;
}

std::optional<End> Connection::knock() {
  is_knocking_ = true;
  log_in();
  leave();
  return end_;
}

void Connection::log_in() {
  const auto wait = [this](pollfd& socket, Instant until) {
    if (!port_.wait(until, {&socket, 1})) {
      end_ = End{};
    }
    return !end_;
  };
  auto socket = net::connect_to(remote_.address, port_.clock(), now_ + timeout_, wait);
  if (!socket) {
    return give_up(Fault{socket.error().text});
  }
  socket_.open(*std::move(socket));
  while (!end_ && !has_connack_) {
    turn(kNever);
  }
}

void Connection::subscribe() {
  // The SUBACK may stand behind the session's backlog.
  if (subscribe_by_ == kNever || inbound_.is_full() || inbound_.owes_answers()) {
    subscribe_by_ = now_ + timeout_;
  }
  give_up(subscriptions_.send(client_, now_));
  if (subscriptions_.are_granted()) {
    subscribe_by_ = kNever;
    if (!end_ && !std::exchange(is_ready_, true)) {
      port_.ready();
    }
  } else if (now_ >= subscribe_by_) {
    give_up(Fault{"the remote broker is silent: no SUBACK in time"});
  }
}

void Connection::exchange() {
  // The remote broker's retained messages must not replace changes that wait here.
  const bool sends_first = remote_.definition.copy_retained && remote_.routes.overlap();
  bool is_connected = false;
  while (!end_) {
    if (now_ >= outbound_.deadline()) {
      return give_up(Fault{fmt::format("the remote broker is silent: no PUBACK within {} s",
                                       remote_.definition.timeout_seconds)});
    }
    if ((sends_first || subscriptions_.are_granted()) && !std::exchange(is_connected, true)) {
      port_.connected();
    }
    if (!sends_first || port_.has_caught_up()) {
      subscribe();
    }
    inbound_.advance(client_, now_);
    const bool has_more = !end_ && is_connected && outbound_.send(client_, now_);
    flush();
    if (!has_more && !socket_.has_output() && !inbound_.owes_answers()) {
      let_answers_gather(outbound_.in_flight());
    }
    const bool goes_on = end_ || (has_more && !socket_.has_output());
    turn(goes_on ? now_ : std::min(outbound_.deadline(), subscribe_by_));
  }
}

// Without their PUBACKs, each attempt that fails on the way out would take in the same messages.
void Connection::leave() {
  const Instant deadline = now_ + std::chrono::seconds(2);
  while (end_ && end_->kind != End::Kind::kDone && client_.online() && now_ < deadline) {
    inbound_.advance(client_, now_);
    if (!inbound_.owes_answers()) {
      break;
    }
    turn(deadline);
  }
  client_.disconnect();
  flush();
}

void Connection::flush() {
  if (!inbound_.holds_output() && !has_left_qos2_) {
    socket_.flush();
  }
}

void Connection::turn(Instant until) {
  flush();
  pollfd awaited = socket_.awaited();
  const int unwanted =
      (inbound_.is_full() ? POLLIN : 0) | (inbound_.holds_output() || has_left_qos2_ ? POLLOUT : 0);
  awaited.events = static_cast<short>(awaited.events & ~unwanted);
  if (!port_.wait(std::min(until, client_.next_deadline()), {&awaited, 1})) {
    end_ = End{};
    return;
  }
  now_ = port_.now();
  socket_.serve(awaited.revents);
}

void Connection::give_up(std::optional<Fault> fault, End::Kind kind) {
  if (fault && !end_) {
    if (inbound_.is_full()) {
      fault->text += " (it was not read, because this broker takes no more of its messages)";
    }
    end_ = End{kind, *std::move(fault)};
  }
}

void Connection::connected(const client::Connected& connected) {
  has_connack_ = true;
  check_session(connected.session_present);
  if (!is_knocking_) {
    check_offer();
    Via outward = Via::outward(port_.cluster_name(), remote_.definition.name, connected.properties);
    inbound_.begin(outward.reversed());
    outbound_.begin(std::move(outward), version_of(dialect_), client_.offer());
  }
}

void Connection::check_session(bool is_present) {
  const std::uint32_t asked = remote_.settings.session_expiry_seconds;
  if (const auto kept = client_.offer().session_expiry_seconds.value_or(asked); kept < asked) {
    port_.warn(fmt::format("the remote broker keeps the session for only {} s of an outage", kept));
  }
  if (asked != 0 && !is_present) {
    port_.warn(
        "the remote broker has no session of this bridge; unless this is the first connection, the "
        "messages that waited there are lost");
  }
}

void Connection::check_offer() {
  const connector::Definition& definition = remote_.definition;
  // Even without `out`, the queue may hold messages of an earlier definition.
  if (client_.offer().maximum_qos == mqtt::Qos::kAtMostOnce) {
    if (definition.topics.empty()) {
      give_up(Fault{
          "the remote broker offers only QoS 0, so no message would be safe; `topics` accepts that",
          true});
    } else if (std::ranges::count(remote_.routes.out(), mqtt::Qos::kAtLeastOnce,
                                  &connector::Way::qos) > 0) {
      port_.warn("the remote broker offers only QoS 0, so messages may be lost on their way out");
    }
  }
  if (dialect_ == Dialect::kMqtt311 && definition.try_private) {
    port_.warn(
        "the remote broker knows no bridges, so new messages come in without RETAIN, and topics "
        "that go both ways come back once");
  } else if (dialect_ == Dialect::kMqtt311 && remote_.routes.overlap()) {
    give_up(
        Fault{"the remote broker speaks only MQTT 3.1.1, which would send messages back because "
              "`in` and `out` overlap; see try_private",
              true});
  } else if (dialect_ != Dialect::kMqtt5 && definition.protocol == "auto") {
    port_.warn(
        "the remote broker speaks only MQTT 3.1.1, which has no properties and acknowledges what "
        "it denies; protocol = \"3.1.1\" ends this warning");
  }
}

void Connection::refused(const client::Refusal& refusal) {
  const bool is_version = refusal.reason == mqtt::ReasonCode::kUnsupportedProtocolVersion;
  give_up(fault_of("refuses the connection", refusal.reason, refusal.text),
          is_version ? End::Kind::kOtherVersion : End::Kind::kFault);
}

void Connection::message(const mqtt::Publish& message) {
  if (end_ || is_knocking_ || port_.is_trial()) {
    has_left_qos2_ = has_left_qos2_ || message.qos == mqtt::Qos::kExactlyOnce;
  } else {
    inbound_.take(message, subscriptions_.admission_of(message));
  }
}

void Connection::published(mqtt::PacketId id, mqtt::ReasonCode reason) {
  if (!end_) {
    end_ = outbound_.answered(id, reason, now_);
  }
}

void Connection::subscribed(mqtt::PacketId id, ByteView reason_codes) {
  give_up(subscriptions_.answered(id, static_cast<mqtt::ReasonCode>(reason_codes.front())));
}

void Connection::disconnected(const client::Ending& ending) {
  Fault fault = fault_of(ending, socket_.loss());
  End::Kind kind = End::Kind::kFault;
  if (!has_connack_ && !fault.is_lasting && ending.by != client::EndedBy::kUnanswering) {
    kind = End::Kind::kNoConnack;
  } else if (!end_ && outbound_.ended(cause_of(ending), fault)) {
    kind = End::Kind::kInquiry;
  }
  give_up(std::move(fault), kind);
}

}  // namespace godwit::bridge
