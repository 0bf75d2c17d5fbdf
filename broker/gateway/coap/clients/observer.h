// An Observer serves one observation (RFC 7641) with a session of its own. Each message is a
// confirmable notification, and the device's ACK is its PUBACK.
//
// Nothing confirms the response to a registration. So it never carries a message of the session,
// but the retained one, which a Reader fetches once the subscription stands.
#pragma once

#include <memory>
#include <string>

#include "base/containers/fifo.h"
#include "broker/gateway/coap/clients/device_client.h"

namespace godwit::coap {

class Observer final : public DeviceClient, public Observation {
 public:
  static constexpr bool kIsQuiet = false;

  // Begins an observation, or gives the one that the device has a new token.
  static void serve(const std::shared_ptr<Context>& context, const Ticket& ticket,
                    const Request& request, Resource its_resource);
  [[nodiscard]] static Observer* find(const Device& device, Resource its_resource);

  Observer(Needs needs, std::shared_ptr<Context> context, Ticket ticket, std::string topic);
  ~Observer() override;

  void leave() override;

 private:
  enum class Phase : std::uint8_t {
    kSubscribing,
    kReading,
    kSendingRetained,  // The device fetches the blocks of the response.
    kIdle,
    kNotifying,  // The first held message is under way.
  };
  struct Held {
    mqtt::MessageRef message;
    mqtt::PacketId id;
  };

  void read_retained();
  void begin(mqtt::MessageRef retained);
  void notify_next();
  [[nodiscard]] bool is_denied() const {
    return !gateway_port().may_receive(index(), topic_).value_or(true);
  }
  [[nodiscard]] Content content_of(mqtt::MessageRef message);
  void release(Held* held);
  void drop(Held* held, front::DropReason reason);

  [[nodiscard]] bool has_requests() const override {
    return is_open() && (phase_ > Phase::kReading || registration_.is_open());
  }
  [[nodiscard]] bool takes_output() const override { return !context().budget.is_exceeded(); }
  void connected(const client::Connected& connected) override;
  void granted() override { read_retained(); }
  void message(const mqtt::Publish& message) override;
  void rules_changed() override;
  void acknowledged() override;
  void end(const Problem& problem) override;

  Phase phase_ = Phase::kSubscribing;
  std::uint8_t block_exponent_ = Block::kExponentMax;
  std::uint64_t sequence_ = 0;  // It is 0 until the first response.
  std::uint64_t name_ = 0;  // This hash of the device's id and the topic is the same at any port.
  Ticket registration_;
  const std::string topic_;
  Fifo<Held> held_;
  std::size_t held_bytes_ = 0;
};

}  // namespace godwit::coap
