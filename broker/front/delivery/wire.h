// The output side of a front. It appends packets to write buffers, keeps the list of connections to
// flush, and collects effects such as closing a connection.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "base/bytes.h"
#include "broker/front/common/effects.h"
#include "broker/front/common/probe.h"
#include "broker/front/delivery/packet_trace.h"
#include "broker/front/state/connection.h"
#include "broker/mqtt/codec/encoder.h"

namespace godwit::front {

class Wire {
 public:
  // `now` is the time of the current turn; the caller keeps it up to date.
  Wire(FrontProbe& probe, const Instant& now) : probe_(&probe), now_(&now) {}

  // Encodes a packet for the connection's version and appends it. Returns false and sends nothing
  // if the packet exceeds the client's Maximum Packet Size (MQTT-3.1.2-24).
  template <class Packet>
  bool send(Connection& connection, const Packet& packet) {
    scratch_.clear();
    mqtt::encode(packet, connection.version, scratch_);
    if (scratch_.size() > connection.maximum_packet_size) {
      return false;
    }
    append_packet(connection, scratch_);
    return true;
  }
  // Sends a PUBACK, PUBREC, PUBREL or PUBCOMP in its shortest form.
  void send_ack(Connection& connection, mqtt::PacketType type, mqtt::PacketId id,
                mqtt::ReasonCode reason);

  // Appends the bytes of whole packets. Returns the start of the copy if it is contiguous,
  // otherwise null. Bytes for a silenced connection are discarded.
  std::byte* append(Connection& connection, ByteView bytes);
  void append_shared(Connection& connection, const SharedBytes& bytes, std::size_t offset);
  void written(Connection& connection, std::size_t count);
  void drop_output(Connection& connection);
  // Puts the connection on the list of those to flush.
  void mark_dirty(Connection& connection) {
    if (!connection.dirty) {
      connection.dirty = true;
      dirty_.push_back(connection.id.index);
    }
  }

  template <class OneEffect>
  void effect(OneEffect&& effect) {
    effects_.emplace_back(std::forward<OneEffect>(effect));
  }
  // Cancels the pending effects of a connection that has closed.
  void take_back_effects(ConnectionIndex index);

  [[nodiscard]] std::vector<ConnectionIndex>& dirty() { return dirty_; }
  [[nodiscard]] Effects& effects() { return effects_; }
  [[nodiscard]] std::size_t output_bytes() const { return output_bytes_; }

  // Resumes the input after any hold of Connection::is_held_back. The keep alive begins anew, since
  // the client's packets of that time are still unread.
  void end_hold(Connection& connection);
  // Lets a connection whose packet was held go on, unless it has ended.
  void resume_after_shards(Connection* connection) {
    if (connection != nullptr && connection->is<Open>()) {
      connection->waits_for_shards = false;
      connection->waits_for_drain = false;
      end_hold(*connection);
    }
  }

 private:
  // Appends, counts and traces one packet that is no PUBLISH.
  void append_packet(Connection& connection, ByteView packet) {
    probe_->other_packet_sent();
    append(connection, packet);
    if (probe_->traces() != nullptr) [[unlikely]] {
      trace_sent(*probe_->traces(), connection, packet);
    }
  }
  void grew(Connection& connection, std::size_t bytes);

  FrontProbe* probe_;
  const Instant* now_;
  ChunkSlab slab_;
  Bytes scratch_;
  Bytes unsaid_;  // The bytes last discarded for a silenced connection.
  std::vector<ConnectionIndex> dirty_;
  Effects effects_;
  std::size_t output_bytes_ = 0;
};

}  // namespace godwit::front
