// A LocalConnection is a connection of the front that has no socket. LocalClients owns it and gives
// it its turns. A subclass says where the MQTT bytes come from, and where they go.
#pragma once

#include <utility>

#include "broker/front/front.h"
#include "broker/gateway/local/context.h"

namespace godwit::gateway {

class LocalConnection {
 public:
  LocalConnection(LocalContext& context, front::ConnectionIndex index)
      : context_(context), index_(index) {}
  virtual ~LocalConnection() = default;
  LocalConnection(const LocalConnection&) = delete;
  LocalConnection& operator=(const LocalConnection&) = delete;

  // LocalClients calls these for a connection that is due, that has output in the front, and that
  // the front has closed.
  void take_turn(front::Front& front, front::Turn& turn) {
    is_due_ = false;
    send(front, turn);
  }
  virtual void receive(front::Front& front, front::Turn& turn) = 0;
  virtual void lost() = 0;
  // LocalClients calls this once after `poll_later`, before it flushes sockets.
  void poll(front::Front& front, front::Turn& turn) {
    is_polled_ = false;
    receive(front, turn);
  }
  virtual void sweep() = 0;
  virtual void rules_changed() {}
  // Makes the connection due in the next turn.
  void wake() {
    if (!std::exchange(is_due_, true)) {
      context_.due.add(index_);
    }
  }

  // A connection that is not open after its turn is destroyed. No request may wait for it then.
  [[nodiscard]] virtual bool is_open() const = 0;
  [[nodiscard]] virtual bool has_requests() const = 0;

 protected:
  virtual void send(front::Front& front, front::Turn& turn) = 0;
  void poll_later() {
    if (!std::exchange(is_polled_, true)) {
      context_.polled.add(index_);
    }
  }

  [[nodiscard]] front::GatewayPort& gateway_port() const { return context_.port; }
  [[nodiscard]] Instant now() const { return context_.now; }
  [[nodiscard]] front::ConnectionIndex index() const { return index_; }

 private:
  LocalContext& context_;
  const front::ConnectionIndex index_;
  bool is_due_ = false;
  bool is_polled_ = false;
};

}  // namespace godwit::gateway
