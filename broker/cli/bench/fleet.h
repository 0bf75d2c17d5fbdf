// A Fleet runs many clients on one thread. It does not reconnect them.
//
// Thread: main.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/os/clocks.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/cli/pub_sub/pub_sub.h"
#include "broker/net/client/client_connection.h"
#include "broker/net/sockets/poller.h"

namespace godwit::cli {

class Fleet {
 public:
  // The numbers are those that the clients were given in `connect`.
  class Listener {
   public:
    virtual ~Listener() = default;
    virtual void message(std::uint32_t client, const mqtt::Publish& message) = 0;
    virtual void answered(std::uint32_t client, mqtt::PacketId id, mqtt::ReasonCode reason) = 0;
  };

  // Both arguments outlive the fleet.
  Fleet(const ClientTransport& transport, Listener& listener);
  ~Fleet();
  Fleet(const Fleet&) = delete;
  Fleet& operator=(const Fleet&) = delete;

  struct Plan {
    client::ClientSettings settings;
    std::string filter;  // The client subscribes to it, if it is not empty.
    mqtt::Qos qos = mqtt::Qos::kAtMostOnce;
    bool reads_much = false;
  };
  // Replaces any client of this number.
  void connect(std::uint32_t number, Plan plan);
  void disconnect(std::uint32_t number);
  [[nodiscard]] Result<mqtt::PacketId, client::RequestError> publish(
      std::uint32_t number, const client::OutgoingMessage& message);

  // Sends, waits until `until` at most, and reads.
  void turn(Instant until);

  // Counts the clients that are still connecting, subscribing or closing.
  [[nodiscard]] std::size_t unsettled() const { return unsettled_; }
  // Returns why the first client has failed, or an empty text.
  [[nodiscard]] const std::string& failure() const { return failure_; }

 private:
  class One;

  void touch(One& one);
  void serve(One& one);

  const ClientTransport& transport_;
  Listener& listener_;
  os::BootClock clock_;
  crypto::KernelRandom random_;
  net::Poller poller_;
  std::vector<std::unique_ptr<One>> all_;
  std::vector<std::uint32_t> touched_;  // These clients may have output.
  Instant next_round_;                  // Then all clients look at their timers.
  std::size_t unsettled_ = 0;
  std::string failure_;
};

}  // namespace godwit::cli
