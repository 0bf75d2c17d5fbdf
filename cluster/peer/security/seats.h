// Seats divides the other nodes among the peer threads. A node's address has a seat at one thread
// for as long as anything holds that seat: a list of members, a link or a stream. So the old and
// the new streams of a node are never on two threads, and the holders bound the number of seats.
//
// Thread: any; a mutex guards the tables.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "cluster/peer/ports/settings.h"

namespace godwit::peer {

// A Seat points to the number of a thread.
using Seat = std::shared_ptr<const std::size_t>;
using SeatsByAddress = std::map<std::string, Seat>;

class Seats {
 public:
  explicit Seats(std::size_t threads) : threads_(threads) {}

  // Returns the seat of an address. A new seat is at the thread that has the fewest.
  [[nodiscard]] Seat take(const std::string& address);
  // Returns the seats of all listed addresses but `self`, and notes their ids for `thread_of`.
  [[nodiscard]] SeatsByAddress take_all(const Members& members, const std::string& self);
  // Returns the thread that sends to a member or guest of the last list, and 0 for any other id.
  [[nodiscard]] std::size_t thread_of(NodeId node) const;

 private:
  const std::size_t threads_;
  mutable std::mutex mutex_;
  std::map<std::string, Seat::weak_type> by_address_;
  std::map<NodeId, std::size_t> by_node_;
};

}  // namespace godwit::peer
