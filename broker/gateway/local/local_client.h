// A LocalClient is an MQTT 5.0 client on a connection of the front that has no socket. Logins,
// rules, limits and the meaning of PUBACK thus apply to a gateway as to any client.
//
// This class moves the bytes and ends the connection. A gateway's subclasses serve its requests.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "broker/client/client.h"
#include "broker/front/front.h"
#include "broker/gateway/local/context.h"

namespace godwit::gateway {

class LocalClient : protected client::ClientEvents {
 public:
  struct Needs {
    LocalContext& context;
    front::ConnectionIndex index;
    client::ClientSettings settings;
  };
  explicit LocalClient(Needs needs);
  ~LocalClient() override = default;

  // LocalClients calls these for a client that is due, that has output in the front, and that the
  // front has closed.
  void send(front::Front& front, front::Turn& turn);
  void receive(front::Front& front, front::Turn& turn);
  void lost() { mqtt_.lost(*this); }
  // Makes LocalClients call `send` in the next turn.
  void wake();
  // LocalClients calls this once after `poll_later`, before it flushes sockets.
  void poll(front::Front& front, front::Turn& turn);
  void sweep();

  [[nodiscard]] bool is_open() const { return mqtt_.open(); }
  [[nodiscard]] bool is_online() const { return mqtt_.online(); }
  // A client without requests ends when it has been idle for long.
  [[nodiscard]] virtual bool has_requests() const = 0;
  // Returns false if a new request must log in anew.
  [[nodiscard]] bool is_current() const {
    return is_open() && now() < current_until_ && access_version_ == context_.port.access_version();
  }
  // Makes the client end with its present requests.
  void retire() { current_until_ = now(); }

 protected:
  // Reports that a login or a subscription is refused, or that the front has ended the connection.
  virtual void failed(mqtt::ReasonCode reason, std::string_view text) = 0;
  void note_use() { used_ = now(); }
  // This is called when the front has taken or given bytes.
  virtual void go_on() {}
  // While this is false, output stays in the front, where the limits of a slow subscriber apply.
  [[nodiscard]] virtual bool takes_output() const { return true; }
  // Reports that the latest SUBSCRIBE is granted.
  virtual void granted() {}

  [[nodiscard]] Result<void, client::RequestError> subscribe(std::span<const std::string> filters,
                                                             mqtt::SubscriptionOptions options);
  // Disconnects. The client is destroyed in the next turn.
  void disconnect();
  void poll_later();

  [[nodiscard]] client::Client& protocol() { return mqtt_; }
  [[nodiscard]] Instant now() const { return context_.now; }
  [[nodiscard]] front::ConnectionIndex index() const { return index_; }

  void refused(const client::Refusal& refusal) override;
  void message(const mqtt::Publish& /*message*/) override {}
  void published(mqtt::PacketId /*id*/, mqtt::ReasonCode /*reason*/) override {}
  void discarded(mqtt::PacketId /*id*/) override {}
  void subscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void unsubscribed(mqtt::PacketId /*id*/, ByteView /*reason_codes*/) override {}
  void disconnected(const client::Ending& ending) override { failed(ending.reason, ending.text); }

 private:
  void take(ByteView bytes);

  LocalContext& context_;
  client::Client mqtt_;
  Bytes unfinished_;  // This is the beginning of a packet from the front.
  Instant current_until_;
  Instant used_;
  const front::ConnectionIndex index_;
  const std::uint32_t access_version_;
  mqtt::PacketId subscribe_id_;
  bool is_due_ = false;
  bool is_polled_ = false;
};

}  // namespace godwit::gateway
