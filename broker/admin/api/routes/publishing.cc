#include "broker/admin/api/routes/publishing.h"

#include <atomic>
#include <memory>

namespace godwit::admin {

Outcome<std::optional<front::Objection>> objection_to(
    const Call& call, const front::OperatorPublishes::Outline& outline) {
  const ThreadIndex home = call.visits().home_of(outline.topic.text());
  std::optional<front::Objection> objection;
  const auto visited = call.visits().front(home, [&](front::Front& front, front::Turn& turn) {
    objection = front.operator_messages(turn).publishes.objection(outline);
  });
  return after(visited, objection);
}

Outcome<void> publish_all(const Call& call, TenantId tenant, const std::vector<Publication>& all) {
  // The front may report after this function has given up.
  struct Tally {
    std::atomic<std::size_t> safe = 0;
    std::atomic<bool> has_failed = false;
  };
  const auto tally = std::make_shared<Tally>();
  const auto report = [tally](bool is_safe) {
    if (is_safe) {
      ++tally->safe;
    } else {
      tally->has_failed = true;
    }
  };
  const auto publish = [&](front::Front& front, front::Turn& turn) {
    for (const Publication& one : all) {
      mqtt::Publish packet;
      packet.topic = mqtt::TopicName::from_checked(one.topic);
      packet.payload = as_bytes(one.payload);
      packet.qos = one.qos;
      packet.packet_id = mqtt::PacketId(one.qos == mqtt::Qos::kAtMostOnce ? 0 : 1);
      packet.retain = one.retain;
      packet.message_expiry_interval = one.expiry_seconds;
      front.operator_messages(turn).publishes.publish(tenant, packet, report);
    }
  };
  // One front takes all, so that an operator's messages keep their order.
  if (auto visited = call.visits().front(ThreadIndex(0), publish); !visited) {
    return visited;
  }
  for (const Instant until = call.host().now() + kChangeTime; tally->safe < all.size();) {
    if (tally->has_failed || !call.visits().pause(until)) {
      return problem(kUnconfirmed,
                     "No majority of the voters has confirmed it. It may have been taken or not.");
    }
  }
  return {};
}

}  // namespace godwit::admin
