// A ValueReader answers one request with the retained message of a topic. It subscribes, so it sees
// every value that was acknowledged before, at any node (P-10).
#pragma once

#include "broker/mqtt/message.h"
#include "broker/net/door/clients/local_client.h"

namespace godwit::net {

class ValueReader final : public LocalClient {
 public:
  using LocalClient::LocalClient;

  void serve(DoorConnection& caller) override;
  void left(DoorConnection& /*caller*/) override { disconnect(); }

 private:
  void granted() override { is_granted_ = true; }
  void message(const mqtt::Publish& message) override;
  void go_on() override;

  mqtt::MessageRef value_;
  bool is_granted_ = false;
};

}  // namespace godwit::net
