// A Fetcher serves GET /queue/TOPIC from the session that an observation of the topic would have.
// It holds the session's first message, and answers each request with it. Only a request that names
// this message in `ack` causes the PUBACK, so any request may be lost or repeated (ADR 0069).
//
// MQTT has no packet that says "nothing waits". But a SUBACK follows what the session can send, and
// shows that an earlier PUBACK is stored.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/gateway/coap/clients/device_client.h"

namespace godwit::coap {

class Fetcher final : public DeviceClient {
 public:
  static constexpr bool kIsQuiet = false;

  // The login must have a device id.
  static void serve(const std::shared_ptr<Context>& context, const Login& login,
                    const Ticket& ticket, const Request& request);

  Fetcher(Needs needs, std::shared_ptr<Context> context, std::uint64_t key,
          std::shared_ptr<Device> maker, std::string topic);
  ~Fetcher() override;

 private:
  struct Asked {
    Ticket ticket;
    std::optional<std::uint64_t> ack;
    Block block;
  };
  struct Held {
    mqtt::MessageRef message;
    mqtt::PacketId id;
    std::uint64_t receipt;
  };

  void take(Asked asked);
  void ask_session();
  // Returns true if the held message was acknowledged or dropped.
  [[nodiscard]] bool settle();
  void answer();

  [[nodiscard]] bool has_requests() const override;
  [[nodiscard]] bool takes_output() const override { return !context().budget.is_exceeded(); }
  void sweep() override;
  void connected(const client::Connected& connected) override;
  void granted() override;
  void message(const mqtt::Publish& message) override;
  void end(const Problem& problem) override;

  const std::uint64_t key_;
  const std::shared_ptr<Device> maker_;
  const std::string topic_;
  std::uint64_t session_hash_ = 0;
  std::vector<Asked> asked_;
  std::optional<Held> held_;
  std::size_t held_bytes_ = 0;
  bool awaits_session_ = true;  // A CONNACK or a SUBACK is missing.
};

}  // namespace godwit::coap
