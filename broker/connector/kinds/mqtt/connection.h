// A Connection joins the port to the remote broker, from the TCP handshake to the end. Each turn of
// its loop makes one wait, one read and one batch of writes. Thread: the connector's.
#pragma once

#include <cstdint>
#include <optional>

#include "broker/access/crypto/kernel_random.h"
#include "broker/connector/kinds/mqtt/inbound.h"
#include "broker/connector/kinds/mqtt/outbound.h"
#include "broker/connector/kinds/mqtt/remote.h"
#include "broker/connector/kinds/mqtt/subscriptions.h"
#include "broker/net/client/client_connection.h"

namespace godwit::bridge {

// The caller calls either `carry` or `knock`, once.
class Connection final : private client::ClientEvents {
 public:
  Connection(const Remote& remote, Dialect dialect, connector::Port& port);

  [[nodiscard]] End carry();
  // Logs in and leaves. Returns nothing if that has worked.
  [[nodiscard]] std::optional<End> knock();

 private:
  void log_in();
  void exchange();
  // Reports to the port when the remote broker has granted all filters.
  void subscribe();
  void leave();
  void flush();
  void turn(Instant until);
  // The first fault counts.
  void give_up(std::optional<outbound::Fault> fault, End::Kind kind = End::Kind::kFault);
  void check_offer();
  void check_session(bool is_present);

  void connected(const client::Connected& connected) override;
  void refused(const client::Refusal& refusal) override;
  void message(const mqtt::Publish& message) override;
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override;
  void discarded(mqtt::PacketId /*id*/) override {}
  void subscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void unsubscribed(mqtt::PacketId /*id*/, ByteView /*reason_codes*/) override {}
  void disconnected(const client::Ending& ending) override;

  const Remote& remote_;
  const Dialect dialect_;
  const Duration timeout_;
  connector::Port& port_;
  Outbound outbound_;
  Inbound inbound_;
  Subscriptions subscriptions_;
  crypto::KernelRandom random_;
  client::Client client_;
  net::ClientConnection socket_;
  Instant now_;  // The last wait ended then.
  std::optional<End> end_;
  Instant subscribe_by_ = kNever;
  bool is_ready_ = false;
  bool is_knocking_ = false;
  bool has_connack_ = false;
  bool has_left_qos2_ = false;  // The output has a PUBREC for a message that was not taken.
};

}  // namespace godwit::bridge
