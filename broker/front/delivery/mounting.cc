#include "broker/front/delivery/mounting.h"

#include <algorithm>
#include <type_traits>

#include "broker/mqtt/codec/packet_writer.h"
#include "broker/mqtt/codec/publish_parts.h"
#include "broker/mqtt/codec/subscription_byte.h"

namespace godwit::front {
namespace {

// Holds the texts of a publish with the broker's topics.
struct MountedPublish {
  // Returns false if a topic becomes too long.
  bool make(const tenancy::Mount& mount, bool has_delays, mqtt::Publish& publish) {
    topic = mount.topic(publish.topic.text(), has_delays);
    std::string response;
    mqtt::Property one;
    for (auto walk = publish.properties.walk(); walk.next(one);) {
      if (one.id == mqtt::PropertyId::kResponseTopic) {
        one.text = response.assign(mount.prefix()).append(one.text);
      }
      if (response.size() > UINT16_MAX) {
        return false;
      }
      mqtt::PropertiesWriter(properties).add(one);
    }
    publish.topic = mqtt::TopicName::from_checked(topic);
    publish.properties = mqtt::PropertiesView::from_checked(properties);
    return topic.size() <= UINT16_MAX;
  }

  std::string topic;
  Bytes properties;
};

}  // namespace

// --- adding the prefix ---------------------------------------------------------------------------

bool Mounting::splice(const Connection& connection, mqtt::Frame& frame) {
  const std::string_view prefix = connection.membership().mount().prefix();
  mqtt::PublishParts parts;
  if (!mqtt::find_parts(frame, mqtt::is_v5(connection.version), parts) ||
      prefix.size() + std::max(parts.topic_size, parts.response_size) > UINT16_MAX ||
      (parts.topic_size != 0 && frame.body[2] == std::byte{'$'})) {
    return false;
  }
  // An empty topic is that of an alias, which has the prefix already.
  if (parts.response_at != 0) [[unlikely]] {
    mqtt::change_topics(frame, parts, {parts.topic_size != 0 ? prefix : "", prefix}, packet_);
  } else if (parts.topic_size != 0) {
    mqtt::prefix_topic(frame, parts, prefix, packet_);
  }
  return true;
}

bool Mounting::rewrite(const Connection& connection, mqtt::Frame& frame) {
  const mqtt::DecodeContext own{connection.version, mqtt::Sender::kClient, settings_.limits.codec};
  packet_.clear();
  if (frame.type == mqtt::PacketType::kPublish) {
    error_ = mount_publish(connection, mqtt::decode_publish(frame, own));
  } else if (frame.type == mqtt::PacketType::kSubscribe) {
    error_ = mount_filters(connection, mqtt::decode_subscribe(frame, own));
  } else {
    error_ = mount_filters(connection, mqtt::decode_unsubscribe(frame, own));
  }
  if (!error_) {
    frame = *mqtt::next_frame(packet_, mqtt::kPacketSizeCeiling).value();
  }
  return !error_;
}

std::optional<mqtt::DecodeError> Mounting::mount_publish(const Connection& connection,
                                                         mqtt::DecodeResult<mqtt::Publish> packet) {
  if (!packet) {
    return packet.error();
  }
  MountedPublish mounted;
  if (!mounted.make(connection.membership().mount(), settings_.delayed.messages_max != 0,
                    *packet)) {
    return mqtt::DecodeError{mqtt::ReasonCode::kTopicNameInvalid, 0,
                             "a topic is too long with the mount of the tenant"};
  }
  mqtt::encode(*packet, connection.version, packet_);
  return std::nullopt;
}

template <class Packet>
std::optional<mqtt::DecodeError> Mounting::mount_filters(const Connection& connection,
                                                         mqtt::DecodeResult<Packet> packet) {
  constexpr bool kSubscribes = std::is_same_v<Packet, mqtt::Subscribe>;
  // A packet of very many short filters would otherwise grow a hundredfold.
  constexpr std::size_t kGrowthBytesMax = std::size_t{4} << 20U;
  if (!packet) {
    return packet.error();
  }
  const Membership& member = connection.membership();
  // The option may have differed when the client subscribed.
  const bool has_queues = settings_.offers.queue_prefix || !kSubscribes;
  Bytes list;
  mqtt::FilterRequest request;
  for (mqtt::FilterRequests rest = packet->requests; rest.next(request);) {
    const std::string filter =
        member.mount().filter(member.tenant().definition.name, request.filter, has_queues);
    if (filter.size() > UINT16_MAX) {
      return mqtt::DecodeError{mqtt::ReasonCode::kTopicFilterInvalid, 0,
                               "a topic filter is too long with the mount of the tenant"};
    }
    if (list.size() > packet->requests.raw().size() + kGrowthBytesMax) {
      return mqtt::DecodeError{mqtt::ReasonCode::kPacketTooLarge, 0,
                               "the mount of the tenant adds more than 4 MiB to the filters"};
    }
    mqtt::Writer writer(list, mqtt::Writer::text_size(filter) + (kSubscribes ? 1 : 0));
    writer.text(filter);
    if constexpr (kSubscribes) {
      // MQTT-3.8.3-4: $queue/ has become a shared subscription.
      request.options.no_local &= !mqtt::TopicFilter::from_checked(filter).is_shared();
      writer.u8(mqtt::to_subscription_byte(request.options));
    }
  }
  packet->requests = mqtt::FilterRequests(list, kSubscribes);
  mqtt::encode(*packet, connection.version, packet_);
  return std::nullopt;
}

bool Mounting::mount_will(const tenancy::Mount& mount, ArmedWill& will) {
  const Instant received = will.message->received();
  mqtt::Publish publish = mqtt::to_publish(*will.message, received);
  MountedPublish mounted;
  if (!mounted.make(mount, /*has_delays=*/false, publish) || !mount.contains(mounted.topic)) {
    return false;
  }
  will.message = mqtt::MessageRef::make(publish, received);
  return true;
}

// --- removing the prefix -------------------------------------------------------------------------

PublishLayouts* Unmounting::of_history(const tenancy::Mount& mount, const PublishLayouts& layouts) {
  auto own = mount.own_of_history(layouts.publish().topic.text());
  if (!own) {
    return nullptr;
  }
  topic_ = *std::move(own);
  of_history_.publish = layouts.publish();
  of_history_.publish.topic = mqtt::TopicName::from_checked(topic_);
  of_history_.layouts.begin(of_history_.publish, 1, layouts.received());
  return &of_history_.layouts;
}

PublishLayouts& Unmounting::with_own_response(const tenancy::Mount& mount, PublishLayouts& layouts,
                                              mqtt::Qos qos) {
  const std::string_view prefix = mount.prefix();
  mqtt::Frame frame = layouts.frame(mqtt::ProtocolVersion::k5_0, qos);
  mqtt::PublishParts parts;
  if (!mqtt::find_parts(frame, true, parts) || parts.response_size <= prefix.size() ||
      !as_text(frame.body.subspan(parts.response_at)).starts_with(prefix)) {
    return layouts;
  }
  mqtt::change_topics(frame, parts, {.response_cut = prefix.size()}, packet_);
  // The receiver needs only this layout, so the publish has nothing else.
  with_response_.publish.topic = layouts.publish().topic;
  with_response_.publish.qos = qos;
  with_response_.layouts.begin(with_response_.publish, 1, layouts.received());
  with_response_.layouts.seed(frame, mqtt::ProtocolVersion::k5_0);
  return with_response_.layouts;
}

}  // namespace godwit::front
