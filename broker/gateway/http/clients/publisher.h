// A Publisher sends the messages of all requests with one login, and answers each after its PUBACK.
// Requests beyond the broker's Receive Maximum wait in the order of their arrival.
#pragma once

#include <deque>

#include "broker/gateway/http/clients/door_client.h"

namespace godwit::door {

class Publisher final : public DoorClient {
 public:
  using DoorClient::DoorClient;

  void serve(Connection& caller) override;
  void time_out(Connection& caller) override { caller.refuse({Problem::kUnavailable}); }
  void left(Connection& caller) override;

 private:
  void go_on() override;
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override;

  std::deque<Connection*> waiting_;
  std::deque<Connection*> in_flight_;
};

}  // namespace godwit::door
