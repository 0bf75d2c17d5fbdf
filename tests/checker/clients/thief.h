// The Thief is another user who knows the client ids. It asks for one session after the other, at
// any node, and must not get any. Thread: the clients' thread.
#pragma once

#include <cstdint>
#include <string>

#include "tests/bench/load/transport.h"
#include "tests/checker/clients/scene.h"

namespace godwit::checker {

class Thief {
 public:
  static constexpr const char* kUser = "thief";

  // `password` is that user's; empty disables the thief. `index` is the index of its connection.
  Thief(std::uint32_t index, std::string password, Scene& scene);

  // Does the work that is due; it is called once per turn.
  void live(std::uint64_t now);

  void on_connected();
  // Returns false when it has its answer and the connection can be closed.
  bool on_packet(const bench::Frame& frame);

 private:
  const std::string password_;
  Scene& scene_;
  bench::Connection connection_;
  std::uint16_t victim_ = 0;
  std::uint8_t node_ = 0;
  std::uint64_t next_ns_ = 0;
};

}  // namespace godwit::checker
