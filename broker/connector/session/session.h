// A Session is the broker's side of a connector, for one connection: the MQTT client
// `$connector/NAME`. It brings the subscriptions in line with the definition, and acknowledges a
// message only when the target has it or its dead letter is on disk.
//
// The owner moves the bytes of `client()`, and calls `tick` before each wait. The class
// is pure. Thread: the connector's.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "broker/client/client.h"
#include "broker/connector/session/outflow.h"
#include "broker/connector/session/retained_copy.h"
#include "broker/connector/session/stored_bookmarks.h"

namespace godwit::connector {

class Session final : public client::ClientEvents {
 public:
  static constexpr std::size_t kIncomingBytesMax = std::size_t{16} << 20U;

  struct Needs {
    const Definition& definition;
    bool takes = true;  // If false, all messages stay in the queue.
    Tally& tally;
    const Clock& clock;
    std::function<std::uint64_t()> milliseconds_since_1970;
    std::uint64_t random = 0;
    mqtt::CodecLimits limits = {};   // The broker has these for its clients.
    Selection* selection = nullptr;  // A definition with `select` needs it.
    bool counts_filtered = false;    // The feature level lets the shard count those messages.
  };
  explicit Session(Needs needs);

  [[nodiscard]] client::Client& client() { return client_; }
  void tick();
  [[nodiscard]] Instant next_due() const;

  // The subscriptions are stored, and so is the name of the life.
  [[nodiscard]] bool is_subscribed() const { return is_subscribed_; }
  // Says why the connection has ended. It is empty until then.
  [[nodiscard]] const std::string& ending() const { return ending_; }
  // Says why the broker refuses what the connector publishes, if it does.
  [[nodiscard]] std::string obstacle() const;
  // No letter is sent until the owner has made sure that their queue exists.
  [[nodiscard]] bool needs_letter_queue() const {
    return !has_letter_queue_ && (has_incoming_letters_ || out_.is_rejecting());
  }
  void letter_queue_exists() { has_letter_queue_ = true; }

  // Messages that were not queued are taken only from a connection to the end of its attempt.
  void target_is_up();
  void out_has_ended();
  void attempt_has_ended();

  // These serve the functions of Port.
  [[nodiscard]] std::string_view life() const { return life_; }
  [[nodiscard]] Outflow& out() { return out_; }
  [[nodiscard]] bool has_caught_up() const { return copy_.has_caught_up(); }
  [[nodiscard]] StoredBookmarks& bookmarks() { return bookmarks_; }
  [[nodiscard]] bool has_earlier_incoming() const {
    return incoming_.accepted() < earlier_incoming_;
  }
  [[nodiscard]] bool has_room() const;
  std::uint64_t publish(const Incoming& message);
  [[nodiscard]] std::uint64_t accepted() const;

 private:
  void connected(const client::Connected& connected) override;
  void refused(const client::Refusal& refusal) override;
  void message(const mqtt::Publish& message) override;
  void published(mqtt::PacketId id, mqtt::ReasonCode reason) override;
  void discarded(mqtt::PacketId /*id*/) override {}
  void subscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void unsubscribed(mqtt::PacketId id, ByteView reason_codes) override;
  void disconnected(const client::Ending& ending) override;

  void change_subscriptions();
  void count_received(std::uint64_t accepted_before);
  void end(std::string why);

  const Needs needs_;
  client::Client client_;
  const Routes routes_;
  const Shaper shaper_;
  Outflow out_;
  RetainedCopy copy_;
  StoredBookmarks bookmarks_;
  Publisher incoming_;
  std::uint64_t last_retained_ = 0;  // This is the number of the last incoming message with RETAIN.
  std::uint64_t earlier_incoming_ = 0;  // Earlier attempts have published so many.
  std::string life_;
  std::string life_filter_;
  const std::string qos0_name_;  // It begins the ids of messages that have no sequence.
  std::vector<std::string> to_subscribe_;
  std::vector<std::string> to_unsubscribe_;
  std::string ending_;
  bool is_subscribed_ = false;
  bool has_incoming_letters_ = false;
  bool has_letter_queue_ = false;
};

}  // namespace godwit::connector
