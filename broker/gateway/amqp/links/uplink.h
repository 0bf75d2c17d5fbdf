// An Uplink is one MQTT connection to the broker. Its owner looks at its state in each round.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "broker/client/client.h"
#include "broker/gateway/amqp/common/refusal.h"
#include "broker/gateway/amqp/links/clearance.h"
#include "broker/gateway/amqp/links/context.h"

namespace godwit::amqp {

// `what` names the request, such as "the message".
[[nodiscard]] Refusal refusal_of(mqtt::ReasonCode code, std::string_view what);
[[nodiscard]] Refusal refusal_of(client::RequestError error);

// Returns the settings for a clean session of the connection's user.
[[nodiscard]] client::ClientSettings client_settings(const Context& context, std::string client_id);

class Uplink final : private client::ClientEvents {
 public:
  // Opens the connection. The destructor does not close it, because it may not call the port.
  Uplink(Context& context, client::ClientSettings settings);
  ~Uplink() override { context_.uplinks.erase(id_); }

  void receive(ByteView bytes);
  void lost();
  // Handles the client's deadlines, and writes its output to the port.
  void flush();
  void pause(bool is_paused);
  // Sends the PUBACK of a QoS 1 message in this round, whatever came before that message.
  void acknowledge(mqtt::PacketId id, mqtt::ReasonCode reason = mqtt::ReasonCode::kSuccess);
  void close(bool ends_session = false);

  [[nodiscard]] client::Client& client() { return client_; }
  [[nodiscard]] Clearance& clearance() { return clearance_; }
  [[nodiscard]] const std::optional<Refusal>& failure() const { return failure_; }
  [[nodiscard]] bool is_subscribed() const { return is_subscribed_; }
  [[nodiscard]] bool has_new_session() const { return has_new_session_; }
  // The CONNACK has come, and said that the session has no subscription.
  [[nodiscard]] bool has_empty_session() const { return has_empty_session_; }
  [[nodiscard]] std::size_t unacknowledged() const { return unacknowledged_; }
  [[nodiscard]] std::size_t unread_bytes() const { return input_.size(); }

  // These handlers must not destroy the uplink.
  std::function<void(const mqtt::Publish&)> on_message;
  std::function<void(mqtt::PacketId, mqtt::ReasonCode)> on_published;

 private:
  void collect_output();

  void connected(const client::Connected& event) override;
  void refused(const client::Refusal& refusal) override;
  void message(const mqtt::Publish& publish) override;
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override { on_published(id, reason); }
  void discarded(mqtt::PacketId /*id*/) override {}
  void subscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void unsubscribed(mqtt::PacketId /*id*/, ByteView /*reason_codes*/) override {}
  void disconnected(const client::Ending& ending) override;

  Context& context_;
  const MqttId id_;
  client::Client client_;
  Clearance clearance_{context_.port, id_};
  Bytes input_;
  Bytes output_;
  std::size_t unacknowledged_ = 0;  // This many messages have had no PUBACK.
  std::optional<Refusal> failure_;
  bool is_open_ = true;
  bool is_paused_ = false;
  bool is_subscribed_ = false;
  bool has_new_session_ = false;
  bool has_empty_session_ = false;
};

}  // namespace godwit::amqp
