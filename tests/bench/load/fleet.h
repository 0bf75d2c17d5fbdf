// The fleet runs many MQTT clients. It opens them with a bounded number of handshakes at a time,
// subscribes them, and answers as the protocol demands (PUBACK, PUBREC, PUBREL, PUBCOMP). Its
// listener decides what the traffic is for.
#pragma once

#include <netinet/in.h>

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "tests/bench/load/histogram.h"
#include "tests/bench/load/layer_factory.h"
#include "tests/bench/load/options.h"
#include "tests/bench/load/transport.h"
#include "tests/bench/load/wire.h"

namespace godwit::bench {

class FleetListener {
 public:
  virtual ~FleetListener() = default;
  // Returns the filters that the connection subscribes to before it is up.
  virtual std::vector<std::string> filters_of(const Connection& connection) = 0;
  // This callback may close the connection.
  virtual void on_up(Connection& /*connection*/) {}
  virtual void on_publish(Connection& /*connection*/, const Publish& /*publish*/) {}
  // Reports the final answer to a publish: PUBACK, PUBCOMP, or a PUBREC that refuses.
  virtual void on_answer(Connection& /*connection*/, const Ack& /*ack*/) {}
  // These report the middle of QoS 2: PUBREC for a sent publish, and PUBREL for a received one.
  virtual void on_received(Connection& /*connection*/, const Ack& /*ack*/) {}
  virtual void on_released(Connection& /*connection*/, const Ack& /*ack*/) {}
  virtual void on_pong(Connection& /*connection*/) {}
  virtual void on_lost(Connection& /*connection*/) {}
};

class Fleet final : public PacketSink {
 public:
  struct Counters {
    std::uint64_t connected = 0;
    std::uint64_t connect_errors = 0;     // Refused or broken before they were up.
    std::uint64_t connacks_refusing = 0;  // These are among the errors.
    std::uint64_t refused_filters = 0;
    std::uint64_t disconnects = 0;  // Broken by the broker after they were up.
  };

  Fleet(const Options& options, FleetListener& listener);

  Connection& add(Role role, std::uint32_t index);
  // Opens one connection; counts an error when it fails at once.
  void start(Connection& connection);
  // Opens all added connections and waits until each is up or has failed, or until the deadline.
  // Returns true if all are up.
  bool start_all(std::uint64_t deadline_ns);
  // Sends DISCONNECT and closes the connection.
  void stop(Connection& connection);
  void stop_all();

  void mark_dirty(Connection& connection) { transport_.mark_dirty(connection); }
  void flush() { transport_.flush(); }
  void poll(std::uint64_t wait_ns) { transport_.poll(wait_ns); }

  [[nodiscard]] const Transport& transport() const { return transport_; }
  [[nodiscard]] const Counters& counters() const { return counters_; }
  [[nodiscard]] const Histogram& connect_times() const { return connect_times_; }
  [[nodiscard]] std::size_t size() const { return connections_.size(); }
  // Returns the expiry interval that makes everything end together at --expiry; 0 without it.
  [[nodiscard]] std::uint32_t seconds_left(std::uint64_t now) const;

 private:
  void on_connected(Connection& connection) override;
  bool on_packet(Connection& connection, const Frame& frame) override;
  void on_lost(Connection& connection) override;

  bool on_connack(Connection& connection, const Frame& frame);
  bool on_suback(Connection& connection, const Frame& frame);
  bool on_publish(Connection& connection, const Frame& frame);
  bool on_ack(Connection& connection, const Frame& frame);
  // The address and the transport that a role connects to.
  struct Door {
    sockaddr_in address{};
    std::uint32_t port = 0;
    TransportKind transport = TransportKind::kTcp;
  };
  [[nodiscard]] const Door& door_of(Role role) const {
    return role == Role::kSubscriber ? subscriber_door_ : door_;
  }
  [[nodiscard]] std::uint32_t kept_seconds(Role role) const;
  static Door make_door(const Options& options, std::uint32_t port, TransportKind transport);

  void subscribe(Connection& connection, const std::vector<std::string>& filters);
  void answer(Connection& connection, PacketType type, std::uint16_t packet_id);
  void up(Connection& connection);

  const Options& options_;
  FleetListener& listener_;
  LayerFactory layers_;
  Transport transport_;
  Door door_;
  Door subscriber_door_;
  std::deque<Connection> connections_;  // Never moved: epoll holds their addresses.
  std::uint64_t made_ns_;
  std::uint64_t started_ = 0;
  std::uint64_t in_handshake_ = 0;
  Counters counters_;
  Histogram connect_times_;
};

}  // namespace godwit::bench
