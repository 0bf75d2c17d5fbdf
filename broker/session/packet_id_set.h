// The packet identifiers of QoS 2 messages that were received and not yet released (MQTT-4.3.3-10).
// The set is a small sorted array: clients count upwards, so changes happen at its ends.
//
// The owner limits the set to receive_maximum on each connection of a 5.0 client. It never exceeds
// the 65,535 possible ids.
#pragma once

#include <cstddef>

#include "base/containers/thin_vector.h"
#include "broker/mqtt/types/types.h"

namespace godwit::session {

class PacketIdSet {
 public:
  // Returns false if `id` was already in the set.
  bool insert(mqtt::PacketId id);
  // Returns false if `id` was not in the set.
  bool erase(mqtt::PacketId id);
  [[nodiscard]] bool contains(mqtt::PacketId id) const;
  [[nodiscard]] std::size_t size() const { return ids_.size(); }
  void clear() { ids_.clear(); }

 private:
  ThinVector<mqtt::PacketId> ids_;
};

}  // namespace godwit::session
