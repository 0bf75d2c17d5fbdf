// The Publisher sends the connector's queue to an exchange. A message is delivered when RabbitMQ
// confirms it without having returned it. Thread: the connector's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>

#include "broker/connector/kinds/rabbitmq/connection.h"

namespace godwit::rabbitmq {

class Publisher final : public Direction {
 public:
  Publisher(const connector::Definition& definition, connector::Port& port)
      : definition_(definition), port_(port) {}

  void begin(FrameWriter& writer) override;
  [[nodiscard]] bool is_ready() const override { return is_ready_; }
  Outcome on_method(const amqp_method_t& method) override;
  Outcome on_header(ContentHeader header) override;
  [[nodiscard]] bool survives(std::string_view reply) override;
  bool write(FrameWriter& writer) override;
  Outcome check() override;
  void leave() override { is_leaving_ = true; }
  [[nodiscard]] bool has_left() const override { return unconfirmed_.empty(); }

 private:
  void settle(std::uint64_t tag, bool with_earlier, bool is_taken);
  void settle_returned();

  const connector::Definition& definition_;
  connector::Port& port_;
  std::map<std::uint64_t, const connector::Outgoing*> unconfirmed_;  // The key is the delivery tag.
  std::deque<const connector::Outgoing*> again_;  // These were unconfirmed when a channel closed.
  // It ends the attempt once the other confirms have come, so that their messages are not repeated.
  std::optional<Fault> fault_;
  const connector::Outgoing* returned_ = nullptr;  // It is the cause of that fault.
  std::uint64_t last_tag_ = 0;
  std::size_t payload_bytes_max_ = SIZE_MAX;
  Instant owed_since_;
  bool is_ready_ = false;
  bool is_blocked_ = false;
  bool is_leaving_ = false;
};

}  // namespace godwit::rabbitmq
