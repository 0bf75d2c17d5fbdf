#include <array>
#include <cstdint>

#include "broker/config/options/field.h"
#include "broker/config/options/rows.h"

namespace godwit::config {
namespace {

constexpr std::int64_t kKiB = std::int64_t{1} << 10U;
constexpr std::int64_t kMiB = std::int64_t{1} << 20U;
constexpr std::int64_t kTiB = std::int64_t{1} << 40U;

OptionValue read_when_full(const Config& config, std::size_t instance) {
  return std::string(config.queues.at(instance).limits.refuses ? "refuse" : "drop_oldest");
}

void write_when_full(Config& config, std::size_t instance, const OptionValue& value) {
  config.queues.at(instance).limits.refuses = std::get<std::string>(value) == "refuse";
}

constexpr std::array kLimitRows = {
    Option{
        .name = "limits.maximum_packet_size",
        .type = OptionType::kBytes,
        .min = kKiB,
        // The maximum leaves room for the outgoing copy, which may be longer: it may have the topic
        // instead of a Topic Alias, and Subscription Identifiers.
        .max = 240 * kMiB,
        .help = "The largest packet of a client, with headers. Announced to MQTT 5.0 clients; "
                "a larger one closes its connection (0x95).",
        .field = OPTION_FIELD(config.limits.session.codec.maximum_packet_size),
    },
    Option{
        .name = "limits.topic_levels_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 32'768,
        .help = "Levels of a topic name (0x90 beyond) or filter (0x8F).",
        .field = OPTION_FIELD(config.limits.session.codec.topic_levels_max),
    },
    Option{
        .name = "limits.user_properties_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 65'535,
        .help = "User Properties of one packet; of a CONNECT and its will, each.",
        .field = OPTION_FIELD(config.limits.session.codec.user_properties_max),
    },
    Option{
        .name = "limits.connect_deadline_seconds",
        .type = OptionType::kSeconds,
        .min = 1,
        .max = 3'600,
        .help = "From the end of the handshake to a CONNECT; then it is closed. Waiting for a "
                "password check does not count.",
        .field = OPTION_FIELD(config.limits.session.connect_deadline),
    },
    Option{
        .name = "limits.session_deadline_seconds",
        .type = OptionType::kSeconds,
        .min = 1,
        .max = 3'600,
        .help =
            "How long an admitted client of a cluster waits for its session, because its shard has "
            "no leader or the node that had the session is lost; then it is refused (0x88).",
        .field = OPTION_FIELD(config.limits.session.session_deadline),
    },
    Option{
        .name = "limits.handshake_deadline_seconds",
        .type = OptionType::kSeconds,
        .min = 1,
        .max = 3'600,
        .help = "From the connection to the end of what comes before MQTT: PROXY header, TLS and "
                "WebSocket handshake together; then it is closed.",
        .field = OPTION_FIELD(config.limits.handshake_deadline),
    },
    Option{
        .name = "limits.connect_packet_size_max",
        .type = OptionType::kBytes,
        .min = 256,
        .max = mqtt::kPacketSizeCeiling,
        .help =
            "The largest CONNECT, which is all that is read of a client before it is known; also "
            "the largest AUTH.",
        .field = OPTION_FIELD(config.limits.session.connect_packet_size_max),
    },
    Option{
        .name = "limits.close_grace_seconds",
        .type = OptionType::kSeconds,
        .min = 0,
        .max = 3'600,
        .help = "How long a connection that is being closed may take to accept what it is still to "
                "be sent; then it is cut.",
        .field = OPTION_FIELD(config.limits.close_grace),
    },
    Option{
        .name = "limits.client_id_bytes_max",
        .type = OptionType::kInteger,
        .min = 23,
        .max = 65'535,
        .help = "The longest client identifier.",
        .field = OPTION_FIELD(config.limits.session.client_id_bytes_max),
    },
    Option{
        .name = "limits.keep_alive_seconds_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 65'535,
        .help = "The longest keep alive that is granted; a client that asks for more, or for none, "
                "gets this. For MQTT 5.0 clients, who are told. 0: whatever they ask for.",
        .field = OPTION_FIELD(config.limits.session.keep_alive_seconds_max),
    },
    Option{
        .name = "limits.receive_maximum",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 65'535,
        .help = "Unfinished QoS 1 and 2 publishes of one MQTT 5.0 client. Announced; beyond it the "
                "connection is closed (0x93).",
        .field = OPTION_FIELD(config.limits.session.receive_maximum),
    },
    Option{
        .name = "limits.send_window_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 65'535,
        .help = "Unacknowledged QoS 1 and 2 messages on the way to one client, which may ask for "
                "fewer; the others wait in its queue.",
        .field = OPTION_FIELD(config.limits.session.send_window_max),
    },
    Option{
        .name = "limits.topic_alias_maximum",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 65'535,
        .help =
            "Topic aliases of one MQTT 5.0 client, in each direction; the client may take fewer "
            "of ours. Announced; a higher one closes its connection (0x94).",
        .field = OPTION_FIELD(config.limits.session.topic_alias_maximum),
    },
    Option{
        .name = "limits.topic_alias_bytes_max",
        .type = OptionType::kBytes,
        .min = 0,
        .max = kTiB,
        .help = "Bytes of the topics behind one client's topic aliases, in each direction (0x97 "
                "beyond).",
        .field = OPTION_FIELD(config.limits.session.topic_alias_bytes_max),
    },
    Option{
        .name = "limits.queue_messages_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 100'000'000,
        .help = "Messages that wait for one session. Beyond it the oldest is dropped and counted.",
        .field = OPTION_FIELD(config.limits.session.queue_messages_max),
    },
    Option{
        .name = "limits.queue_bytes_max",
        .type = OptionType::kBytes,
        .min = kKiB,
        .max = kTiB,
        .help = "Bytes that wait for one session, in the same way.",
        .field = OPTION_FIELD(config.limits.session.queue_bytes_max),
    },
    Option{
        .name = "limits.write_buffer_max",
        .type = OptionType::kBytes,
        .min = 4 * kKiB,
        .max = kTiB,
        .help = "Bytes that wait for one client's socket. Beyond it QoS 0 is dropped and counted, "
                "QoS 1 and 2 wait in the queue.",
        .field = OPTION_FIELD(config.limits.session.write_buffer_max),
    },
    Option{
        .name = "limits.subscriptions_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 10'000'000,
        .help = "Subscriptions of one session (0x97 beyond).",
        .field = OPTION_FIELD(config.limits.session.subscriptions_max),
    },
    Option{
        .name = "limits.session_expiry_seconds_max",
        .type = OptionType::kSeconds,
        .min = 0,
        .max = UINT32_MAX,
        .help = "The longest Session Expiry Interval that is granted. The default grants what is "
                "asked for, for ever too.",
        .field = OPTION_FIELD(config.limits.session.session_expiry_seconds_max),
    },
    Option{
        .name = "limits.retained_messages_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 1'000'000'000,
        .help = "Topics with a retained message, of a cluster the same on all nodes. A publish for "
                "one more is refused; at QoS 0 it is delivered, but not kept.",
        .field = OPTION_FIELD(config.limits.retained.messages_max),
    },
    Option{
        .name = "limits.retained_bytes_max",
        .type = OptionType::kBytes,
        .min = 0,
        .max = kTiB,
        .help = "Bytes of retained messages, in the same way.",
        .field = OPTION_FIELD(config.limits.retained.bytes_max),
    },
    Option{
        .name = "limits.retained_cache_bytes",
        .type = OptionType::kBytes,
        .min = 0,
        .max = kTiB,
        .help = "Memory for retained payloads that are on a disk too. Others are read back when a "
                "subscriber needs them.",
        .field = OPTION_FIELD(config.limits.retained.cache_bytes),
    },
    Option{
        .name = "limits.memory_budget_bytes",
        .type = OptionType::kBytes,
        .min = 16 * kMiB,
        .max = kTiB,
        .help =
            "Bytes of queues, output, retained messages and subscriptions of the whole process. "
            "Beyond it CONNECT is refused (0x89), QoS 1 and 2 publishes and new subscriptions too "
            "(0x97), and QoS 0 is dropped. As much again for what is kept of absent clients, "
            "and again for their queues if storage.enabled is false.",
        .field = OPTION_FIELD(config.limits.memory_budget_bytes),
    },
    Option{
        .name = "limits.connections_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 100'000'000,
        .help = "Client connections at the same time; more are closed at once. The open files that "
                "the system grants may allow fewer; the log says at the start how many.",
        .field = OPTION_FIELD(config.limits.connections_max),
    },
    Option{
        .name = "limits.handshakes_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 1'000'000,
        .help = "Unfinished handshakes (PROXY, TLS, WebSocket) of the whole process; beyond it the "
                "oldest is closed.",
        .field = OPTION_FIELD(config.limits.handshakes_max),
    },
    Option{
        .name = "limits.history_readers_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 100'000,
        .help = "Readers of histories at each I/O thread.",
        .field = OPTION_FIELD(config.limits.history_readers_max),
    },
    Option{
        .name = "limits.waiting_logins_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 1'000'000,
        .help = "Logins that wait for a password check; more are refused as busy (0x89).",
        .field = OPTION_FIELD(config.limits.waiting_logins_max),
    },
    Option{
        .name = "limits.authentication_queue_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 1'000'000,
        .help = "Deprecated: use limits.waiting_logins_max. It sets that limit if it is the only "
                "one of the two that is given.",
        .field = OPTION_FIELD(config.limits.authentication_queue_max),
    },
    Option{
        .name = "queue.user",
        .type = OptionType::kText,
        .help = "The user name, or a prefix if it ends in `*`. Empty: any client.",
        .field = OPTION_FIELD(config.queues.at(instance).selector.user),
    },
    Option{
        .name = "queue.client_id",
        .type = OptionType::kText,
        .help = "The client id, in the same way. All selectors that are given must match.",
        .field = OPTION_FIELD(config.queues.at(instance).selector.client_id),
    },
    Option{
        .name = "queue.role",
        .type = OptionType::kText,
        .help = "A role that an authenticator has given the client.",
        .field = OPTION_FIELD(config.queues.at(instance).selector.role),
    },
    Option{
        .name = "queue.listener",
        .type = OptionType::kText,
        .help = "The name of a listener.",
        .field = OPTION_FIELD(config.queues.at(instance).selector.listener),
    },
    Option{
        .name = "queue.tenant",
        .type = OptionType::kText,
        .help = "The name of a tenant, or a prefix if it ends in `*`.",
        .field = OPTION_FIELD(config.queues.at(instance).selector.tenant),
    },
    Option{
        .name = "queue.messages_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 100'000'000,
        .help = "Messages that wait for each such session. 0: limits.queue_messages_max.",
        .field = OPTION_FIELD(config.queues.at(instance).limits.messages_max),
    },
    Option{
        .name = "queue.bytes_max",
        .type = OptionType::kBytes,
        .min = 0,
        .max = kTiB,
        .help = "Bytes that wait for each such session, at least 1 KiB. 0: limits.queue_bytes_max.",
        .field = OPTION_FIELD(config.queues.at(instance).limits.bytes_max),
    },
    Option{
        .name = "queue.when_full",
        .type = OptionType::kChoice,
        .choices = "refuse drop_oldest",
        .help = "A full queue refuses matching publishes (0x97), so that other subscribers miss "
                "them too, or drops its oldest messages.",
        .field = {.read = &read_when_full, .write = &write_when_full},
    },
    Option{
        .name = "queue.dead_letters",
        .type = OptionType::kBoolean,
        .help = "Keeps each message that such a queue drops as a dead letter.",
        .field = OPTION_FIELD(config.queues.at(instance).limits.dead_letters),
    },
    Option{
        .name = "queue.queue_qos0",
        .type = OptionType::kBoolean,
        .help = "The queue of such a persistent session takes QoS 0 too, up to half of its limits, "
                "and delivers it at QoS 1.",
        .field = OPTION_FIELD(config.queues.at(instance).limits.queues_qos0),
    },
    Option{
        .name = "stamp.filter",
        .type = OptionType::kText,
        .help = "Messages that match this topic filter get the user properties godwit-client, "
                "godwit-user and godwit-time.",
        .field = OPTION_FIELD(config.stamps.at(instance).filter),
    },
};

constexpr std::int64_t kRateBytesMax = std::int64_t{1} << 30U;

constexpr std::array kRateRows = all_reloadable(std::array{
    Option{
        .name = "rate.user",
        .type = OptionType::kText,
        .help = "The user name, or a prefix if it ends in `*`. Empty: any client.",
        .field = OPTION_FIELD(config.rates.at(instance).selector.user),
    },
    Option{
        .name = "rate.client_id",
        .type = OptionType::kText,
        .help = "The client id, in the same way. All selectors that are given must match.",
        .field = OPTION_FIELD(config.rates.at(instance).selector.client_id),
    },
    Option{
        .name = "rate.role",
        .type = OptionType::kText,
        .help = "A role that an authenticator has given the client.",
        .field = OPTION_FIELD(config.rates.at(instance).selector.role),
    },
    Option{
        .name = "rate.listener",
        .type = OptionType::kText,
        .help = "The name of a listener.",
        .field = OPTION_FIELD(config.rates.at(instance).selector.listener),
    },
    Option{
        .name = "rate.tenant",
        .type = OptionType::kText,
        .help = "The name of a tenant, or a prefix if it ends in `*`.",
        .field = OPTION_FIELD(config.rates.at(instance).selector.tenant),
    },
    Option{
        .name = "rate.address",
        .type = OptionType::kText,
        .help = "An IP address, or a range such as `10.0.0.0/8`.",
        .field = OPTION_FIELD(config.rates.at(instance).address),
    },
    Option{
        .name = "rate.per",
        .type = OptionType::kChoice,
        .choices = "client user address all tenant",
        .help = "Which clients of this table share messages, bytes and connections at a node.",
        .field = OPTION_FIELD(config.rates.at(instance).per),
    },
    Option{
        .name = "rate.messages_per_second",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 10'000'000,
        .help = "A client that publishes more is read more slowly. 0: no limit.",
        .field = OPTION_FIELD(config.rates.at(instance).messages.per_second),
    },
    Option{
        .name = "rate.messages_burst",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 10'000'000,
        .help = "Messages that pass at once after a pause. 0: those of one second.",
        .field = OPTION_FIELD(config.rates.at(instance).messages.burst),
    },
    Option{
        .name = "rate.bytes_per_second",
        .type = OptionType::kBytes,
        .min = 0,
        .max = kRateBytesMax,
        .help = "The same for the bytes of PUBLISH packets. 0: no limit.",
        .field = OPTION_FIELD(config.rates.at(instance).bytes.per_second),
    },
    Option{
        .name = "rate.bytes_burst",
        .type = OptionType::kBytes,
        .min = 0,
        .max = kRateBytesMax,
        .help = "Bytes that pass at once after a pause. 0: those of one second.",
        .field = OPTION_FIELD(config.rates.at(instance).bytes.burst),
    },
    Option{
        .name = "rate.connects_per_second",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 10'000'000,
        .help = "Logins of each address at each listener; more are refused (0x9F). 0: no limit.",
        .field = OPTION_FIELD(config.rates.at(instance).connects.per_second),
    },
    Option{
        .name = "rate.connects_burst",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 10'000'000,
        .help = "Logins that pass at once after a pause. 0: those of one second.",
        .field = OPTION_FIELD(config.rates.at(instance).connects.burst),
    },
    Option{
        .name = "rate.connections_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 10'000'000,
        .help = "Connected clients; more are refused (0x97). It needs `per`. 0: no limit.",
        .field = OPTION_FIELD(config.rates.at(instance).connections_max),
    },
    Option{
        .name = "rate.subscriptions_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 10'000'000,
        .help = "Subscriptions of each session, within limits.subscriptions_max. 0: that limit.",
        .field = OPTION_FIELD(config.rates.at(instance).subscriptions_max),
    },
    Option{
        .name = "flapping.connects_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 10'000'000,
        .help = "A client that connects more often within the window is banned. 0: nobody is.",
        .field = OPTION_FIELD(config.flapping.connects_max),
    },
    Option{
        .name = "flapping.window_seconds",
        .type = OptionType::kSeconds,
        .min = 1,
        .max = 86'400,
        .help = "The time in which connections are counted, from the first on.",
        .field = OPTION_FIELD(config.flapping.window),
    },
    Option{
        .name = "flapping.ban_seconds",
        .type = OptionType::kSeconds,
        .min = 1,
        .max = 86'400,
        .help = "How long the ban lasts.",
        .field = OPTION_FIELD(config.flapping.ban),
    },
});

}  // namespace

std::span<const Option> limit_option_rows() { return kLimitRows; }
std::span<const Option> rate_option_rows() { return kRateRows; }

}  // namespace godwit::config
