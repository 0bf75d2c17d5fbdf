// The Window holds the messages that the broker has sent to a connector, until each has reached the
// target or is a dead letter on disk. The broker bounds those of the queue; the window bounds the
// others. It knows each by its ticket, which rises in their order.
//
// The outflow owns it. The class is pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "broker/client/client.h"
#include "broker/connector/message.h"
#include "broker/connector/session/ledger.h"
#include "broker/connector/shaper.h"
#include "broker/mqtt/message.h"
#include "broker/mqtt/text/connector_terms.h"

namespace godwit::connector {

class Window {
 public:
  static constexpr std::size_t kQos0BytesMax = std::size_t{8} << 20U;
  static constexpr std::size_t kQos0MessagesMax = 10'000;

  enum class Fate : std::uint8_t { kOpen, kRejecting, kRejected, kFiltered, kDelivered };
  struct Held {
    mqtt::MessageRef original;
    mqtt::PacketId packet_id;
    std::string id;
    Instant published;
    std::optional<Shape> shape;  // It is made when the message is first taken.
    Outgoing view;
    Fate fate = Fate::kOpen;
    bool was_qos0 = false;
    bool outlasts_outage = false;
    bool ends_connection = false;
    Instant stays_until = {};  // So long it outlasts the end of an attempt in any case.
    std::uint16_t refusals = 0;

    [[nodiscard]] bool is_queued() const { return view.sequence != 0; }
  };

  explicit Window(Tally& tally) : tally_(tally) {}

  // `name` begins the id. The place of a message that was not queued has the sequence 0, and such
  // a message may find no room.
  Held* add(const mqtt::Publish& publish, std::string_view name, mqtt::QueuePlace place,
            Instant now);
  [[nodiscard]] Held& at(std::uint64_t ticket) { return held_.at(ticket); }
  [[nodiscard]] bool is_open(std::uint64_t ticket) const {
    const auto found = held_.find(ticket);
    return found != held_.end() && found->second.fate == Fate::kOpen;
  }
  // Returns the first open message from this ticket on, or null.
  [[nodiscard]] Held* open_from(std::uint64_t ticket);
  // Returns the first message of the queue that is not yet acknowledged, or null.
  [[nodiscard]] const Held* first_queued() const;
  [[nodiscard]] std::uint64_t last_sequence() const { return last_sequence_; }

  // Acknowledges and frees the settled messages at the front.
  void acknowledge(client::Client& client, bool counts_filtered, Instant now);
  // Does the same for the messages that will not reach the target, wherever they stand.
  void acknowledge_left_out(client::Client& client, bool counts_filtered, Instant now);

 private:
  using Map = std::map<std::uint64_t, Held>;  // It does not move the texts that views point to.

  void release(Map::iterator place, client::Client& client, bool counts_filtered, Instant now);

  Tally& tally_;
  Map held_;
  std::uint64_t last_ticket_ = 0;
  bool follows_repeat_ = true;
  std::uint64_t last_sequence_ = 0;
  std::size_t qos0_messages_ = 0;
  std::size_t qos0_bytes_ = 0;
};

}  // namespace godwit::connector
