// The faults that clients cause on command, or suffer from their network.
#include <sys/socket.h>

#include "tests/checker/clients/client.h"

namespace godwit::checker {
namespace {

constexpr std::uint64_t kOnce = 3600 * kSecond;
// The approximate lifetime of a connection, by kind of unrest.
constexpr std::array<std::uint64_t, kUnrestNames.size()> kLives{
    kOnce, 500 * kMillisecond, 2 * kSecond, kOnce, 20 * kMillisecond, 300 * kMillisecond};

}  // namespace

void Client::stir(std::uint64_t now) {
  rest(now);
  if (scene_.unrest == Unrest::kDeaths || scene_.unrest == Unrest::kStranded) {
    takes_part_at_ns_ = now;
  }
}

void Client::rest(std::uint64_t now) {
  takes_part_at_ns_ = now + scene_.some(kLives[static_cast<std::size_t>(scene_.unrest)]);
}

void Client::take_part(std::uint64_t now) {
  if (scene_.unrest == Unrest::kNone || !scene_.is_lively || now < takes_part_at_ns_ ||
      current().stage != Stage::kUp) {
    return;
  }
  if (scene_.unrest == Unrest::kResets) {
    reset(current());
  } else if (scene_.unrest == Unrest::kStranded ||
             (scene_.unrest == Unrest::kDisputes && persona_.is_disputed)) {
    go_elsewhere(now);
  } else if ((scene_.unrest == Unrest::kDeaths && persona_.has_will) ||
             (scene_.unrest == Unrest::kGroups && is_member() && !is_stuck())) {
    hang_up(current());
  }
}

// Resets the connection: the broker sees an error, not a close, and both sides lose data in flight.
void Client::reset(Line& line) {
  const linger at_once{.l_onoff = 1, .l_linger = 0};
  ::setsockopt(line.connection.fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
  hang_up(line);
}

bool Client::is_stuck() const {
  return scene_.unrest == Unrest::kGroups && is_member() && persona_.restless_ms == 0;
}

std::uint32_t Client::choose_node() const {
  const bool is_free =
      scene_.only_node == 0 || (scene_.unrest == Unrest::kStranded && number_ % 2 != 0);
  return !is_free ? scene_.only_node - 1U
                  : scene_.chance.below(static_cast<std::uint32_t>(scene_.nodes.size()));
}

}  // namespace godwit::checker
