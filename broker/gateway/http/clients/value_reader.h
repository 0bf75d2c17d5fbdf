// A ValueReader answers one request with the retained message of a topic. It subscribes, so it sees
// every value that was acknowledged before, at any node (P-10).
#pragma once

#include "broker/gateway/http/clients/door_client.h"
#include "broker/mqtt/message.h"

namespace godwit::door {

class ValueReader final : public DoorClient {
 public:
  using DoorClient::DoorClient;

  void serve(Connection& caller) override;
  void left(Connection& /*caller*/) override { disconnect(); }

 private:
  void granted() override { is_granted_ = true; }
  void message(const mqtt::Publish& message) override;
  void go_on() override;

  mqtt::MessageRef value_;
  bool is_granted_ = false;
};

}  // namespace godwit::door
