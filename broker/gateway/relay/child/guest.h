// A Guest is the child's side of one peer: an AMQP connection, and the windows of its channels.
// The host owns it.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "broker/gateway/amqp/connection.h"
#include "broker/gateway/relay/frame.h"

namespace godwit::child {

class Guest final : private amqp::Port {
 public:
  struct Shared {
    amqp::Settings settings;
    amqp::Counters counters = {};
    amqp::VisitLines lines = {};
    Bytes output = {};  // These frames go to the node.
    Instant now = {};
    std::uint32_t rules_version = 0;
  };
  Guest(Shared& shared, relay::PeerId id, amqp::Origin origin);

  // Takes a kData, kAllowed, kDenied, kCredit, kClose or kStop. `advance` must follow in the same
  // turn.
  void take(const relay::Frame& frame);
  // Handles the deadline, and moves all bytes that the windows allow.
  void advance();
  // Sends the last bytes that the windows allow. The host must then forget the guest.
  void evict();
  [[nodiscard]] std::size_t memory_bytes() const {
    return input_.size() + unsent_bytes_ + (connection_ ? connection_->memory_bytes() : 0);
  }
  [[nodiscard]] Instant next_deadline() const {
    return connection_ ? connection_->next_deadline() : kNever;
  }
  [[nodiscard]] bool is_finished() const { return !connection_ && channels_.empty(); }

 private:
  struct Flow {
    std::size_t owed = 0;       // The node has had no credit for these bytes.
    std::size_t under_way = 0;  // The node has given no credit for these bytes.
  };
  struct Channel : Flow {
    relay::ByteQueue unsent;
    bool is_paused = false;
    bool is_closing = false;
  };

  void open_mqtt(amqp::MqttId id) override;
  void write_mqtt(amqp::MqttId id, ByteView bytes) override;
  void pause_mqtt(amqp::MqttId id, bool is_paused) override;
  void close_mqtt(amqp::MqttId id) override;
  [[nodiscard]] std::uint32_t rules_version() const override { return shared_.rules_version; }
  void ask_rules(amqp::MqttId id, std::string_view topics) override;

  // Returns null if the channel has ended.
  [[nodiscard]] Channel* change(amqp::MqttId id);
  void take_for_socket(const relay::Frame& frame);
  void take_for_mqtt(const relay::Frame& frame);
  [[nodiscard]] bool can_take_input() const;
  void take_input();
  void flush_socket();
  void flush_channels();
  void finish();
  // Sends one frame with as many of the bytes as fit, and returns their number.
  std::size_t send_data(relay::ChannelId channel, ByteView bytes, Flow& flow, std::size_t window);
  void give_credit(relay::ChannelId channel, Flow& flow);

  Shared& shared_;
  const relay::PeerId id_;
  Flow socket_;
  bool has_socket_ = true;
  relay::ByteQueue input_;
  std::map<amqp::MqttId, Channel> channels_;
  std::set<amqp::MqttId> changed_;
  std::size_t unsent_bytes_ = 0;                // This is the sum over all channels.
  std::optional<amqp::Connection> connection_;  // It is empty once it has finished.
};

}  // namespace godwit::child
