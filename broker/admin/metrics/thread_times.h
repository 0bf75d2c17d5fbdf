// Reads from the kernel how long the threads of this process have run and waited. The threads
// themselves do nothing for it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace godwit::admin {

struct ThreadTimes {
  std::string thread;
  std::uint64_t cpu_microseconds = 0;
  // The thread could have run, and had no core. This stays 0 if the kernel does not count it.
  std::uint64_t waiting_microseconds = 0;

  bool operator==(const ThreadTimes&) const = default;
};

// Returns only the threads that last as long as a node, so the options bound the names, and no time
// falls. RocksDB's threads are added up as "rocksdb". Thread: any.
[[nodiscard]] std::vector<ThreadTimes> read_thread_times(const char* tasks = "/proc/self/task");

}  // namespace godwit::admin
