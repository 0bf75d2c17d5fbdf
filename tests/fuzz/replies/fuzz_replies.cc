// Reads any bytes as what a connector's target sends: frames of RabbitMQ, headers of Kafka, errors
// of PostgreSQL, or a PUBLISH of a remote broker. The first byte chooses. What comes of it must be
// valid in MQTT, or fit for a log.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "base/check.h"
#include "base/encoding/split.h"
#include "broker/connector/kinds/mqtt/subscriptions.h"
#include "broker/connector/kinds/mqtt/via.h"
#include "broker/connector/kinds/rabbitmq/mapping.h"
#include "broker/connector/session/letter.h"
#include "broker/mqtt/codec/decoder.h"
#include "broker/mqtt/codec/encoder.h"
#include "broker/mqtt/text/utf8.h"
#include "broker/outbound/pq/server_error.h"

namespace godwit {
namespace {

constexpr std::string_view kCluster = "0123456789abcdef";
constexpr mqtt::DecodeContext kAnyPacket{
    .version = mqtt::ProtocolVersion::k5_0,
    .limits = {.maximum_packet_size = mqtt::kPacketSizeCeiling, .user_properties_max = UINT16_MAX}};

void expect_publishable(mqtt::PropertiesView properties) {
  Bytes bytes;
  mqtt::encode(mqtt::Publish{.topic = mqtt::TopicName::from_checked("t"), .properties = properties},
               mqtt::ProtocolVersion::k5_0, bytes);
  CHECK(mqtt::decode_publish(**mqtt::next_frame(bytes, UINT32_MAX), kAnyPacket).has_value());
}

void expect_presentable(std::string_view text) {
  const std::string line = connector::presentable(text);
  CHECK(!mqtt::find_invalid_utf8(line) && !line.contains('\n'));
}

void read_as_rabbitmq(ByteView input) {
  rabbitmq::MethodReader methods;
  for (auto frame = rabbitmq::first_frame(input); frame && *frame;
       frame = rabbitmq::first_frame(input)) {
    const ByteView payload = (*frame)->payload;
    input = input.subspan(payload.size() + rabbitmq::kFrameOverheadBytes);
    if (const auto header = rabbitmq::read_content_header(payload, kCluster)) {
      expect_publishable(header->properties.view());
    }
    if (const auto method = methods.read(payload);
        method && method->id == AMQP_CHANNEL_CLOSE_METHOD) {
      const auto reply =
          rabbitmq::text_of(rabbitmq::fields_of<amqp_channel_close_t>(*method).reply_text);
      static_cast<void>(rabbitmq::size_limit_in(reply));
      expect_presentable(reply);
    }
  }
}

void read_as_kafka(std::string_view text) {
  connector::IncomingProperties properties(kCluster);
  for (const std::string_view header : split(text, '\n')) {
    const std::string_view name = header.substr(0, header.find('='));
    const std::string_view value = header.substr(std::min(name.size() + 1, header.size()));
    if (name == "r") {
      properties.add(mqtt::PropertyId::kResponseTopic, value);
    } else if (name == "c") {
      properties.add(mqtt::PropertyId::kContentType, value);
    } else {
      properties.add({name, value});
    }
  }
  expect_publishable(properties.view());
}

void read_as_postgresql(std::string_view text) {
  const pq::ServerError error{std::string(text.substr(0, 5)), std::string(text)};
  expect_presentable(pq::connect_fault(text).text);
  expect_presentable(error.quoted("write").text);
  CHECK(error.without_data().text.size() < 200);
}

void read_as_mqtt(ByteView input) {
  const auto frame = mqtt::next_frame(input, UINT32_MAX);
  if (!frame || !*frame || (*frame)->type != mqtt::PacketType::kPublish) {
    return;
  }
  mqtt::DecodeContext context = kAnyPacket;
  context.sender = mqtt::Sender::kServer;
  const auto publish = mqtt::decode_publish(**frame, context);
  if (!publish || publish->topic_alias != 0) {
    return;
  }
  bridge::Via via = bridge::Via::outward(kCluster, "far", publish->properties).reversed();
  if (const auto crossed = via.cross(publish->properties)) {
    expect_publishable(*crossed);
  }
  if (const auto shape = publish->properties.number(mqtt::PropertyId::kSubscriptionIdentifier)) {
    const std::string filter = bridge::filter_of(*shape, publish->topic);
    CHECK(filter.size() <= publish->topic.text().size() + 30);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) {
    return 0;
  }
  const ByteView input(reinterpret_cast<const std::byte*>(data) + 1, size - 1);
  switch (data[0] % 4) {
    case 0:
      read_as_rabbitmq(input);
      break;
    case 1:
      read_as_kafka(as_text(input));
      break;
    case 2:
      read_as_postgresql(as_text(input));
      break;
    default:
      read_as_mqtt(input);
  }
  return 0;
}

}  // namespace godwit
