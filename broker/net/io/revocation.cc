#include "broker/net/io/revocation.h"

#include <algorithm>

#include "broker/front/connections/ownership/proven_names.h"
#include "broker/front/connections/steering/steering.h"

namespace godwit::net {

void RevocationSweep::step(const Revocations& news, front::Turn& turn) const {
  front::Steering& steering = front.steering(turn);
  for (std::size_t listener = 0; listener < news.lists.size(); ++listener) {
    steering.set_revoked(listener, news.lists[listener]);
  }
  const std::uint32_t end = std::min(news.next_slot + kSlotsPerTurn, steering.connection_slots());
  for (std::uint32_t slot = news.next_slot; slot < end; ++slot) {
    const front::ConnectionIndex index(slot);
    const front::Connection& connection = front.at(index);
    const std::string_view id =
        front::revoked_certificate_of(connection, front.gateway_port().settings());
    if (id.empty() || connection.is<front::Vacant>()) {
      continue;
    }
    const bool is_of_gateway =
        connection.is<front::AtGateway>() && sockets.at(index).state == SocketState::kOpen;
    // A gateway's local clients end too, but only their socket counts.
    if (is_of_gateway || (connection.has_client() && !connection.is_local)) {
      probe.connection_revoked();
      log.client_event(LogLevel::kInfo, "certificate_revoked",
                       {{"peer", connection.address},
                        {"client", front::client_id_of(connection)},
                        {"certificate", id}});
    }
    if (is_of_gateway) {
      closer.stream_ended(index);
    } else if (connection.has_client()) {
      steering.expel(index, front::kCertificateIsRevoked);
    }
  }
  if (end < steering.connection_slots()) {
    mailbox.post_always(Revocations{{}, end});
  }
}

}  // namespace godwit::net
