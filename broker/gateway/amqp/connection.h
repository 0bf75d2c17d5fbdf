// A Connection translates one AMQP 1.0 connection into MQTT connections: one for the login and all
// senders, and one for each receiver.
//
//   socket ─► receive ─► Connection ─► Port::write_mqtt ─► broker
//   socket ◄─ output ◄──            ◄─ receive_mqtt ◄─────
//
// Pure: it has no socket, file, clock or thread. Thread: its host's, the same for all connections.
// After each call, or batch of calls, the host passes on `output` until that is empty or the socket
// is full, and then looks at `wants_input`, `is_finished` and `next_deadline`.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "base/bytes.h"
#include "base/time.h"
#include "broker/gateway/amqp/common/counters.h"
#include "broker/gateway/amqp/common/port.h"
#include "broker/gateway/amqp/common/settings.h"
#include "broker/gateway/amqp/common/visit_lines.h"

namespace godwit::amqp {

struct Origin {
  // Client ids contain this name, so no other connection of the cluster may have or guess it.
  // Sixteen random hex digits will do.
  std::string unique_name;
  std::string certificate_name;  // It is empty unless the node logs the socket in by this name.
};

// All connections of a host share these parts, which must outlive them.
struct Commons {
  const Settings& settings;
  Counters& counters;
  VisitLines& lines;
};

class Translator;

class Connection {
 public:
  // The port must outlive the connection.
  Connection(const Commons& commons, Port& port, Origin origin, Instant now);
  // The destructor does not call the port. The host closes the MQTT connections that are left.
  ~Connection();

  // Takes all bytes of the client. It keeps those that come while `wants_input` is false, so the
  // host has to bound them.
  void receive(ByteView bytes, Instant now);
  [[nodiscard]] bool wants_input() const;
  // Reports that the host holds back bytes of the client, which is therefore not silent.
  void heard(Instant now);
  // Reports the end of the socket. The connection still passes on what it has received.
  void lost(Instant now);

  // Returns the next bytes for the client. The view is valid until the next call.
  [[nodiscard]] ByteView output() const;
  void sent(std::size_t count, Instant now);

  // Takes all bytes of the broker, cut anywhere. These functions ignore an id that is closed.
  void receive_mqtt(MqttId id, ByteView bytes, Instant now);
  void receive_verdict(MqttId id, std::string_view topics, bool is_allowed, Instant now);
  void mqtt_lost(MqttId id, Instant now);

  void tick(Instant now);
  [[nodiscard]] Instant next_deadline() const;
  // Tells the client that the node stops, and finishes at once.
  void stop(Instant now);
  // Estimates the memory of messages and waiting bytes.
  [[nodiscard]] std::size_t memory_bytes() const;
  // Tells the client that memory is short, and finishes at once.
  void evict(Instant now);
  // Returns true once all MQTT connections are closed and `output` has the last bytes. The host
  // sends those if it can, closes the socket and destroys the connection.
  [[nodiscard]] bool is_finished() const;

 private:
  std::unique_ptr<Translator> translator_;
};

}  // namespace godwit::amqp
