// A LocalClient is an MQTT 5.0 client on a connection of the front that has no socket. Logins,
// rules, limits and the meaning of PUBACK thus apply to a door as to any client.
//
// This class moves the bytes and ends the connection. Each subclass serves one kind of request.
#pragma once

#include <span>
#include <string>

#include "broker/client/client.h"
#include "broker/front/front.h"
#include "broker/net/door/http/connection.h"

namespace godwit::net {

class LocalClient : public Responder, protected client::ClientEvents {
 public:
  struct Needs {
    DoorContext& context;
    front::ConnectionIndex index;
    client::ClientSettings settings;
  };
  explicit LocalClient(Needs needs);

  // The door calls these for a client that is due, that has output in the front, and that the
  // front has closed.
  void send(front::Front& front, front::Turn& turn);
  void receive(front::Front& front, front::Turn& turn);
  void lost() { mqtt_.lost(*this); }
  // Makes the door call `send` in the next turn.
  void wake();
  // The door calls this once after `poll_later`, before it flushes sockets.
  void poll(front::Front& front, front::Turn& turn);
  void sweep();

  [[nodiscard]] bool is_open() const { return mqtt_.open(); }
  [[nodiscard]] bool has_logged_in() const override { return mqtt_.online(); }
  // Returns false if a new request must log in anew.
  [[nodiscard]] bool is_current() const {
    return is_open() && now() < current_until_ && access_version_ == context_.port.access_version();
  }
  // Makes the client end with its present requests.
  void retire() { current_until_ = now(); }
  void time_out(DoorConnection& /*caller*/) override { end({DoorProblem::kUnavailable}); }
  void left(DoorConnection& caller) override;

 protected:
  // This is called when the front has taken or given bytes.
  virtual void go_on() {}
  // While this is false, output stays in the front, where the limits of a slow subscriber apply.
  [[nodiscard]] virtual bool takes_output() const { return true; }
  // Reports that the latest SUBSCRIBE is granted.
  virtual void granted() {}

  void subscribe(std::span<const std::string> filters, mqtt::SubscriptionOptions options);
  // Disconnects. The door destroys the client in the next turn.
  void disconnect();
  // Disconnects, and refuses all requests.
  void end(const DoorProblem& problem);
  void poll_later();

  [[nodiscard]] client::Client& protocol() { return mqtt_; }
  [[nodiscard]] DoorContext& context() const { return context_; }
  [[nodiscard]] Instant now() const { return context_.now; }
  [[nodiscard]] front::ConnectionIndex index() const { return index_; }

  void connected(const client::Connected& connected) override;
  void refused(const client::Refusal& refusal) override;
  void message(const mqtt::Publish& /*message*/) override {}
  void published(mqtt::PacketId /*id*/, mqtt::ReasonCode /*reason*/) override {}
  void discarded(mqtt::PacketId /*id*/) override {}
  void subscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void unsubscribed(mqtt::PacketId /*id*/, ByteView /*reason_codes*/) override {}
  void disconnected(const client::Ending& ending) override;

 private:
  void take(ByteView bytes);

  DoorContext& context_;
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

[[nodiscard]] DoorProblem problem_of(client::RequestError error);

}  // namespace godwit::net
