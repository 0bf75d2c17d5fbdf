// The administration changes a running cluster and makes backups through these ports.
//
// Owner: the application. Thread: the service thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace godwit::admin {

inline constexpr std::uint32_t kRebalanceRateMax = 100'000;

// The application implements this port. Each call only begins the work, and returns at once. An
// error has sentences for the operator.
class Steering {
 public:
  virtual ~Steering() = default;
  // Returns the address of the node that `name` stands for.
  [[nodiscard]] virtual Result<std::string> remove(std::string_view name, bool to_one) = 0;
  // Without a rate, the configured one holds.
  [[nodiscard]] virtual Result<void> rebalance(std::optional<std::uint32_t> rate) = 0;
  // Asks for the feature level that shuts the first release out. Returns true if it holds already.
  [[nodiscard]] virtual bool raise_level() = 0;
};

// The id of a backup has 32 bits in the API, of which the first eight name its node.
inline constexpr std::uint64_t kBackupIdsOfNode = std::uint64_t{1} << 24U;

// The application implements this port too, and under the same rules.
class Backups {
 public:
  virtual ~Backups() = default;
  // Returns an id below kBackupIdsOfNode.
  [[nodiscard]] virtual Result<std::uint64_t> begin() = 0;
  // Returns no bytes if none are ready, and nothing after the last ones. `offset` says how many
  // bytes the caller has; without it, the last answer counts as received.
  [[nodiscard]] virtual Result<std::optional<std::string>> next(
      std::uint64_t id, std::optional<std::uint64_t> offset) = 0;
  [[nodiscard]] virtual Result<void> cancel(std::uint64_t id) = 0;
};

}  // namespace godwit::admin
