// The test acts as this client's server. It exchanges packets and reads the events as texts.
#pragma once

#include <chrono>
#include <functional>
#include <initializer_list>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/client/client.h"
#include "broker/mqtt/codec/decoder.h"
#include "broker/mqtt/codec/encoder.h"

namespace godwit::client::test {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Records each event as one line: "message t hello qos=1", "published 3 success".
class RecordedEvents : public ClientEvents {
 public:
  void connected(const Connected& connected) override;
  void refused(const Refusal& refusal) override;
  void message(const mqtt::Publish& message) override;
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override;
  void discarded(mqtt::PacketId id) override;
  void subscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void unsubscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void disconnected(const Ending& ending) override;

  // Returns all lines since the last call.
  std::vector<std::string> take() { return std::exchange(lines_, {}); }

  std::function<void(const mqtt::Publish&)> on_message;  // Runs after the line is recorded.

 private:
  std::vector<std::string> lines_;
};

// Holds a packet of the client, and the bytes that its views point to.
struct SentPacket {
  std::shared_ptr<const Bytes> bytes;
  mqtt::Packet packet;
};

class Session {
 public:
  explicit Session(const ClientSettings& settings = {});

  // Sends CONNECT and receives a successful CONNACK with these properties.
  void connect(const Bytes& connack_properties = {}, bool session_present = false);
  void begin() { client.connect(now); }
  // Receives bytes or a packet from the server, after any bytes that are left from earlier.
  void receive_raw(ByteView bytes);
  template <class Packet>
  void receive(const Packet& packet) {
    Bytes bytes;
    mqtt::encode(packet, version, bytes);
    receive_raw(bytes);
  }
  void advance(Duration duration);  // Ticks at each deadline on the way.
  void drop();                      // The network fails.

  // Returns the client's packets since the last call, as if the socket had taken them.
  std::vector<mqtt::Packet> sent();
  // Returns the only packet that was sent, which must be of this kind.
  template <class Packet>
  Packet only_sent() {
    const std::vector<mqtt::Packet> packets = sent();
    if (packets.size() != 1) {
      throw std::runtime_error(std::to_string(packets.size()) + " packets were sent");
    }
    return std::get<Packet>(packets[0]);
  }
  Result<mqtt::PacketId, RequestError> publish(mqtt::Qos qos, std::string_view payload = "hello",
                                               bool retain = false);
  Result<mqtt::PacketId, RequestError> subscribe(std::string_view filter,
                                                 mqtt::SubscriptionOptions options = {},
                                                 std::uint32_t identifier = 0);

  Client client;
  RecordedEvents events;
  mqtt::ProtocolVersion version;
  Instant now{seconds(1'000)};

 private:
  Bytes unread_;
  std::vector<std::shared_ptr<const Bytes>> kept_;
};

using Lines = std::vector<std::string>;

[[nodiscard]] ClientSettings v311();
// Returns the settings of a persistent session.
[[nodiscard]] ClientSettings kept();
[[nodiscard]] Bytes properties(
    std::initializer_list<std::pair<mqtt::PropertyId, std::uint32_t>> numbers);
[[nodiscard]] mqtt::Publish from_server(mqtt::Qos qos, std::uint16_t id,
                                        std::string_view payload = "hello");
[[nodiscard]] mqtt::PublishAck ack(mqtt::PacketType type, std::uint16_t id,
                                   mqtt::ReasonCode reason = mqtt::ReasonCode::kSuccess);

inline constexpr mqtt::Qos kQos0 = mqtt::Qos::kAtMostOnce;
inline constexpr mqtt::Qos kQos1 = mqtt::Qos::kAtLeastOnce;
inline constexpr mqtt::Qos kQos2 = mqtt::Qos::kExactlyOnce;

}  // namespace godwit::client::test
