// Keeps three copies as plainly as possible. The messages of a turn go over TCP on loopback to two
// child processes. All three append them to a file and sync it, and both children answer. Nothing
// is ever read again.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "tests/bench/floor/keeper.h"

namespace godwit::bench {

class Copies final : public Keeper {
 public:
  // Starts the children, which end with this process. The directory must exist.
  explicit Copies(const std::string& directory);

  void keep(std::span<const std::uint8_t> publish, bool waits) override;
  void commit() override;

 private:
  int file_ = -1;
  std::array<int, 2> followers_{};
  std::vector<std::uint8_t> entry_;  // Its whole length, and then all publishes of a turn.
};

}  // namespace godwit::bench
