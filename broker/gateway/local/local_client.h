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
#include "broker/gateway/local/local_connection.h"

namespace godwit::gateway {

class LocalClient : public LocalConnection, protected client::ClientEvents {
 public:
  struct Needs {
    LocalContext& context;
    front::ConnectionIndex index;
    client::ClientSettings settings;
  };
  explicit LocalClient(Needs needs);
  ~LocalClient() override = default;

  void receive(front::Front& front, front::Turn& turn) override;
  void lost() override { mqtt_.lost(*this); }
  // A client without requests ends when it has been idle for long.
  void sweep() override;

  [[nodiscard]] bool is_open() const override { return mqtt_.open(); }
  [[nodiscard]] bool is_online() const { return mqtt_.online(); }
  // Returns false if a new request must log in anew.
  [[nodiscard]] bool is_current() const { return is_open() && !is_retired_ && has_fresh_login(); }
  // Makes the client end with its present requests.
  void retire() { is_retired_ = true; }

 protected:
  // Reports that a login or a subscription is refused, or that the front has ended the connection.
  virtual void failed(mqtt::ReasonCode reason, std::string_view text) = 0;
  [[nodiscard]] bool has_access_changed() const {
    return access_version_ != gateway_port().access_version();
  }
  [[nodiscard]] bool has_fresh_login() const {
    return now() < fresh_until_ && !has_access_changed() &&
           gateway_port().can_reuse_login(index(), now());
  }
  void note_use() { used_ = now(); }
  // This is called when the front has taken or given bytes.
  virtual void go_on() {}
  // While this is false, output stays in the front, where the limits of a slow subscriber apply.
  [[nodiscard]] virtual bool takes_output() const { return true; }
  // Reports that the latest SUBSCRIBE is granted.
  virtual void granted() {}

  [[nodiscard]] Result<void, client::RequestError> subscribe(std::span<const std::string> filters,
                                                             mqtt::SubscriptionOptions options,
                                                             Bytes properties = {});
  // Disconnects. The client is destroyed in the next turn.
  void disconnect();

  [[nodiscard]] client::Client& protocol() { return mqtt_; }

  void refused(const client::Refusal& refusal) override;
  void message(const mqtt::Publish& /*message*/) override {}
  void published(mqtt::PacketId /*id*/, mqtt::ReasonCode /*reason*/) override {}
  void discarded(mqtt::PacketId /*id*/) override {}
  void subscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void unsubscribed(mqtt::PacketId /*id*/, ByteView /*reason_codes*/) override {}
  void disconnected(const client::Ending& ending) override { failed(ending.reason, ending.text); }

 private:
  void send(front::Front& front, front::Turn& turn) override;
  void take(ByteView bytes);

  client::Client mqtt_;
  Bytes unfinished_;  // This is the beginning of a packet from the front.
  const Instant fresh_until_;
  Instant used_;
  const std::uint32_t access_version_;
  mqtt::PacketId subscribe_id_;
  bool is_retired_ = false;
};

}  // namespace godwit::gateway
