// An EventStream turns the messages of a clean session into the server-sent events of one request.
#pragma once

#include <cstdint>

#include "broker/gateway/http/clients/door_client.h"

namespace godwit::door {

class EventStream final : public DoorClient {
 public:
  using DoorClient::DoorClient;

  void serve(Connection& caller) override;
  void left(Connection& /*caller*/) override { disconnect(); }

 private:
  void granted() override;
  void message(const mqtt::Publish& message) override;
  [[nodiscard]] bool takes_output() const override { return !callers.front()->is_backed_up(); }

  // The answer begins with the SUBACK, which messages may precede.
  std::string early_events_;
  std::uint64_t events_ = 0;
  bool has_begun_ = false;
};

}  // namespace godwit::door
