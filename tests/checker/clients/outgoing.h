// The unanswered publishes of a client, handled as section 4 of the standard demands. They are the
// client's part of the session state, and survive its connections.
// Thread: the clients' thread.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "tests/bench/load/wire.h"
#include "tests/checker/clients/scene.h"
#include "tests/checker/message.h"

namespace godwit::checker {

// The connection that the packets go to, with its name in the history.
struct Way {
  bench::Connection& to;
  std::uint32_t protocol = 4;
  std::uint32_t connection = 0;
  std::uint8_t node = 0;
};

class Outgoing {
 public:
  Outgoing(std::uint16_t client, Scene& scene) : client_(client), scene_(scene) {}

  void publish(const Outlet& outlet, bool fence, const Way& way);
  // MQTT-4.4.0-1: a resumed session first resends its unanswered packets, in the original order.
  void repeat_all(const Way& way);
  // Drops the open publishes of a session that is gone; their outcome stays unknown.
  void forget() { open_.clear(); }

  // Handles PUBACK, PUBREC or PUBCOMP.
  void on_answer(bench::PacketType type, const bench::Ack& ack, const Way& way);

  [[nodiscard]] std::size_t open() const { return open_.size(); }

 private:
  // SUBSCRIBE uses the packet ids above this one.
  static constexpr std::uint16_t kPacketIdMax = 60'000;

  struct Open {
    Stamp stamp;
    std::uint16_t packet_id = 0;
    bool clears = false;
    bool received = false;  // PUBREC has come; PUBREL is next.
  };

  [[nodiscard]] std::uint16_t free_packet_id();
  void send(const Open& publish, bool again, const Way& way);
  void note(What what, const Open& publish, std::uint8_t reason, const Way& way);
  void settled(const Stamp& stamp);

  const std::uint16_t client_;
  Scene& scene_;
  std::vector<Open> open_;                            // In the order of their first PUBLISH.
  std::uint16_t last_packet_id_ = kPacketIdMax - 50;  // The ids wrap to 1 in every run.
  std::uint32_t sequence_ = 0;
  std::map<std::pair<Topic, std::uint8_t>, std::uint32_t> values_;
};

}  // namespace godwit::checker
