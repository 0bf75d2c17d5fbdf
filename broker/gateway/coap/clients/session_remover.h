// A SessionRemover ends the session of an observation, by a Clean Start under its client id.
#pragma once

#include <memory>
#include <utility>

#include "broker/gateway/coap/clients/device_client.h"

namespace godwit::coap {

class SessionRemover final : public DeviceClient {
 public:
  static constexpr bool kIsQuiet = true;

  SessionRemover(Needs needs, std::shared_ptr<Context> context, Ticket ticket)
      : DeviceClient(std::move(needs), std::move(context)), ticket_(std::move(ticket)) {}

 private:
  // It goes on if the device closes without waiting for the answer.
  [[nodiscard]] bool has_requests() const override { return is_open(); }
  void connected(const client::Connected& /*connected*/) override {
    disconnect();
    ticket_.confirm();
  }
  void end(const Problem& problem) override {
    disconnect();
    ticket_.refuse(problem);
  }

  const Ticket ticket_;
};

}  // namespace godwit::coap
