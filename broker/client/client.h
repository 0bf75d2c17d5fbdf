// Client is an MQTT client without the network. It takes bytes from the server, and produces bytes
// for the server and events. It speaks 3.1, 3.1.1 and 5.0, keeps the session state across
// connections, and stays within the server's limits.
//
//   connect ─► bytes ─► receive(CONNACK) ─► events.connected ─► publish, subscribe, … ─► disconnect
//      ▲                                                               │
//      └──────────── a new connection; messages in flight are resent ◄─┘ lost
//
// Pure: time is passed in, and `next_deadline` says when `tick` is due. After every call the owner
// writes `output()` to the socket and reports that with `sent`. The owner closes the socket once
// the client is not `open()` and its output is empty. Thread: its owner's. The client neither sends
// nor accepts topic aliases.
//
// A protocol error of the server ends the connection with an event. A call at the wrong time fails
// a CHECK.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "base/bytes.h"
#include "base/containers/fifo.h"
#include "base/containers/thin_vector.h"
#include "base/result.h"
#include "base/time.h"
#include "broker/client/events.h"
#include "broker/client/request_error.h"
#include "broker/client/send_window.h"
#include "broker/client/server_offer.h"
#include "broker/client/settings.h"
#include "broker/mqtt/codec/packet.h"
#include "broker/mqtt/frame.h"
#include "broker/mqtt/types/error.h"

namespace godwit::client {

// The fields are views; `publish` copies the data.
struct OutgoingMessage {
  mqtt::TopicName topic;  // Not empty.
  ByteView payload;
  mqtt::PropertiesView properties;                       // Properties a client may send; 5.0.
  std::optional<std::uint32_t> message_expiry_interval;  // In seconds; 5.0 only.
  mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
  bool retain = false;
};

class Client {
 public:
  // `settings` must have passed `check`.
  explicit Client(ClientSettings settings);
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // The watcher sees each packet that is received or put into the output. It must not call the
  // client.
  using Watcher = std::function<void(mqtt::Sender sender, ByteView packet)>;
  void watch(Watcher watcher) { watcher_ = std::move(watcher); }

  // Sends CONNECT on a new network connection. It must not be called while `open()`.
  void connect(Instant now);

  // Processes bytes from the server and returns how many it consumed. The caller passes an
  // incomplete packet again when more bytes have arrived. Once the client is no longer open, it
  // consumes all bytes.
  [[nodiscard]] std::size_t receive(ByteView input, Instant now, ClientEvents& events);
  // Tells the client that the network connection has ended. Does nothing if the client ended first.
  void lost(ClientEvents& events);

  // Handles timeouts. Call it at `next_deadline` or later; an earlier call does nothing.
  void tick(Instant now, ClientEvents& events);
  [[nodiscard]] Instant next_deadline() const;

  // Returns the bytes to write to the socket. The view is valid until the next call.
  [[nodiscard]] ByteView output() const { return ByteView(output_).subspan(output_begin_); }
  // Reports that the socket has taken the first `count` bytes of `output()`.
  void sent(std::size_t count, Instant now);

  // These functions send requests. Each reply is an event with the id returned here. A QoS 0
  // publish has no reply and returns kNoPacketId. Filters and messages may be temporaries.
  [[nodiscard]] Result<mqtt::PacketId, RequestError> publish(const OutgoingMessage& message,
                                                             Instant now);
  // `requests` must not be empty. A `subscription_identifier` of 0 means none.
  [[nodiscard]] Result<mqtt::PacketId, RequestError> subscribe(
      std::span<const mqtt::FilterRequest> requests, std::uint32_t subscription_identifier,
      Instant now, Bytes properties = {});
  [[nodiscard]] Result<mqtt::PacketId, RequestError> unsubscribe(
      std::span<const mqtt::TopicFilter> filters, Instant now);
  // Acknowledges a QoS 1 message of this connection, if the client acknowledges late. Its PUBACK
  // waits for those of all earlier messages (MQTT-4.6.0-2). An unknown id is ignored. `reason` must
  // be a code of PUBACK, and only 5.0 carries it.
  void acknowledge(mqtt::PacketId id, Instant now,
                   mqtt::ReasonCode reason = mqtt::ReasonCode::kSuccess);
  // Does the same without waiting, for a server that takes PUBACKs in any order, as Godwit does.
  void acknowledge_at_once(mqtt::PacketId id, Instant now, mqtt::ReasonCode reason);
  // Ends the connection with DISCONNECT. In 5.0, kDisconnectWithWill makes the server publish the
  // will anyway.
  void disconnect(mqtt::ReasonCode reason = mqtt::ReasonCode::kSuccess);

