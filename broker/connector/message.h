// Defines the messages that cross a connector. They stay on the connector's thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "broker/mqtt/codec/packet.h"

namespace godwit::connector {

// This is a column of the result of `select`.
struct Column {
  std::string name;
  std::optional<std::string> value;
};

// This message is on its way from the connector's queue to the target.
struct Outgoing {
  // The topic has `remote_prefix` in place of `local_prefix`. RETAIN is as it was published,
  // and so is QoS 0. `select` may have replaced topic and payload.
  mqtt::Publish publish;
  // The id is the same in every attempt and on every node, and no other message has it.
  std::string_view id;
  // This place in the queue rises within Port::life. A message that was not queued has 0.
  std::uint64_t sequence = 0;
  std::uint64_t time_milliseconds = 0;    // The broker took the message then, counted from 1970.
  std::uint64_t queued_milliseconds = 0;  // It got its sequence then, which is later in a replay.
  std::uint64_t ticket = 0;               // By this number the port finds the message.
  std::span<const Column> columns = {};
  bool needs_answer = true;  // If false, a bridge sends it at QoS 0.
  // It is tried out of turn, to tell a bad message from a bad target (session/inquiry.h).
  bool is_witness = false;
};

// This message comes from the target. The fields are views.
struct Incoming {
  std::string_view topic;  // It may be any bytes; the port checks it and changes the prefix.
  ByteView payload;
  mqtt::PropertiesView properties = {};  // Their texts are valid in MQTT.
  std::optional<std::uint32_t> expiry_seconds = {};
  bool retain = false;
  mqtt::Qos qos = mqtt::Qos::kAtLeastOnce;  // It is 0 or 1.
  std::string_view objection = {};  // If set, the message becomes a dead letter for this reason.
};

}  // namespace godwit::connector
