// Detects recovery from a fault: all clients that were kept out are connected, and the rate of
// answers is as usual. The crowd sometimes waits for it, and the judge reports how long it took.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>

#include "tests/checker/event.h"

namespace godwit::checker {

class Recovery {
 public:
  // Takes all events of a run, in order.
  void see(const Event& event);

  // These times refer to the last healed fault; 0 means not yet, even at the next fault or the end.
  [[nodiscard]] std::uint64_t all_in_ns() const { return all_in_ns_; }
  [[nodiscard]] std::uint64_t as_usual_ns() const { return as_usual_ns_; }
  [[nodiscard]] bool is_complete() const { return all_in_ns_ > 0 && as_usual_ns_ > 0; }

 private:
  enum class Place : std::uint8_t { kAway, kOutside, kInside };
  struct Client {
    Place place = Place::kAway;
    std::uint32_t connection = 0;  // The client's last connection.
  };

  void see_connection(const Event& event);
  void see_answer(std::uint64_t now);
  void look(std::uint64_t now);
  void end_calm(std::uint64_t now);

  std::map<std::uint16_t, Client> clients_;
  std::set<std::uint16_t> awaited_;    // Clients that were outside at the healing.
  std::deque<std::uint64_t> answers_;  // Times of the last second's answers to publishes.
  // The usual rate: the number of answers without a fault, and the time that they took.
  std::uint64_t calm_answers_ = 0;
  std::uint64_t calm_ns_ = 0;
  std::uint64_t calm_since_ns_ = 0;  // 0 while it is not calm.
  bool is_healing_ = false;
  std::uint64_t all_in_ns_ = 0;
  std::uint64_t as_usual_ns_ = 0;
};

}  // namespace godwit::checker
