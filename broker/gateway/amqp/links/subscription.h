// A Subscription is the MQTT side of a receiver: usually one connection with one filter.
//
// MQTT can neither change a Receive Maximum nor give a message back to a group. A new connection
// does both. It joins before the former one leaves, because a group ends with its last member. The
// former stays until the client has settled its messages, so that none goes to two consumers. Its
// session is clean, so whatever it holds returns to the group when it ends, also by a crash.
//
// A cluster prefers its newest member, which would get the returned messages at once. So to give
// them back, the new member makes a detour: it keeps its session, and is away while the former
// leaves.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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

  // Gives the link a session of its own, with this filter. It must not have joined.
  void make_durable(std::string_view address, std::string_view link_name);
  // Makes a new connection, which takes the place of the current one.
  void join(std::size_t window);
  // Does the same by the detour.
  void give_back(std::size_t window);
  [[nodiscard]] bool can_rejoin() const;
  Verdict advance(bool has_credit);
  void pause(bool is_paused);
  // Ends the session that the broker keeps. It is called in each round until it returns true or
  // fails.
  Result<bool, Refusal> erase();
  void close();

  [[nodiscard]] bool is_durable() const { return is_durable_; }
  [[nodiscard]] bool is_on_detour() const { return detour_ != Detour::kNone; }
  [[nodiscard]] bool is_shared() const { return filter_.is_shared(); }
  [[nodiscard]] bool has_joined() const { return !members_.empty(); }
  [[nodiscard]] const Member& current() const { return members_.back(); }
  // Returns the clearance of a connection that is open, or null.
  [[nodiscard]] Clearance* clearance();
  // Returns the link's topics as Port::ask_rules takes them.
  [[nodiscard]] std::string_view topics() const {
    return address_.find_first_of("+#") == std::string::npos ? filter_.pattern() : filter_.text();
  }
  [[nodiscard]] std::size_t unread_bytes() const;

  std::function<void(Member&, const mqtt::Publish&)> on_message;
  std::function<void(const Member&)> on_gone;  // The broker takes this member's messages back.

 private:
  enum class Detour : std::uint8_t { kNone, kJoining, kGoing, kAway, kReturning };

  [[nodiscard]] std::string passing_id() const;
  // With an expiry, even of 0, the member resumes the kept session.
  void add_member(std::size_t window, std::optional<std::uint32_t> expiry_seconds);
  bool survive_failed_join();
  Verdict follow_detour(bool has_credit);
  void retire_former_members();
  Verdict subscribe(Member& member);
  void take(Member& member, const mqtt::Publish& publish);
  bool note_former_filters(const mqtt::Publish& publish);
  void drop_former_filters(Uplink& uplink);
  void remove(std::list<Member>::iterator member);

  Context& context_;
  std::string address_;
  mqtt::TopicFilter filter_;
  bool is_durable_ = false;
  Detour detour_ = Detour::kNone;
  Instant away_since_;
  Instant rejoin_at_;  // A failed login is not repeated before this time.
  std::size_t window_after_detour_ = 0;
  std::uint32_t identifier_ = 0;
  std::string kept_id_;  // This is the client id of a durable link, or of the last detour.
  // These wait for the SUBACK. The session's subscriptions and the window bound them.
  std::set<std::string> former_filters_;
  std::vector<mqtt::PacketId> unwanted_;
  std::string dropped_filter_;
  std::list<Member> members_;  // The last is the current one.
  std::unique_ptr<Uplink> eraser_;
};

}  // namespace godwit::amqp
