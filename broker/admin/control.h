// Implements the requests that change a running cluster. They have no login, so the application
// serves them only on a Unix socket in the node's directory.
//
//   POST /cluster/remove?name=NAME[&to_one=1]   the body is the full address of that node
//   POST /cluster/rebalance[?rate=N]            a rate of 0 ends a rebalance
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

// Answers a POST.
[[nodiscard]] Response steer(const Request& request, Steering& steering);

}  // namespace godwit::admin
