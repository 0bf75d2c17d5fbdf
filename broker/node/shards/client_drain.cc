#include "broker/node/shards/client_drain.h"

#include <algorithm>
#include <numeric>
#include <utility>

namespace godwit::node {

ClientDrain::ClientDrain(std::vector<std::uint32_t> clients, std::uint32_t rate_min,
                         Duration time_max, Instant now)
    : clients_(std::move(clients)),
      begun_(now),
      length_(std::min(time_max, Duration(std::chrono::seconds(total())) / rate_min)),
      moved_(clients_.size()) {}

std::uint32_t ClientDrain::total() const { return std::reduce(clients_.begin(), clients_.end()); }

std::vector<std::uint32_t> ClientDrain::take_due(Instant now) {
  const double part =
      now >= begun_ + length_ ? 1 : std::chrono::duration<double>(now - begun_) / length_;
  std::vector<std::uint32_t> due(clients_.size());
  for (std::size_t front = 0; front < clients_.size(); ++front) {
    due[front] = static_cast<std::uint32_t>(part * clients_[front]) - moved_[front];
    moved_[front] += due[front];
  }
  return due;
}

}  // namespace godwit::node
