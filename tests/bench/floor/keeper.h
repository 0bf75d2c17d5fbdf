// A keeper makes the messages of a turn durable before the relay answers or delivers them.
#pragma once

#include <cstdint>
#include <span>

namespace godwit::bench {

// Thread: the relay's thread. Any error ends the process.
class Keeper {
 public:
  virtual ~Keeper() = default;

  // Stores a publish, which must not be answered before commit(). `waits`: it is not delivered yet.
  virtual void keep(std::span<const std::uint8_t> publish, bool waits) = 0;
  virtual void commit() = 0;
};

}  // namespace godwit::bench
