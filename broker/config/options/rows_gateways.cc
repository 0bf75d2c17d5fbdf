#include <array>

#include "broker/config/options/field.h"
#include "broker/config/options/rows.h"
#include "broker/mqtt/text/topic.h"

namespace godwit::config {
namespace {

std::string_view refuse_rejected_topic(std::string_view topic) {
  return topic.empty() || (!topic.starts_with('$') && !mqtt::TopicName::check(topic, {}))
             ? ""
             : "must be a topic name without `+` and `#` that does not begin with `$`";
}

constexpr std::array kGatewayRows = {
    Option{
        .name = "coap.devices_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 10'000'000,
        .help = "CoAP devices that the node serves at one time.",
        .field = OPTION_FIELD(config.coap.devices_max),
    },
    Option{
        .name = "coap.dtls_peers_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 10'000'000,
        .help = "Devices that have a DTLS session with the node at one time.",
        .field = OPTION_FIELD(config.coap.dtls_peers_max),
    },
    Option{
        .name = "coap.dtls_resumption_seconds",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 86'400,
        .help = "For so long after a full handshake, a device may resume its DTLS session from any "
                "address and port. 0 turns that off.",
        .field = OPTION_FIELD(config.coap.dtls_resumption_seconds),
    },
    Option{
        .name = "coap.ack_timeout_milliseconds",
        .type = OptionType::kInteger,
        .min = 10,
        .max = 60'000,
        .help = "How long the node waits for an ACK before it repeats a confirmable message "
                "(ACK_TIMEOUT of RFC 7252). The time doubles with each of the four repeats.",
        .field = OPTION_FIELD(config.coap.ack_timeout_milliseconds),
    },
    Option{
        .name = "coap.ping_seconds",
        .type = OptionType::kSeconds,
        .min = 0,
        .max = 604'800,
        .help = "How long an observer may be idle before the node pings it; 0: no pings.",
        .field = OPTION_FIELD(config.coap.ping_seconds),
    },
    Option{
        .name = "coap.session_expiry_seconds",
        .type = OptionType::kSeconds,
        .min = 0,
        .max = UINT32_MAX,
        .help = "How long messages are kept for an observer that is away, unless its request has "
                "`sessionExpiry`.",
        .field = OPTION_FIELD(config.coap.session_expiry_seconds),
    },
    Option{
        .name = "amqp.connections_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 1'000'000,
        .help = "AMQP connections that the node serves at one time.",
        .field = OPTION_FIELD(config.amqp.connections_max),
    },
    Option{
        .name = "amqp.links_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 65'535,
        .help = "Links of one AMQP connection.",
        .field = OPTION_FIELD(config.amqp.links_max),
    },
    Option{
        .name = "amqp.idle_timeout_seconds",
        .type = OptionType::kSeconds,
        .min = 1,
        .max = 86'400,
        .help = "How long an AMQP client may send nothing before its connection is closed.",
        .field = OPTION_FIELD(config.amqp.idle_timeout_seconds),
    },
    Option{
        .name = "amqp.session_expiry_seconds",
        .type = OptionType::kSeconds,
        .min = 0,
        .max = UINT32_MAX,
        .help = "How long messages are kept for a durable link that is detached.",
        .field = OPTION_FIELD(config.amqp.session_expiry_seconds),
    },
    Option{
        .name = "amqp.memory_bytes_max",
        .type = OptionType::kBytes,
        .min = std::int64_t{32} << 20U,
        .max = std::int64_t{64} << 30U,
        .help = "The memory that the process which translates AMQP may use.",
        .field = OPTION_FIELD(config.amqp.memory_bytes_max),
    },
    Option{
        .name = "amqp.rejected_topic",
        .type = OptionType::kText,
        .help = "The topic that gets the messages which a receiver rejects. Empty: they are "
                "counted and dropped.",
        .refuse = &refuse_rejected_topic,
        .field = OPTION_FIELD(config.amqp.rejected_topic),
    },
    Option{
        .name = "amqp.queues_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 65'535,
        .help = "Queues and shared durable subscriptions that one AMQP connection may create.",
        .field = OPTION_FIELD(config.amqp.queues_max),
    },
    Option{
        .name = "amqp.senders_create_queues",
        .type = OptionType::kBoolean,
        .help = "A message for a queue is accepted only once the queue exists. With false it is "
                "published at once, and a queue gets it only if a receiver has created one.",
        .field = OPTION_FIELD(config.amqp.senders_create_queues),
    },
    Option{
        .name = "amqp.release_refused",
        .type = OptionType::kBoolean,
        .help = "A message that is refused for a quota or an outage gets the outcome `released`. "
                "With false it gets `rejected`, the only outcome that go-amqp's `Send` reports.",
        .field = OPTION_FIELD(config.amqp.release_refused),
    },
};

}  // namespace

std::span<const Option> gateway_option_rows() { return kGatewayRows; }

}  // namespace godwit::config
