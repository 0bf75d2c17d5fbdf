// Mounting is the one place where the prefix of a tenant is added, and the one where it is removed.
//
// A packet is rewritten as it is read, so nothing else in the broker ever sees a tenant's own
// topics. A message loses the prefix as it is written, and one without the prefix is not written.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "broker/front/common/settings.h"
#include "broker/front/delivery/publish_layouts.h"
#include "broker/front/state/connection.h"

namespace godwit::front {

class Mounting {
 public:
  explicit Mounting(const FrontSettings& settings) : settings_(settings) {}

  // Points `frame` to the packet with the broker's topics, which is valid until the next call.
  // Returns false if the connection has to end, and `error` then says why.
  [[nodiscard]] bool mount(const Connection& connection, mqtt::Frame& frame) {
    if (frame.type == mqtt::PacketType::kPublish) {
      return splice(connection, frame) || rewrite(connection, frame);
    }
    return (frame.type != mqtt::PacketType::kSubscribe &&
            frame.type != mqtt::PacketType::kUnsubscribe) ||
           rewrite(connection, frame);
  }
  [[nodiscard]] const mqtt::DecodeError& error() const { return error_.value(); }
  // Returns false if the will has no topic within the mount, or one that is too long with it.
  [[nodiscard]] static bool mount_will(const tenancy::Mount& mount, ArmedWill& will);

 private:
  // Serves an ordinary PUBLISH without decoding it. Returns false for others.
  [[nodiscard]] bool splice(const Connection& connection, mqtt::Frame& frame);
  [[nodiscard, gnu::noinline]] bool rewrite(const Connection& connection, mqtt::Frame& frame);
  template <class Packet>
  [[nodiscard]] std::optional<mqtt::DecodeError> mount_filters(const Connection& connection,
                                                               mqtt::DecodeResult<Packet> packet);
  [[nodiscard]] std::optional<mqtt::DecodeError> mount_publish(
      const Connection& connection, mqtt::DecodeResult<mqtt::Publish> packet);

  const FrontSettings& settings_;
  std::optional<mqtt::DecodeError> error_;
  Bytes packet_;  // It keeps the size of the largest packet, as the buffers of PublishLayouts do.
};

class Unmounting {
 public:
  struct Shown {
    PublishLayouts* layouts = nullptr;  // It is null if the client has no name for the topic.
    std::uint16_t prefix_bytes = 0;     // The packet leaves out so much of their topic.
  };
  // The result is valid until the next call.
  [[nodiscard]] Shown show(const Connection& connection, PublishLayouts& layouts, mqtt::Qos qos) {
    const tenancy::Mount& mount = connection.membership().mount();
    Shown shown{&layouts, static_cast<std::uint16_t>(mount.prefix().size())};
    if (!mount.contains(layouts.publish().topic.text())) [[unlikely]] {
      shown = {of_history(mount, layouts), 0};
    }
    if (!layouts.publish().properties.empty() && mqtt::is_v5(connection.version) &&
        shown.layouts != nullptr) {
      shown.layouts = &with_own_response(mount, *shown.layouts, qos);
    }
    return shown;
  }

 private:
  struct Copy {
    mqtt::Publish publish;
    PublishLayouts layouts;
  };
  // Returns null unless the message is one of a history, and the client has a name for its topic.
  [[nodiscard, gnu::noinline]] PublishLayouts* of_history(const tenancy::Mount& mount,
                                                          const PublishLayouts& layouts);
  [[nodiscard, gnu::noinline]] PublishLayouts& with_own_response(const tenancy::Mount& mount,
                                                                 PublishLayouts& layouts,
                                                                 mqtt::Qos qos);

  Copy of_history_;
  std::string topic_;
  Copy with_response_;
  Bytes packet_;
};

}  // namespace godwit::front
