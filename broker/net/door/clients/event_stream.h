// An EventStream turns the messages of a clean session into the server-sent events of one request.
#pragma once

#include <cstdint>

#include "broker/net/door/clients/local_client.h"

namespace godwit::net {

class EventStream final : public LocalClient {
 public:
  using LocalClient::LocalClient;

  void serve(DoorConnection& caller) override;
  void left(DoorConnection& /*caller*/) override { disconnect(); }

 private:
  void granted() override;
  void message(const mqtt::Publish& message) override;
  [[nodiscard]] bool takes_output() const override { return !callers.front()->is_backed_up(); }

  // The answer begins with the SUBACK, which messages may precede.
  std::string early_events_;
  std::uint64_t events_ = 0;
  bool has_begun_ = false;
};

}  // namespace godwit::net
