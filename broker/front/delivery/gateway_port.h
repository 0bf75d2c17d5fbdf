// GatewayPort gives a gateway (broker/gateway) what it needs of a front besides MQTT.
//
// A gateway's socket has a connection in the state AtGateway. The front never sees its input, but
// holds its output, so that one memory budget and one way to flush and close apply to all sockets.
//
// Thread: the front's. Pure.
#pragma once

#include <string_view>
#include <utility>

#include "broker/front/common/settings.h"
#include "broker/front/delivery/throttle.h"
#include "broker/front/delivery/wire.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {

class GatewayPort {
 public:
  GatewayPort(const FrontSettings& settings, ConnectionTable& connections, Wire& wire,
              FrontProbe& probe, Throttle& throttle)
      : settings_(settings),
        connections_(connections),
        wire_(wire),
        probe_(probe),
        throttle_(throttle) {}

  [[nodiscard]] const FrontSettings& settings() const { return settings_; }
  [[nodiscard]] const Connection& at(ConnectionIndex index) const { return connections_.at(index); }

  void write(ConnectionIndex socket, std::string_view text) {
    if (!text.empty()) {
      wire_.append(connections_.at(socket), as_bytes(text));
    }
  }
  void set_reading(ConnectionIndex socket, bool reads) {
    if (!std::exchange(std::get<AtGateway>(connections_.at(socket).state).reads, reads) && reads) {
      wire_.effect(ResumeInput{socket});
    }
  }
  void close(ConnectionIndex socket) {
    connections_.at(socket).state = Closed{};
    wire_.effect(CloseConnection{socket});
  }

  // Returns true if a client has taken all retained messages of its QoS 0 subscriptions. MQTT has
  // no packet that says so.
  [[nodiscard]] bool has_all_retained(ConnectionIndex client) const {
    const SessionSlot* slot = at(client).slot();
    return slot != nullptr && slot->retained_reads == nullptr && !at(client).silenced &&
           at(client).write_buffer.empty();
  }

  // Throttle::charge_request describes this call.
  [[nodiscard]] std::uint32_t charge(ConnectionIndex client, std::size_t bytes, Instant now) {
    return throttle_.charge_request(client, bytes, now);
  }

  // Counts a message that the gateway has held for this client, and does not deliver.
  void dropped(ConnectionIndex client, mqtt::TopicName topic, DropReason reason) {
    probe_.message_dropped(reason);
    if (probe_.traces() != nullptr) {
      probe_.traces()->note_drop({client_id_of(at(client)), at(client).address, topic},
                                 name_of(reason));
    }
  }

  // The end of a login counts milliseconds since 1970, and 0 means none. No new request may use a
  // login after its end, although the front may disconnect the client later.
  [[nodiscard]] std::uint64_t login_end(ConnectionIndex client) const {
    return login_end_of(at(client)).milliseconds_since_1970;
  }
  [[nodiscard]] bool has_passed(std::uint64_t end) const {
    return end != 0 && settings_.milliseconds_since_1970() >= end;
  }

  // This number changes with the users or the rules. A login from before is not used again.
  [[nodiscard]] std::uint32_t access_version() const { return access_version_; }
  void access_changed() { ++access_version_; }

 private:
  const FrontSettings& settings_;
  ConnectionTable& connections_;
  Wire& wire_;
  FrontProbe& probe_;
  Throttle& throttle_;
  std::uint32_t access_version_ = 0;
};

}  // namespace godwit::front