  // Returns true from `connect` until the connection ends.
  [[nodiscard]] bool open() const { return !std::holds_alternative<Ended>(state_); }
  // Returns true from CONNACK until the connection ends.
  [[nodiscard]] bool online() const { return std::holds_alternative<Online>(state_); }
  // Returns the server's limits from the last CONNACK.
  [[nodiscard]] const ServerOffer& offer() const { return offer_; }
  // Returns the configured client id, or the id that the server has assigned.
  [[nodiscard]] const std::string& client_id() const { return client_id_; }
  // Returns the number of outgoing QoS 1 and 2 messages in flight.
  [[nodiscard]] std::size_t in_flight() const { return window_.size(); }

 private:
  struct Ended {};
  struct AwaitingConnack {
    Instant deadline;
    bool clean_start;
  };
  struct Online {
    Duration ping_after;  // 0 means no keep alive.
    Instant last_packet;  // Time at which we last sent a packet.
    Instant pingresp_due = kNever;
  };
  struct Request {
    mqtt::PacketId packet_id;
    mqtt::PacketType type;  // SUBSCRIBE or UNSUBSCRIBE.
    std::size_t filters = 0;
  };
  struct Unacknowledged {
    mqtt::PacketId packet_id;
    bool is_done = false;
    mqtt::ReasonCode reason = mqtt::ReasonCode::kSuccess;
  };
  struct Incoming;  // Handles one received packet; see client_receive.cc.

  [[nodiscard]] bool is_v5() const { return mqtt::is_v5(version_); }
  [[nodiscard]] std::optional<RequestError> refusal_of(const OutgoingMessage& message) const;
  [[nodiscard]] std::optional<RequestError> refusal_of(
      std::span<const mqtt::FilterRequest> requests, std::uint32_t subscription_identifier) const;
  [[nodiscard]] std::optional<RequestError> request_refusal() const;
  [[nodiscard]] mqtt::PacketId next_message_id();
  [[nodiscard]] mqtt::PacketId next_request_id();
  [[nodiscard]] bool awaits_answer(mqtt::PacketId id) const;
  // Appends a packet to the output.
  template <class Packet>
  void send(const Packet& packet, Instant now);
  // Appends a request to the output, unless it exceeds the server's Maximum Packet Size.
  template <class Packet>
  Result<mqtt::PacketId, RequestError> send_request(const Packet& packet, Request request,
                                                    Instant now);
  // Shows the watcher the packet that begins at this offset of the output.
  void show_sent(std::size_t begin) const;
  void end();
  void end_unanswering(std::string_view what, ClientEvents& events);

  std::string client_id_;
  const ClientLimits limits_;
  const mqtt::ProtocolVersion version_;
  const bool acknowledges_late_;
  const bool never_releases_;
  std::unique_ptr<ClientSettings> settings_;  // Null after the CONNACK, with `connects_once`.
  std::variant<Ended, AwaitingConnack, Online> state_;
  ServerOffer offer_;
  Watcher watcher_;
  Bytes output_;
  std::size_t output_begin_ = 0;

  // These fields are the session state (section 4.1). `is_resumable_` says whether we expect the
  // server to hold the session too.
  bool is_resumable_ = false;
  SendWindow window_;
  // This sorted list has the QoS 2 ids that are received and not yet released (MQTT-4.3.3-10).
  ThinVector<mqtt::PacketId> unreleased_;

  // These fields belong to the current connection.
  std::size_t unfinished_received_ = 0;  // Ids in `unreleased_` that count against our maximum.
  std::vector<Request> requests_;
  Fifo<Unacknowledged> unacknowledged_;  // In the order of arrival.
  std::uint16_t last_id_ = 0;
};
// The HTTP door has a client for each stream.
static_assert(sizeof(Client) <= 400);

}  // namespace godwit::client
