#include "broker/front/state/connection.h"

#include <algorithm>

#include "base/check.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {

std::string_view client_id_of(const Connection& connection) {
  if (const SessionSlot* slot = connection.slot()) {
    return slot->session.key.client_id.view();
  }
  const auto of_connect = [](const auto& state) -> std::string_view {
    if constexpr (requires { state.connect; }) {
      if (state.connect != nullptr) {
        return state.connect->key.client_id.view();
      }
    }
    return {};
  };
  return std::visit(of_connect, connection.state);
}

const access::Principal* principal_of(const Connection& connection) {
  if (const auto* waiting = std::get_if<AwaitOpen>(&connection.state)) {
    return &waiting->connect->principal;
  }
  if (const auto* waiting = std::get_if<AwaitShard>(&connection.state)) {
    return &waiting->connect->principal;
  }
  return connection.is<Open>() ? &connection.slot()->session.principal : nullptr;
}

mqtt::DecodeContext decode_context(const Connection& connection, const mqtt::CodecLimits& limits) {
  // A dead letter has more levels and properties than its message.
  constexpr mqtt::CodecLimits kOfConnectors{mqtt::kPacketSizeCeiling, UINT16_MAX, UINT16_MAX};
  mqtt::DecodeContext context{connection.version, mqtt::Sender::kClient, limits};
  if (connection.is_connector || connection.is_mounted) [[unlikely]] {
    if (connection.is_connector) {
      context.limits = kOfConnectors;
    } else {
      context.limits.topic_levels_max = static_cast<std::uint16_t>(std::min<unsigned>(
          limits.topic_levels_max + connection.membership().mount().levels(), UINT16_MAX));
    }
  }
  return context;
}

Instant keep_alive_deadline(const Connection& connection) {
  if (connection.keep_alive_seconds == 0) {
    return kNever;
  }
  return connection.last_packet + std::chrono::milliseconds(connection.keep_alive_seconds * 1500);
}

Connection& ConnectionTable::add(Instant now) {
  if (free_.empty()) {
    if (end_ == blocks_.size() * kBlock) {
      blocks_.push_back(std::make_unique<std::array<Connection, kBlock>>());
    }
    const ConnectionIndex index(end_++);
    at(index).id.index = index;
    free_.push_back(index);
  }
  Connection& connection = at(free_.back());
  free_.pop_back();
  ++size_;
  connection.state = AwaitConnect{};
  connection.last_packet = now;
  return connection;
}

void ConnectionTable::remove(Connection& connection) {
  CHECK(!connection.is<Vacant>() && connection.write_buffer.empty());
  const ConnectionId id{connection.id.index, connection.id.generation + 1};
  const bool is_dirty = connection.dirty;  // The list of dirty connections may still name the slot.
  std::destroy_at(&connection);            // A write buffer cannot be assigned.
  std::construct_at(&connection);
  connection.id = id;
  connection.dirty = is_dirty;
  free_.push_back(id.index);
  --size_;
}

records::ConnectionNumber number_of(ThreadIndex thread, const ConnectionId& id) {
  // Index and generation get 24 bits each. A process has fewer open files than that, and a slot is
  // not reused that often between a request and its reply.
  constexpr std::uint64_t kLow = 0xFF'FFFF;
  return records::connection_number(thread,
                                    (id.index.value() & kLow) << 24U | (id.generation & kLow));
}

Connection* ConnectionTable::find(records::ConnectionNumber number) {
  const auto index = static_cast<std::uint32_t>(number.value() >> 24U & 0xFF'FFFFU);
  if (index >= end_) {
    return nullptr;
  }
  Connection& connection = at(ConnectionIndex(index));
  const bool is_same = (connection.id.generation & 0xFF'FFFFU) == (number.value() & 0xFF'FFFFU);
  return is_same && !connection.is<Vacant>() ? &connection : nullptr;
}

Connection* ConnectionTable::find(const ConnectionId& id) {
  if (id.index.value() >= end_) {
    return nullptr;
  }
  Connection& connection = at(id.index);
  return connection.id == id && !connection.is<Vacant>() ? &connection : nullptr;
}

std::optional<mqtt::Publish> peek_publish(const Connection& connection, const mqtt::Frame& frame,
                                          const mqtt::CodecLimits& limits) {
  if (frame.type != mqtt::PacketType::kPublish) {
    return std::nullopt;
  }
  auto publish = mqtt::decode_publish(frame, decode_context(connection, limits));
  if (publish && publish->topic.empty() && connection.aliases != nullptr) {
    publish->topic = connection.aliases->inbound.find(publish->topic_alias);
  }
  return publish && !publish->topic.empty() ? std::optional(*publish) : std::nullopt;
}

}  // namespace godwit::front
