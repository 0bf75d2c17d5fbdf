#include <array>

#include "broker/config/options/field.h"
#include "broker/config/options/first_user.h"
#include "broker/config/options/rows.h"

namespace godwit::config {
namespace {

constexpr std::array kGeneralRows = {
    Option{
        .name = "io_threads",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 64,
        .takes_auto = true,
        .flag = "--io-threads",
        .help = "Threads that serve client connections, or `auto`. One is the most economical; "
                "more help when it is busy all the time.",
        .field = OPTION_FIELD(config.io_threads),
    },
    Option{
        .name = "shard_threads",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 64,
        .takes_auto = true,
        .flag = "--shard-threads",
        .help = "Threads that run the shards, or `auto`. The shards hold persistent sessions, "
                "their queues and retained messages. With 1, the first I/O thread runs them.",
        .field = OPTION_FIELD(config.shard_threads),
    },
    Option{
        .name = "default_threads",
        .type = OptionType::kChoice,
        .choices = "few auto",
        .help = "What `io_threads` and `shard_threads` are if they are not set. `few`: 1, but up "
                "to 4 I/O threads under a CPU quota. `auto`: they follow the processors, see "
                "`limits.md`. The chart and the service of systemd set it to `auto`. For this "
                "option, the file wins over the variable.",
        .field = OPTION_FIELD(config.default_threads),
    },
    Option{
        .name = "auto_millicores_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 10'000'000,
        .help =
            "The most that `auto` counts on, in thousandths of a processor; 0: all that the "
            "process may use. The chart sets it to the CPU request of a pod without a CPU limit.",
        .field = OPTION_FIELD(config.auto_millicores_max),
    },
    Option{
        .name = "connection_placement",
        .type = OptionType::kChoice,
        .choices = "gather spread",
        .help = "Which I/O thread gets a new connection. `gather`: the first one, where clients "
                "reach each other at the least cost, while there are fewer than "
                "`gather_connections_max` connections and it was busy for less than 70 % of the "
                "last second; otherwise as `spread`: the one with the fewest. With several shard "
                "threads and three or more I/O threads, the first one gets no connection, and "
                "`gather` fills the second.",
        .field = OPTION_FIELD(config.connection_placement),
    },
    Option{
        .name = "gather_connections_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 100'000'000,
        .help = "Connections of the whole process from which on `gather` spreads new ones.",
        .field = OPTION_FIELD(config.gather_connections_max),
    },
    Option{
        .name = "beat",
        .type = OptionType::kChoice,
        .choices = "auto fixed off",
        .help = "Whether the QoS 1 publishes of clients that send seldom wait for the next beat, "
                "so that they are stored together. `auto`: only while the node gets more than "
                "one of them in a beat. `fixed`: always.",
        .field = OPTION_FIELD(config.beat),
    },
    Option{
        .name = "beat_milliseconds",
        .type = OptionType::kInteger,
        .min = 5,
        .max = 100,
        .help = "The time between two beats. A longer one saves CPU time, and delays the PUBACK "
                "and the delivery. Give all nodes the same.",
        .field = OPTION_FIELD(config.beat_milliseconds),
    },
    Option{
        .name = "sys_interval_seconds",
        .type = OptionType::kSeconds,
        .min = 0,
        .max = 86'400,
        .help = "How often the topics below `$SYS/broker/` are published; 0: never.",
        .field = OPTION_FIELD(config.sys_interval_seconds),
    },
    Option{
        .name = "drain_seconds",
        .type = OptionType::kSeconds,
        .min = 0,
        .max = 3'600,
        .help =
            "How long a stop waits for what is still to be written to clients, and for other nodes "
            "to take over.",
        .field = OPTION_FIELD(config.drain_seconds),
    },
    Option{
        .name = "default_bind",
        .type = OptionType::kAddress,
        .help = "Where the broker listens if no listener is configured, the profile is `default` "
                "and anonymous clients are not allowed. The image sets it to `*:1883`.",
        .field = OPTION_FIELD(config.default_bind),
    },
    Option{
        .name = "http.bind",
        .type = OptionType::kAddress,
        .flag = "--http-bind",
        .help =
            "Where the web page, `/metrics`, `/livez`, `/readyz`, `/version`, `/cluster` and the "
            "administration are served, written as `listener.tcp.bind`; `off`: nowhere. Only the "
            "administration has a login: keep it off networks that you do not trust.",
        .field = OPTION_FIELD(config.http.bind),
    },
    Option{
        .name = "http.certificate_file",
        .type = OptionType::kPath,
        .help =
            "A certificate and its chain, with which `http.bind` speaks TLS too. The web page and "
            "the administration then need TLS. Probes and metrics are served with and without it.",
        .field = OPTION_FIELD(config.http.certificate.certificate_file),
    },
    Option{
        .name = "http.key_file",
        .type = OptionType::kPath,
        .help = "The private key of that certificate.",
        .field = OPTION_FIELD(config.http.certificate.key_file),
    },
    Option{
        .name = "http.key_password",
        .type = OptionType::kText,
        .secret = true,
        .help = "The password of that key. Empty: it has none.",
        .field = OPTION_FIELD(config.http.certificate.key_password),
    },
    Option{
        .name = "http.connections_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 10'000,
        .help = "HTTP connections at the same time; one more closes the one that has waited "
                "longest for its client, of the host that has most.",
        .field = OPTION_FIELD(config.http.connections_max),
    },
    Option{
        .name = "http.tokens_file",
        .type = OptionType::kPath,
        .reloadable = true,
        .help = "Tokens for the administration over HTTP, written by `godwit token`. Empty: only "
                "`godwit ctl` on the node's own machine is served; in development mode, everybody "
                "on that machine is.",
        .field = OPTION_FIELD(config.http.tokens_file),
    },
    Option{
        .name = "http.backup_tokens_file",
        .type = OptionType::kPath,
        .reloadable = true,
        .help =
            "Further tokens, all with the role `backup`. So a schedule of backups can bring its "
            "token without a change of `http.tokens_file`.",
        .field = OPTION_FIELD(config.http.backup_tokens_file),
    },
    Option{
        .name = "mqtt.shared_subscriptions",
        .type = OptionType::kChoice,
        .choices = "round_robin hash_topic hash_client local_first off",
        .help = "Which member of a `$share` group gets a message: the next one that has room, or "
                "always the same one for a topic or for a publisher. `local_first` is "
                "`round_robin`, but at QoS 0 members at the publisher's node come first while they "
                "have room. `off`: there are no groups.",
        .field = OPTION_FIELD(config.mqtt.shared_subscriptions),
    },
    Option{
        .name = "mqtt.queue_prefix",
        .type = OptionType::kBoolean,
        .help = "Whether a subscription to `$queue/FILTER` joins the shared group "
                "`$share/$queue/FILTER`, as clients of EMQX expect. Off: it is an ordinary filter.",
        .field = OPTION_FIELD(config.mqtt.queue_prefix),
    },
    Option{
        .name = "mqtt.retained_messages",
        .type = OptionType::kBoolean,
        .help = "Whether messages with RETAIN are kept. Off: clients are told, and such a publish "
                "closes its connection (0x9A).",
        .field = OPTION_FIELD(config.mqtt.retained_messages),
    },
    Option{
        .name = "mqtt.maximum_qos",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 2,
        .help = "The highest quality of service. Clients are told; a publish above it closes its "
                "connection (0x9B).",
        .field = OPTION_FIELD(config.mqtt.maximum_qos),
    },
    Option{
        .name = "mqtt.response_information",
        .type = OptionType::kText,
        .help = "What MQTT 5.0 clients are told that ask where to expect answers: the beginning of "
                "a topic, with `%c` for their client id. Empty: nothing.",
        .field = OPTION_FIELD(config.mqtt.response_information),
    },
    Option{
        .name = "mqtt.server_reference",
        .type = OptionType::kText,
        .help = "Sends clients elsewhere: each CONNECT is refused with this address (0x9C). Empty: "
                "they are served here.",
        .field = OPTION_FIELD(config.mqtt.server_reference),
    },
    Option{
        .name = "mqtt.server_has_moved",
        .type = OptionType::kBoolean,
        .help = "They are sent there for good (0x9D).",
        .field = OPTION_FIELD(config.mqtt.server_has_moved),
    },
    Option{
        .name = "mqtt.client_events",
        .type = OptionType::kBoolean,
        .help = "The node publishes a message below `$SYS/clients/` when one of its clients "
                "connects, disconnects, subscribes or unsubscribes: see `client-events.md`.",
        .field = OPTION_FIELD(config.mqtt.client_events),
    },
    Option{
        .name = "delayed.messages_max",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 10'000'000,
        .help = "So many messages of `$delayed/SECONDS/TOPIC` may wait in the cluster. With 0, "
                "such a topic is an ordinary one.",
        .field = OPTION_FIELD(config.delayed.messages_max),
    },
    Option{
        .name = "delayed.bytes_max",
        .type = OptionType::kBytes,
        .min = 1'024,
        .max = std::int64_t{1} << 40U,
        .help = "Their size. They are in the memory of each replica.",
        .field = OPTION_FIELD(config.delayed.bytes_max),
    },
    Option{
        .name = "delayed.seconds_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 315'360'000,
        .help = "A longer delay is refused.",
        .field = OPTION_FIELD(config.delayed.seconds_max),
    },
    Option{
        .name = "access.allow_anonymous",
        .type = OptionType::kBoolean,
        .reloadable = true,
        .flag = "--allow-anonymous",
        .help = "Lets clients in that send no user name.",
        .field = OPTION_FIELD(config.access.allow_anonymous),
    },
    Option{
        .name = "access.password_file",
        .type = OptionType::kPath,
        .reloadable = true,
        .flag = "--password-file",
        .help = "Users and password hashes, written by `godwit passwd`.",
        .field = OPTION_FIELD(config.access.password_file),
    },
    Option{
        .name = "access.first_user",
        .type = OptionType::kText,
        .reloadable = true,
        .secret = true,
        .help = "One user who needs no password file, as `NAME:PASSWORD`. A user of the same name "
                "in the password file or from `godwit ctl` wins.",
        .refuse = &FirstUser::refuse,
        .field = OPTION_FIELD(config.access.first_user),
    },
    Option{
        .name = "access.rules_file",
        .type = OptionType::kPath,
        .reloadable = true,
        .flag = "--rules-file",
        .help = "Which client may publish and subscribe to what. Empty: whoever is let in may do "
                "everything but publish below `$SYS/`.",
        .field = OPTION_FIELD(config.access.rules_file),
    },
    Option{
        .name = "access.authentication_threads",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 64,
        .help = "Threads that check passwords; a check takes tens of milliseconds and 19 MiB.",
        .field = OPTION_FIELD(config.access.authentication_threads),
    },
    Option{
        .name = "log.level",
        .type = OptionType::kChoice,
        .choices = "trace debug info warn error off",
        .reloadable = true,
        .flag = "--log-level",
        .help = "The least important lines that are written.",
        .field = OPTION_FIELD(config.log.level),
    },
    Option{
        .name = "log.format",
        .type = OptionType::kChoice,
        .choices = "logfmt json",
        .reloadable = true,
        .help = "How a line is written: as `key=value` pairs, or as one JSON object with the same "
                "keys.",
        .field = OPTION_FIELD(config.log.format),
    },
    Option{
        .name = "tracing.endpoint",
        .type = OptionType::kText,
        .help = "The `NAME:PORT` of a collector that takes OTLP over gRPC; its usual port is 4317. "
                "Empty: no span is made.",
        .field = OPTION_FIELD(config.tracing.endpoint),
    },
    Option{
        .name = "tracing.ca_file",
        .type = OptionType::kPath,
        .help = "The authorities that may have signed the collector's certificate, in PEM. Empty: "
                "the connection has no TLS.",
        .field = OPTION_FIELD(config.tracing.ca_file),
    },
    Option{
        .name = "tracing.service_name",
        .type = OptionType::kText,
        .help = "The `service.name` of the spans.",
        .field = OPTION_FIELD(config.tracing.service_name),
    },
    Option{
        .name = "tracing.untraced_one_in",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 1'000'000'000,
        .help = "One in this many publishes without a `traceparent` gets a span. 0: none does.",
        .field = OPTION_FIELD(config.tracing.untraced_one_in),
    },
    Option{
        .name = "tracing.spans_per_second_max",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 100'000,
        .help = "The most spans that this node makes in a second, whatever clients ask for; others "
                "are counted.",
        .field = OPTION_FIELD(config.tracing.spans_per_second_max),
    },
};

}  // namespace

std::span<const Option> general_option_rows() { return kGeneralRows; }

}  // namespace godwit::config
