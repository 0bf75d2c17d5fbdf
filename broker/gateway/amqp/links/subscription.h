// A Subscription is the MQTT side of a receiver: usually one connection with one filter.
//
// MQTT can neither change a Receive Maximum nor give a message back to a group. A new connection
// does both. It joins before the former one leaves, because a group ends with its last member. The
// former stays until the client has settled its messages, so that none goes to two consumers. Its
// session is clean, so whatever it holds returns to the group when it ends, also by a crash.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "broker/gateway/amqp/links/uplink.h"
#include "broker/gateway/amqp/wire/address.h"

namespace godwit::amqp {

struct Member {
  Member(Context& context, const client::ClientSettings& settings)
      : uplink(context, settings), window(settings.limits.receive_maximum) {}

  Uplink uplink;
  std::size_t window;
  std::size_t with_client = 0;  // This many of its messages await their outcome.
  bool has_asked = false;       // It has sent SUBSCRIBE.
  bool has_left = false;        // It has sent UNSUBSCRIBE.
};

class Subscription {
 public:
  Subscription(Context& context, const LinkRequest& request, std::string_view link_name);

  // Makes a new connection, which takes the place of the current one.
  void join(std::size_t window);
  [[nodiscard]] bool can_rejoin() const;
  Verdict advance();
  void pause(bool is_paused);
  // Ends the durable session. It is called in each round until it returns true or fails.
  Result<bool, Refusal> erase();
  void close();

  [[nodiscard]] bool is_durable() const { return !durable_id_.empty(); }
  [[nodiscard]] bool is_shared() const { return filter_.is_shared(); }
  [[nodiscard]] bool has_joined() const { return !members_.empty(); }
  [[nodiscard]] const Member& current() const { return members_.back(); }
  [[nodiscard]] std::size_t unread_bytes() const;

  std::function<void(Member&, const mqtt::Publish&)> on_message;
  std::function<void(const Member&)> on_gone;  // The broker takes this member's messages back.

 private:
  Verdict subscribe(Member& member);
  void take(Member& member, const mqtt::Publish& publish);
  bool drop_former_filters(Member& member, const mqtt::Publish& publish);
  void remove(std::list<Member>::iterator member);

  Context& context_;
  const std::string address_;
  const mqtt::TopicFilter filter_;
  std::uint32_t identifier_ = 0;
  std::string durable_id_;
  std::string dropped_filter_;
  std::list<Member> members_;  // The last is the current one.
  std::unique_ptr<Uplink> eraser_;
};

}  // namespace godwit::amqp
