#include <array>

#include "broker/admin/control.h"
#include "broker/config/options/field.h"
#include "broker/config/options/rows.h"
#include "broker/shard_server/common/leases.h"

namespace godwit::config {
namespace {

constexpr std::array kClusterRows = {
    Option{
        .name = "cluster.members",
        .type = OptionType::kText,
        .help = "The first three nodes, as `NAME:PORT` parted by blanks: the same on all nodes, in "
                "the same order. They found the cluster, and further nodes ask them. Names are "
                "looked up again at each attempt to connect. Empty: this node is "
                "alone.",
        .field = OPTION_FIELD(config.cluster.members),
    },
    Option{
        .name = "cluster.self",
        .type = OptionType::kText,
        .help =
            "The `NAME:PORT` at which the other nodes reach this one: one of `cluster.members`, "
            "or that of a further storage node or of an edge node.",
        .field = OPTION_FIELD(config.cluster.self),
    },
    Option{
        .name = "cluster.role",
        .type = OptionType::kChoice,
        .choices = "storage edge",
        .help = "`storage`: this node has replicas of shards on its disk. `edge`: it only "
                "serves clients, and uses no disk. Of the section `storage` it then reads only "
                "`shards`, which must be as on the other nodes.",
        .field = OPTION_FIELD(config.cluster.role),
    },
    Option{
        .name = "cluster.id",
        .type = OptionType::kText,
        .secret = true,
        .help = "32 hexadecimal digits that this cluster alone has, the same on all nodes: "
                "`openssl rand -hex 16` draws some. It also decides which shard a name belongs to, "
                "so keep it from your clients.",
        .field = OPTION_FIELD(config.cluster.id),
    },
    Option{
        .name = "cluster.bind",
        .type = OptionType::kAddress,
        .help = "Where this node listens for the others, written as `listener.tcp.bind`.",
        .field = OPTION_FIELD(config.cluster.bind),
    },
    Option{
        .name = "cluster.ca_file",
        .type = OptionType::kPath,
        .help = "The authority that has signed the certificates of all nodes, and nothing else. "
                "Without certificates all nodes have to be on this machine.",
        .field = OPTION_FIELD(config.cluster.ca_file),
    },
    Option{
        .name = "cluster.certificate_file",
        .type = OptionType::kPath,
        .help = "This node's certificate for the name in `cluster.self`, and its chain.",
        .field = OPTION_FIELD(config.cluster.certificate_file),
    },
    Option{
        .name = "cluster.key_file",
        .type = OptionType::kPath,
        .help = "The private key of that certificate.",
        .field = OPTION_FIELD(config.cluster.key_file),
    },
    Option{
        .name = "cluster.copy_bytes_per_second",
        .type = OptionType::kBytes,
        .min = std::uint64_t{64} << 10U,
        .max = std::uint64_t{64} << 30U,
        .help = "How fast this node sends snapshots to nodes that are new or far behind. A higher "
                "rate fills them sooner, and slows clients down meanwhile.",
        .field = OPTION_FIELD(config.cluster.copy_bytes_per_second),
    },
    Option{
        .name = "cluster.peer_threads",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 16,
        .help = "Threads that talk to other nodes. One thread serves all streams to and from a "
                "node, so more threads than other nodes do not help. If it is not set, it is "
                "`shard_threads`, up to 4.",
        .field = OPTION_FIELD(config.cluster.peer_threads),
    },
    Option{
        .name = "cluster.zone",
        .type = OptionType::kText,
        .help = "A name for what may fail together with this node, such as a rack or an "
                "availability zone. With four or more nodes, the voters of a shard are in as many "
                "zones as possible. Empty: this node shares a zone with no other.",
        .field = OPTION_FIELD(config.cluster.zone),
    },
    Option{
        .name = "cluster.replace_after_seconds",
        .type = OptionType::kSeconds,
        .min = 1,
        .max = 86'400,
        .help = "With four or five nodes that each have all shards: how long a node may be silent "
                "before others "
                "become voters in its place. It becomes a voter again when it is back.",
        .field = OPTION_FIELD(config.cluster.replace_after_seconds),
    },
    Option{
        .name = "cluster.recopy_after_seconds",
        .type = OptionType::kSeconds,
        .min = 1,
        .max = 604'800,
        .help = "In a spread cluster with more nodes than copies: how long a node may be away "
                "before its replicas are copied anew to other nodes. Its shards lack a copy until "
                "then. Choose more than a restart takes, and the same on all nodes.",
        .field = OPTION_FIELD(config.cluster.recopy_after_seconds),
    },
    Option{
        .name = "cluster.may_found",
        .type = OptionType::kBoolean,
        .help =
            "Whether the nodes of `cluster.members` may found a cluster when all three are empty. "
            "Set it to false on all nodes after the first start, so that lost volumes never lead "
            "to a second cluster. A node with data, such as a restored backup, still founds one.",
        .field = OPTION_FIELD(config.cluster.may_found),
    },
    Option{
        .name = "cluster.lease_milliseconds",
        .type = OptionType::kInteger,
        .min = shard_server::kOwnerLeaseMin / std::chrono::milliseconds(1),
        .max = shard_server::kOwnerLease / std::chrono::milliseconds(1),
        .help = "How long this node keeps its clients without hearing from the leader of their "
                "shard. If it falls silent, they wait up to a tenth longer than this for another "
                "node. With a shorter lease, a shorter stall of any node disconnects them. Nodes "
                "may differ.",
        .field = OPTION_FIELD(config.cluster.lease_milliseconds),
    },
    Option{
        .name = "cluster.client_address",
        .type = OptionType::kText,
        .help = "Where clients reach this very node, as `NAME:PORT`. Other nodes send it to MQTT "
                "5.0 clients as the Server Reference, in a rebalance and when they stop. Leave it "
                "empty behind a load balancer.",
        .field = OPTION_FIELD(config.cluster.client_address),
    },
    Option{
        .name = "cluster.rebalance_per_second",
        .type = OptionType::kInteger,
        .min = 1,
        .max = admin::kRebalanceRateMax,
        .help = "How many clients each node moves in a second during a rebalance that begins at "
                "this node, unless `godwit cluster rebalance --rate` says otherwise. An edge node "
                "that stops moves at least so many.",
        .field = OPTION_FIELD(config.cluster.rebalance_per_second),
    },
    Option{
        .name = "cluster.rebalance_on_start",
        .type = OptionType::kBoolean,
        .help = "Whether this node begins a rebalance when it first becomes ready. In a rollout, "
                "that moves clients after each node.",
        .field = OPTION_FIELD(config.cluster.rebalance_on_start),
    },
};

}  // namespace

std::span<const Option> cluster_option_rows() { return kClusterRows; }

}  // namespace godwit::config
