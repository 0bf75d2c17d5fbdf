// A Connection logs in to RabbitMQ, keeps the heartbeats, and gives its one channel to a Direction.
// Thread: the connector's.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "broker/connector/kinds/rabbitmq/frames.h"
#include "broker/connector/kinds/rabbitmq/mapping.h"
#include "broker/connector/kinds/rabbitmq/wire.h"

namespace godwit::rabbitmq {

// This is the publisher or the consumer. It sees a header and a body only in their proper order.
class Direction {
 public:
  virtual ~Direction() = default;

  // The channel is open.
  virtual void begin(FrameWriter& writer) = 0;
  [[nodiscard]] virtual bool is_ready() const = 0;
  // While this is false, no frame is read.
  [[nodiscard]] virtual bool has_room() const { return true; }
  virtual Outcome on_method(const amqp_method_t& method) = 0;
  virtual Outcome on_header(ContentHeader header) = 0;
  virtual void on_body(ByteView /*piece*/) {}
  // RabbitMQ has closed the channel. Returns true to go on with a new one.
  [[nodiscard]] virtual bool survives(std::string_view /*reply*/) { return false; }
  // Writes one thing, or returns false.
  virtual bool write(FrameWriter& writer) = 0;
  // It is called at every turn, and so at least with each heartbeat.
  virtual Outcome check() = 0;
  // Begins nothing new, and finishes what is under way, which the next attempt would repeat.
  virtual void leave() = 0;
  [[nodiscard]] virtual bool has_left() const = 0;
};

struct Login {
  std::shared_ptr<const net::TlsContext> tls;
  std::string virtual_host;
  std::string mechanism;
  std::string response;  // It holds the password.
  std::string name;      // RabbitMQ shows it in its list of connections.
  std::uint32_t timeout_seconds = 0;
};

class Connection {
 public:
  // All references outlive the connection.
  Connection(net::OwnedSocket socket, const Login& login, Direction& direction,
             const connector::Port& port);
  // Says goodbye, without waiting for the answer.
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  Outcome turn();
  [[nodiscard]] Direction& direction() const { return direction_; }
  [[nodiscard]] pollfd awaited() const { return wire_.awaited(direction_.has_room()); }
  [[nodiscard]] Instant next_turn() const { return has_more_ ? port_.now() : heartbeat_due_; }

 private:
  Outcome read();
  void write();
  Outcome on_frame(Frame frame);
  Outcome on_method(const amqp_method_t& method);
  void continue_opening(const amqp_method_t& method);
  void log_in();
  void open_channel();

  const Login& login_;
  Direction& direction_;
  const connector::Port& port_;
  Wire wire_;
  FrameWriter writer_;
  MethodReader methods_;
  amqp_method_number_t next_step_ = AMQP_CONNECTION_START_METHOD;  // 0: the channel is open.
  std::uint8_t next_frame_ = AMQP_FRAME_METHOD;
  std::uint64_t body_bytes_left_ = 0;
  std::uint16_t heartbeat_seconds_;
  Instant opening_since_;
  Instant heard_;
  Instant heartbeat_due_;
  bool is_tuned_ = false;
  bool has_more_ = false;
};

}  // namespace godwit::rabbitmq
