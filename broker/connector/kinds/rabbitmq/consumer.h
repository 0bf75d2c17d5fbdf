// The Consumer publishes the messages of RabbitMQ's queues, and acknowledges each after the broker
// has. Thread: the connector's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "broker/connector/kinds/rabbitmq/connection.h"
#include "broker/connector/kinds/rabbitmq/stream_places.h"

namespace godwit::rabbitmq {

class Consumer final : public Direction {
 public:
  static constexpr std::size_t kBodyBytesMax = std::size_t{128} << 20U;

  Consumer(const connector::Definition& definition, connector::Port& port)
      : definition_(definition), port_(port), places_(definition, port.bookmarks()) {}

  void begin(FrameWriter& writer) override;
  [[nodiscard]] bool is_ready() const override { return is_ready_; }
  // Messages of this cluster take no room in the port, so they need a bound of their own.
  [[nodiscard]] bool has_room() const override {
    return !has_delivery_ || (port_.has_room() && taken_.size() <= UINT16_MAX);
  }
  Outcome on_method(const amqp_method_t& method) override;
  Outcome on_header(ContentHeader header) override;
  void on_body(ByteView piece) override;
  bool write(FrameWriter& writer) override;
  [[nodiscard]] bool survives(std::string_view reply) override;
  Outcome check() override;
  void leave() override;
  [[nodiscard]] bool has_left() const override { return stage_ == Stage::kLeft; }

 private:
  // A consumer that leaves still takes what was prefetched: quorum queues count each return.
  enum class Stage : std::uint8_t {
    kNew,
    kWaiting,
    kConsuming,
    kMustCancel,
    kDraining,
    kClosing,
    kLeft
  };

  // The deliveries up to `tag` may be acknowledged once the port has published `number`.
  struct Taken {
    std::uint64_t number = 0;
    std::uint64_t tag = 0;
    std::string queue = {};  // It is empty unless the delivery comes from a stream.
    std::uint64_t offset = 0;
  };

  void consume(FrameWriter& writer);
  void take(const ContentHeader& header, ByteView body);
  bool write_farewell(FrameWriter& writer);

  const connector::Definition& definition_;
  connector::Port& port_;
  StreamPlaces places_;
  std::vector<std::string> queues_;  // They are consumed in this order.
  std::uint64_t since_seconds_ = 0;
  std::uint64_t last_number_ = 0;
  bool is_ready_ = false;
  Stage stage_ = Stage::kNew;
  std::optional<Fault> fault_;
  // An acknowledgement covers all earlier deliveries, so none is taken after one that is not.
  bool is_skipping_ = false;
  std::size_t queues_found_ = 0;
  std::size_t queues_consumed_ = 0;
  std::size_t queues_cancelled_ = 0;
  std::deque<Taken> taken_;
  bool has_warned_of_own_ = false;
  bool has_warned_of_headers_ = false;

  // These belong to the delivery that is being read.
  bool has_delivery_ = false;
  std::uint64_t tag_ = 0;
  std::string queue_;
  std::string topic_;
  std::optional<ContentHeader> header_;
  Bytes body_;
};

}  // namespace godwit::rabbitmq
