// A Publisher serves POST, PUT and DELETE. It confirms a confirmable request when its PUBACK has
// come, and stays for a minute after the last one.
#pragma once

#include <memory>
#include <vector>

#include "base/containers/fifo.h"
#include "broker/gateway/coap/clients/device_client.h"

namespace godwit::coap {

class Publisher final : public DeviceClient {
 public:
  static constexpr bool kIsQuiet = false;

  // Hands the request to the device's publisher, which may be a new one.
  static void serve(const std::shared_ptr<Context>& context, Ticket ticket, const Request& request,
                    mqtt::Qos qos);

  Publisher(Needs needs, std::shared_ptr<Context> context, std::uint64_t key,
            std::shared_ptr<Device> maker, std::string_view client_name);
  ~Publisher() override;

 private:
  struct Waiting {
    Ticket ticket;
    mqtt::MessageRef message;  // It is null for a block that is not the last.
  };
  struct InFlight {
    Ticket ticket;
    mqtt::PacketId id;
  };

  static Publisher* log_in(const Login& login, const Ticket& ticket, std::uint64_t key,
                           std::string_view client_name);
  void hand_over_if_idle();
  void take(Ticket ticket, const mqtt::Publish* message);
  void publish(Ticket ticket, const mqtt::Publish& message);

  [[nodiscard]] bool has_requests() const override { return is_open() && now() < wanted_until_; }
  void connected(const client::Connected& connected) override;
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override;
  void go_on() override;
  void end(const Problem& problem) override;

  const std::uint64_t key_;
  const std::shared_ptr<Device> maker_;
  const std::string client_name_;
  Instant wanted_until_;
  std::vector<Waiting> waiting_;  // These requests wait for this login, or for the next.
  // The next login needs these even if the device has closed after a NON.
  std::unique_ptr<gateway::DatagramPeerFacts> facts_of_first_;
  Fifo<InFlight> in_flight_;
  std::size_t held_bytes_ = 0;
};

}  // namespace godwit::coap
