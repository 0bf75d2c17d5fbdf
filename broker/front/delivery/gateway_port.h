// GatewayPort gives a gateway (broker/gateway) what it needs of a front besides MQTT.
//
// A gateway's socket has a connection in the state AtGateway. The front never sees its input, but
// holds its output, so that one memory budget and one way to flush and close apply to all sockets.
//
// Thread: the front's. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "broker/access/rules/policy.h"
#include "broker/front/common/settings.h"
#include "broker/front/delivery/throttle.h"
#include "broker/front/delivery/wire.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {

class GatewayPort {
 public:
  struct Needs {
    const FrontSettings& settings;
    const access::Policy& policy;
    ConnectionTable& connections;
    Wire& wire;
    FrontProbe& probe;
    Throttle& throttle;
  };
  explicit GatewayPort(const Needs& needs) : needs_(needs) {}

  [[nodiscard]] const FrontSettings& settings() const { return needs_.settings; }
  [[nodiscard]] const Connection& at(ConnectionIndex index) const {
    return needs_.connections.at(index);
  }

  void write(ConnectionIndex socket, std::string_view text) {
    if (!text.empty()) {
      needs_.wire.append(needs_.connections.at(socket), as_bytes(text));
    }
  }
  void set_reading(ConnectionIndex socket, bool reads) {
    if (!std::exchange(std::get<AtGateway>(needs_.connections.at(socket).state).reads, reads) &&
        reads) {
      needs_.wire.effect(ResumeInput{socket});
    }
  }
  void close(ConnectionIndex socket) {
    needs_.connections.at(socket).state = Closed{};
    needs_.wire.effect(CloseConnection{socket});
  }

  // Returns true if a client has taken all retained messages of its QoS 0 subscriptions. MQTT has
  // no packet that says so.
  [[nodiscard]] bool has_all_retained(ConnectionIndex client) const {
    const SessionSlot* slot = at(client).slot();
    return slot != nullptr && slot->retained_reads == nullptr && !at(client).silenced &&
           at(client).write_buffer.empty();
  }

  // Throttle::charge_request describes this call.
  [[nodiscard]] std::uint32_t charge(ConnectionIndex client, std::size_t bytes, Instant now) {
    return needs_.throttle.charge_request(client, bytes, now);
  }

  // Counts a message that the gateway has held for this client, and does not deliver.
  void dropped(ConnectionIndex client, mqtt::TopicName topic, DropReason reason) {
    note_drop(needs_.probe, reason,
              {client_id_of(at(client)), at(client).address,
               mqtt::TopicName::from_checked(mounted(client, topic.text()))});
  }

  // The end of a login counts milliseconds since 1970, and 0 means none. No new request may use a
  // login after its end, although the front may disconnect the client later.
  [[nodiscard]] std::uint64_t login_end(ConnectionIndex client) const {
    return login_end_of(at(client)).milliseconds_since_1970;
  }
  [[nodiscard]] bool has_passed(std::uint64_t end) const {
    return end != 0 && needs_.settings.milliseconds_since_1970() >= end;
  }

  [[nodiscard]] bool can_reuse_login(ConnectionIndex client, Instant now) const {
    const access::LoginEnd end = login_end_of(at(client));
    return now < end.reuse_until && !has_passed(end.milliseconds_since_1970);
  }

  // When this number changes, a gateway must ask again about the messages that it has read ahead.
  [[nodiscard]] std::uint32_t rules_version() const { return rules_version_; }
  void rules_changed() { ++rules_version_; }
  // Says whether a client may get a topic, or all topics of a filter. Returns nothing if it has
  // ended.
  [[nodiscard]] std::optional<bool> may_receive(ConnectionIndex client,
                                                std::string_view topics) const {
    const SessionSlot* slot = at(client).slot();
    if (slot == nullptr) {
      return std::nullopt;
    }
    const access::Subject subject = slot->session.subject();
    if (topics.find_first_of("+#") == std::string_view::npos) {
      return needs_.policy.authorize(subject, access::Action::kSubscribe,
                                     mqtt::TopicName::from_checked(mounted(client, topics)));
    }
    return !mqtt::TopicFilter::check(topics, settings().limits.codec) &&
           needs_.policy.authorize_filter(
               subject, mqtt::TopicFilter::from_checked(mounted(client, topics))) ==
               access::FilterAccess::kAll;
  }

  // Says whether a condition denies the QoS that a client has asked for, while it allows the QoS 2
  // that the gateway will use. The publish itself is judged as any other.
  [[nodiscard]] bool denies_publish(ConnectionIndex client, mqtt::TopicName topic,
                                    mqtt::Qos asked) {
    const SessionSlot* slot = at(client).slot();
    const auto allows = [&](mqtt::Qos qos) {
      return needs_.policy.authorize(slot->session.subject(),
                                     access::Request::to_publish(qos, false),
                                     mqtt::TopicName::from_checked(mounted(client, topic.text())));
    };
    if (slot == nullptr || allows(asked) || !allows(mqtt::Qos::kExactlyOnce)) {
      return false;
    }
    needs_.probe.denied(DeniedAction::kPublish);
    return true;
  }

  // This number changes with the users, the rules, and the keys of an identity provider. A login
  // from before is not used again.
  [[nodiscard]] std::uint32_t access_version() const { return access_version_; }
  void access_changed() { ++access_version_; }
  // This number also changes with the bans and the tenants.
  [[nodiscard]] std::uint32_t guards_version() const { return access_version_ + bans_version_; }
  void bans_changed() { ++bans_version_; }

 private:
  // A gateway knows topics and filters as its client does, and the rules know those of the broker.
  // The prefix has no wildcard, so it is put before a filter as before a topic.
  [[nodiscard]] std::string mounted(ConnectionIndex client, std::string_view text) const {
    return at(client).is_mounted ? at(client).membership().mount().topic(text, false)
                                 : std::string(text);
  }

  Needs needs_;
  std::uint32_t rules_version_ = 0;
  std::uint32_t bans_version_ = 0;
  std::uint32_t access_version_ = 0;
};

}  // namespace godwit::front
