#include "broker/front/delivery/wire.h"

#include <algorithm>
#include <array>

#include "broker/front/common/mutant.h"

namespace godwit::front {

[[gnu::flatten]] void Wire::send_ack(Connection& connection, mqtt::PacketType type,
                                     mqtt::PacketId id, mqtt::ReasonCode reason) {
  // Section 3.4.2.1: reason code and properties may be left out if the code is success. 3.x has
  // neither, so one form of four bytes serves every version.
  const auto first =
      static_cast<unsigned>(type) << 4U | (type == mqtt::PacketType::kPubrel ? 0x02U : 0U);
  const auto high = std::byte(id.value() >> 8U);
  const auto low = std::byte(id.value() & 0xFFU);
  if (reason == mqtt::ReasonCode::kSuccess || !mqtt::is_v5(connection.version)) {
    append_packet(connection, std::array{std::byte(first), std::byte{2}, high, low});
    return;
  }
  append_packet(connection,
                std::array{std::byte(first), std::byte{3}, high, low, std::byte(reason)});
}

void Wire::grew(Connection& connection, std::size_t bytes) {
  output_bytes_ += bytes;
  probe_->write_buffer_changed(static_cast<std::int64_t>(bytes));
  mark_dirty(connection);
}

std::byte* Wire::append(Connection& connection, ByteView bytes) {
  if (connection.silenced) {
    unsaid_.assign(bytes.begin(), bytes.end());
    return unsaid_.data();
  }
  std::byte* const start = connection.write_buffer.append(slab_, bytes);
  grew(connection, bytes.size());
  return start;
}

void Wire::append_shared(Connection& connection, const SharedBytes& bytes, std::size_t offset) {
  if (connection.silenced) {
    return;
  }
  connection.write_buffer.append_shared(slab_, bytes, offset);
  grew(connection, bytes.view().size() - offset);
}

void Wire::written(Connection& connection, std::size_t count) {
  connection.write_buffer.written(slab_, count);
  output_bytes_ -= count;
  probe_->write_buffer_changed(-static_cast<std::int64_t>(count));
}

void Wire::end_hold(Connection& connection) {
  if (connection.is<Open>() && !planted(Mutant::kHoldCountsAsSilence)) {
    connection.last_packet = std::max(connection.last_packet, *now_);
  }
  effect(ResumeInput{connection.id.index});
}

void Wire::take_back_effects(ConnectionIndex index) {
  std::erase_if(effects_, [&](const Effect& effect) {
    const auto* close = std::get_if<CloseConnection>(&effect);
    const auto* hand_over = std::get_if<HandOver>(&effect);
    const auto* resume = std::get_if<ResumeInput>(&effect);
    return (close != nullptr && close->connection == index) ||
           (hand_over != nullptr && hand_over->connection == index) ||
           (resume != nullptr && resume->connection == index);
  });
}

void Wire::drop_output(Connection& connection) {
  written(connection, connection.write_buffer.size());
}

}  // namespace godwit::front
