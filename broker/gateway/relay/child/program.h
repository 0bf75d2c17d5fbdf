// The child is the node's own program, started with a hidden command.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "broker/gateway/amqp/common/settings.h"

namespace godwit::child {

inline constexpr std::string_view kCommand = "internal-amqp";
inline constexpr int kPairDescriptor = 3;

struct Options {
  amqp::Settings translator;
  std::size_t memory_bytes_max = 0;
};

// Returns the whole command line of a child.
[[nodiscard]] std::vector<std::string> command_line(Options options);

// Enters the sandbox, and serves until the pair closes. The first frame is kAlive, or a kLog that
// says why the child cannot serve. `arguments` are the words after kCommand.
[[noreturn]] void run(std::span<char* const> arguments);

}  // namespace godwit::child
