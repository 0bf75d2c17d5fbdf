// Events on disk. The writer belongs to the one thread of the clients; readers need no clients.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tests/checker/event.h"

namespace godwit::checker {

class History {
 public:
  // Replaces an existing file.
  explicit History(const std::string& path);
  ~History();
  History(const History&) = delete;
  History& operator=(const History&) = delete;

  [[nodiscard]] bool is_open() const { return file_ >= 0; }

  // Events must be added in the order of their times.
  void add(const Event& event) { unwritten_.push_back(event); }
  // Writes the added events, once per turn. Written events survive the end of this process. A
  // failed write ends the process, because a history with a gap would accuse the broker.
  void write();

 private:
  int file_ = -1;
  std::vector<Event> unwritten_;
};

// Shows all events of a file in order, except a truncated last one. Returns false if the file
// cannot be read.
[[nodiscard]] bool read_history(const std::string& path,
                                const std::function<void(const Event&)>& show);

}  // namespace godwit::checker
