// An AMQP connection reaches the broker through MQTT connections, which its host carries.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/bytes.h"

namespace godwit::amqp {

// An AMQP connection numbers its MQTT connections from 1, and uses no number twice. At most
// 2 * Settings::links_max + 2 are open at a time.
enum class MqttId : std::uint32_t {};

// Each Connection has a Port of its own. No function may call the Connection.
class Port {
 public:
  virtual ~Port() = default;

  // Opens a connection. The host reports a failure later, with Connection::mqtt_lost.
  virtual void open_mqtt(MqttId id) = 0;
  // Takes all bytes. While too many wait for the broker, the host does not call
  // Connection::receive.
  virtual void write_mqtt(MqttId id, ByteView bytes) = 0;
  // Asks the host to hold back the broker's bytes, or to go on. Bytes under way may still come.
  virtual void pause_mqtt(MqttId id, bool is_paused) = 0;
  // Closes a connection after the broker has read what was written. It does not follow mqtt_lost.
  virtual void close_mqtt(MqttId id) = 0;

  // This number changes with the broker's rules.
  [[nodiscard]] virtual std::uint32_t rules_version() const = 0;
  // Asks whether a connection may get a topic, or all topics of a filter with wildcards. The host
  // answers with Connection::receive_verdict, unless the connection ends.
  virtual void ask_rules(MqttId id, std::string_view topics) = 0;
};

}  // namespace godwit::amqp
