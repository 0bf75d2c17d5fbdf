#include "tests/sim/member/operator.h"

#include <algorithm>
#include <utility>

namespace godwit::member_sim {

void Operator::mount_former(std::size_t place, std::size_t which) {
  if (std::vector<shard_server::Disk>& shelf = shelves_.at(place); !shelf.empty()) {
    std::swap(cluster_.disk(place), shelf[which % shelf.size()]);
  }
}

std::size_t Operator::shelved(std::size_t place, const membership::State& state) const {
  const std::vector<shard_server::Disk>& shelf = shelves_.at(place);
  return static_cast<std::size_t>(
      std::ranges::find(shelf, state.nodes.at(place).disk, &shard_server::Disk::id) -
      shelf.begin());
}

bool Operator::has_right_disk(std::size_t place, const membership::State* state) const {
  if (!cluster_.runs(place) ||
      (state != nullptr && shelved(place, *state) < shelves_[place].size())) {
    return false;
  }
  const membership::Membership& node = cluster_.server(place).members().membership();
  return !node.record().state ||
         (state != nullptr && state->nodes.at(place).disk == node.self().disk);
}

void Operator::mount_right_disk(std::size_t place, const membership::State* state) {
  if (state != nullptr && shelved(place, *state) < shelves_.at(place).size()) {
    mount_former(place, shelved(place, *state));
  } else if (state == nullptr || state->nodes.at(place).disk != cluster_.disk(place).id()) {
    mount_empty(place);
  }
}

}  // namespace godwit::member_sim
