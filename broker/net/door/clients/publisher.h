// A Publisher sends the messages of all requests with one login, and answers each after its PUBACK.
// Requests beyond the broker's Receive Maximum wait in the order of their arrival.
#pragma once

#include <deque>

#include "broker/net/door/clients/local_client.h"

namespace godwit::net {

class Publisher final : public LocalClient {
 public:
  using LocalClient::LocalClient;

  void serve(DoorConnection& caller) override;
  void time_out(DoorConnection& caller) override { caller.refuse({DoorProblem::kUnavailable}); }
  void left(DoorConnection& caller) override;

 private:
  void go_on() override;
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override;

  std::deque<DoorConnection*> waiting_;
  std::deque<DoorConnection*> in_flight_;
};

}  // namespace godwit::net
