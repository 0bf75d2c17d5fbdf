// A Channel is an MQTT connection of the front whose client runs in the child.
//
// LocalClients owns it. It is on its peer's list until it ends, and touches no part of the relay
// after that.
#pragma once

#include <map>

#include "broker/gateway/local/local_connection.h"
#include "broker/gateway/relay/context.h"

namespace godwit::relay {

class Channel final : public gateway::LocalConnection {
 public:
  using List = std::map<ChannelId, Channel*>;
  struct Place {
    Context& relay;
    List& list;
    PeerId peer;
    ChannelId id;
  };
  Channel(gateway::LocalContext& context, front::ConnectionIndex its_index, Place place);

  // Takes a kData, kAsk, kCredit or kClose.
  [[nodiscard]] Result<void, Violation> take(const Frame& frame);
  // Ends the channel once the front has taken its whole packets.
  void close();
  // Ends the channel at once.
  void end();
  [[nodiscard]] std::size_t held_bytes() const { return input_.size(); }
  [[nodiscard]] bool is_slowed() const { return gateway_port().at(index()).waits_for_rate; }

  void receive(front::Front& front, front::Turn& turn) override;
  void lost() override;
  void sweep() override;
  [[nodiscard]] bool is_open() const override { return is_open_; }
  [[nodiscard]] bool has_requests() const override { return false; }

 private:
  void send(front::Front& front, front::Turn& turn) override;
  [[nodiscard]] Result<void, Violation> check_client_id();
  void drop_input(std::size_t count);
  [[nodiscard]] bool is_closing() const { return closed_by_ != kNever; }

  const Place place_;
  ByteQueue input_;
  std::size_t owed_ = 0;       // The child has had no credit for these bytes.
  std::size_t under_way_ = 0;  // The child has given no credit for these bytes.
  Instant closed_by_ = kNever;
  bool has_first_packet_ = false;
  bool has_login_ = false;
  bool is_open_ = true;
};

}  // namespace godwit::relay
