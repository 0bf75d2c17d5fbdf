#include <array>

#include "broker/app/config/options/field.h"
#include "broker/app/config/options/rows.h"

namespace godwit::app {
namespace {

constexpr std::array kClusterRows = {
    Option{
        .name = "cluster.members",
        .type = OptionType::kText,
        .help = "All three nodes, as `NAME:PORT` parted by blanks: the same on each, in the same "
                "order. Names are looked up again at each attempt to connect. Empty: this node is "
                "alone.",
        .field = OPTION_FIELD(config.cluster.members),
    },
    Option{
        .name = "cluster.self",
        .type = OptionType::kText,
        .help = "Which of the members this node is.",
        .field = OPTION_FIELD(config.cluster.self),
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
};

}  // namespace

std::span<const Option> cluster_option_rows() { return kClusterRows; }

}  // namespace godwit::app
