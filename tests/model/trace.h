// One random trace: the actions of two to four clients, applied to a broker and to the reference.
// After every step both must agree on every packet that every connection receives.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "base/containers/timer_wheel.h"
#include "tests/model/actions.h"
#include "tests/model/broker.h"
#include "tests/model/reference.h"

namespace godwit::model {

class Trace {
 public:
  // `tell` receives a description of each step; it may be empty.
  using Tell = std::function<void(const std::string&)>;
  Trace(std::uint64_t seed, Under under, Tell tell);

  // Returns the first difference between broker and reference, if any.
  [[nodiscard]] std::optional<std::string> play();
  // Returns the number of packets that the clients have sent.
  [[nodiscard]] std::size_t packet_count() const { return packet_count_; }

 private:
  // The client's own state.
  struct Client {
    mqtt::ProtocolVersion version = mqtt::ProtocolVersion::k5_0;
    std::map<std::uint16_t, PublishAction> opened;  // The session's unreleased QoS 2 publishes.
    std::vector<TopicIndex> aliases;                // The connection's topic aliases, from 1.
  };

  // Packets that a client sends at once.
  struct Talk {
    Bytes said;
    // All its publishes have this QoS: messages of another QoS may take another path through the
    // shards, and their order is not guaranteed (MQTT-4.6.0-6).
    mqtt::Qos qos{};
    bool is_over = false;  // Further packets would have no guaranteed order.
    std::set<std::uint16_t> qos2_ids;
    std::set<FilterIndex> filters;  // The talk has subscribed to these.
    std::vector<PublishAction> publishes{};
  };

  void act();
  void act_online(std::size_t client);
  void connect(std::size_t client, bool to_the_end = false);
  void lose(std::size_t client);
  void leave(std::size_t client);
  void publish(std::size_t client);
  [[nodiscard]] bool ends_connection(std::size_t client, const PublishAction& publish);
  void repeat_qos2(std::size_t client);
  void release(std::size_t client);
  void acknowledge(std::size_t client);
  void acknowledge_wrongly(std::size_t client);
  void subscribe(std::size_t client);
  void subscribe(std::size_t client, const SubscribeAction& subscribe);
  void unsubscribe(std::size_t client);
  void ping(std::size_t client);
  void talk(std::size_t client);
  void fall_behind(std::size_t client);
  void wait(Duration duration);
  void change_rules();
  void set_rules(const Rules& rules);
  void rush();
  void read_all();
  void take_answers(std::size_t client, const std::vector<PublishAction>& sent);
  void settle_accounts();
  void end_all();

  void send_publish(std::size_t client, const PublishAction& publish);
  void send_ack(std::size_t client, mqtt::PacketType type, std::uint16_t id, bool refused);
  void draw_alias(Client& client, PublishAction& publish);
  [[nodiscard]] WillAction draw_will(bool v5);
  // Sends to the broker, before the reference is told.
  void send(std::size_t client);
  // Waits until no deadline is so near that its order with the next action is undefined.
  void wait_until_clear();
  void compare();
  void compare(std::size_t connection);
  void say(const std::string& step) const;
  [[nodiscard]] bool is_going_on() const { return !difference_ && !is_open_; }

  [[nodiscard]] std::uint32_t chance(std::uint32_t below) {
    return static_cast<std::uint32_t>(random_() % below);
  }
  [[nodiscard]] mqtt::Qos draw_qos() { return mqtt::Qos(chance(3)); }
  [[nodiscard]] mqtt::Qos draw_qos_of_publish() {
    if (talk_ != nullptr) {
      return talk_->qos;
    }
    return is_behind_ ? mqtt::Qos(1 + chance(2)) : draw_qos();
  }
  // The lifetime is at least 1: a message without time to live expires in the log.
  [[nodiscard]] std::uint32_t draw_lifetime(std::uint32_t below) {
    return std::max(chance(below), 1U);
  }
  // A retained message counts only when it reaches its shard, so several at once may exceed the
  // limit. rush() tests that case.
  [[nodiscard]] bool is_retaining_bounded() const {
    return limits_.retained_messages_max < kTopics.size();
  }
  [[nodiscard]] bool may_overtake(const PublishAction& publish) const;
  [[nodiscard]] TopicIndex draw_topic() { return static_cast<TopicIndex>(chance(kTopics.size())); }

  std::minstd_rand random_;
  Tell tell_;
  ReferenceLimits limits_;
  std::vector<Client> clients_;
  std::unique_ptr<Broker> broker_;
  Reference reference_;
  std::uint32_t next_number_ = 1;
  std::uint16_t next_id_ = 1'000;
  std::size_t packet_count_ = 0;
  Bytes bytes_;
  Talk* talk_ = nullptr;    // Null: each packet is sent by itself.
  bool is_behind_ = false;  // Publishes have QoS 1 or 2, and most of them expire.
  bool is_open_ = false;    // Two deadlines coincided in no defined order; the trace ends.
  std::optional<std::string> difference_;
};

}  // namespace godwit::model
