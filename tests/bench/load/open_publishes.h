// The half of a publisher's session that the client has to keep: publishes without their last
// answer, in the order in which they were sent and must be resent (MQTT-4.4.0-1, MQTT-4.6.0-1).
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>

namespace godwit::bench {

class OpenPublishes {
 public:
  struct Publish {
    std::uint32_t sequence = 0;
    std::uint16_t packet_id = 0;
    bool received = false;  // Answered by PUBREC: PUBREL is repeated, not the message.
    bool ended = false;     // Waits for older ones to end too.
    std::uint64_t sent_ns = 0;
  };

  // Packet ids are given out in turn, so a publish is found by its distance from the oldest.
  [[nodiscard]] std::uint16_t next_id() const { return next_id_; }
  void begin(std::uint32_t sequence, std::uint64_t sent_ns);
  // Returns null if no such publish is open.
  [[nodiscard]] Publish* find(std::uint16_t packet_id);
  void end(Publish& publish);
  // The broker has no session any more, so the client must not have one either.
  void forget() { publishes_.clear(); }

  // The size includes publishes that ended before older ones; it never exceeds the number of ids.
  [[nodiscard]] std::size_t size() const { return publishes_.size(); }
  [[nodiscard]] const std::deque<Publish>& in_order() const { return publishes_; }

 private:
  std::deque<Publish> publishes_;
  std::uint16_t next_id_ = 1;
};

}  // namespace godwit::bench
