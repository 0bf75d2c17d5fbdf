#include <array>

#include "broker/config/options/field.h"
#include "broker/config/options/rows.h"

namespace godwit::config {
namespace {

constexpr std::int64_t kTebibyte = std::int64_t{1} << 40U;

constexpr std::array kStorageRows = {
    Option{
        .name = "storage.enabled",
        .type = OptionType::kBoolean,
        .help = "Sessions that outlast their connection, their messages and retained messages are "
                "on disk before anybody is told that they are safe. If not, they live in memory "
                "and end with the process.",
        .field = OPTION_FIELD(config.storage.enabled),
    },
    Option{
        .name = "storage.directory",
        .type = OptionType::kFolder,
        .flag = "--directory",
        .help = "Where the node keeps its data. The folder belongs to one node, and one process at "
                "a time uses it.",
        .field = OPTION_FIELD(config.storage.directory),
    },
    Option{
        .name = "storage.memory_bytes",
        .type = OptionType::kBytes,
        .min = std::int64_t{8} << 20U,
        .max = kTebibyte,
        .help = "Memory of the store, for what is not in its tables yet and for what was read. "
                "More makes long queues faster.",
        .field = OPTION_FIELD(config.storage.memory_bytes),
    },
    Option{
        .name = "storage.shards",
        .type = OptionType::kInteger,
        .min = 1,
        .max = 1'000,
        .help = "Parts into which sessions are divided, so that nodes and threads can share them. "
                "Fixed when the store is made: later another number stops the start.",
        .field = OPTION_FIELD(config.storage.shards),
    },
    Option{
        .name = "storage.ballast_bytes",
        .type = OptionType::kBytes,
        .min = 0,
        .max = kTebibyte,
        .help = "Space that is held back, and given up when a full disk would keep the node from "
                "starting; 0: none.",
        .field = OPTION_FIELD(config.storage.ballast_bytes),
    },
    Option{
        .name = "storage.space_reserve_percent",
        .type = OptionType::kInteger,
        .min = 0,
        .max = 50,
        .help = "When less of the disk than this is free, publishes at QoS 1 and 2 are refused "
                "(0x97): a full disk would end the process.",
        .field = OPTION_FIELD(config.storage.space_reserve_percent),
    },
    Option{
        .name = "storage.space_reserve_bytes_max",
        .type = OptionType::kBytes,
        .min = 0,
        .max = kTebibyte,
        .help = "That share is never more than this, so that large disks do not stand idle.",
        .field = OPTION_FIELD(config.storage.space_reserve_bytes_max),
    },
};

}  // namespace

std::span<const Option> storage_option_rows() { return kStorageRows; }

}  // namespace godwit::config
