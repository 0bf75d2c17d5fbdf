#include "cluster/peer/security/seats.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace godwit::peer {

Seat Seats::take(const std::string& address) {
  const std::lock_guard lock(mutex_);
  if (Seat seat = by_address_[address].lock()) {
    return seat;
  }
  std::erase_if(by_address_, [](const auto& one) { return one.second.expired(); });
  std::vector<std::size_t> counts(threads_);
  for (const auto& one : by_address_) {
    if (const Seat seat = one.second.lock()) {
      ++counts[*seat];
    }
  }
  Seat seat = std::make_shared<const std::size_t>(
      static_cast<std::size_t>(std::ranges::min_element(counts) - counts.begin()));
  by_address_[address] = seat;
  return seat;
}

SeatsByAddress Seats::take_all(const Members& members, const std::string& self) {
  SeatsByAddress seats;
  std::map<NodeId, std::size_t> by_node;
  for (const Members::One& one : members.all) {
    if (one.address != self) {
      const Seat& seat = seats[one.address] = take(one.address);
      by_node[one.node] = *seat;
      by_node[guest_at(one.address)] = *seat;
    }
  }
  const std::lock_guard lock(mutex_);
  by_node_ = std::move(by_node);
  return seats;
}

std::size_t Seats::thread_of(NodeId node) const {
  if (threads_ == 1) {
    return 0;
  }
  const std::lock_guard lock(mutex_);
  const auto found = by_node_.find(node);
  return found == by_node_.end() ? 0 : found->second;
}

}  // namespace godwit::peer
