// Implements the requests that change a running cluster, and those for a backup. They have no
// login, so the application serves them only on a Unix socket in the node's directory.
//
//   POST /cluster/remove?name=NAME[&to_one=1]   the body is the full address of that node
//   POST /cluster/rebalance[?rate=N]            a rate of 0 ends a rebalance
//   POST /backup/begin                          the body is the id of the backup
//   POST /backup/next?id=N                      200: its next bytes, if any are ready; 410: its end
//   POST /backup/cancel?id=N
//
// A refusal has the status 409, and its body says why.
//
// Owner: the application. Thread: the service thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/admin/handlers.h"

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
};

// The application implements this port too, and under the same rules.
class Backups {
 public:
  virtual ~Backups() = default;
  [[nodiscard]] virtual Result<std::uint64_t> begin() = 0;
  // Returns no bytes if none are ready, and nothing after the last ones.
  [[nodiscard]] virtual Result<std::optional<std::string>> next(std::uint64_t id) = 0;
  virtual void cancel(std::uint64_t id) = 0;
};

// Answers a POST. `steering` is null on a node that is alone.
[[nodiscard]] Response steer(const Request& request, Steering* steering, Backups& backups);

}  // namespace godwit::admin
