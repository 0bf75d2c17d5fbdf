#include "broker/admin/api/cluster/level_rise.h"

#include <optional>
#include <string>

namespace godwit::admin {
namespace {

LevelRaised level_reached(std::uint32_t before, std::uint32_t level) {
  if (level == 0) {
    return {.message = kNothingToRaise};
  }
  return {level, level > before,
          "The feature level is " + std::to_string(level) +
              (level > before ? " now. Earlier versions no longer start with these data."
                              : " already.")};
}

}  // namespace

Outcome<LevelRaised> rise_to(const Call& call, std::uint32_t target) {
  const Instant until = call.host().now() + kChangeTime;
  std::optional<std::uint32_t> before;
  LevelRise rise;
  const auto step = [&] { rise = call.host().raise_level(target); };
  do {
    if (const auto visited = call.visits().shard_server(step); !visited && !before) {
      return fail(visited.error());
    }
    before = before.value_or(rise.level);
    if (rise.is_done) {
      return level_reached(*before, rise.level);
    }
    if (!rise.has_begun) {
      return problem(kRefused, "The feature level stays as it is. " + rise.hindrance);
    }
  } while (call.visits().pause(until));
  return problem(kUnconfirmed,
                 "The feature level has begun to rise, and goes on by itself when all members run "
                 "this version. Do not roll back. " +
                     (rise.hindrance.empty() ? "Ask again for the result." : rise.hindrance));
}

}  // namespace godwit::admin
