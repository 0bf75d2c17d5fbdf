// Measures the free space of a disk.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"

namespace godwit::storage::rocks {

// When free space is below the watermark, the broker refuses work that would make the store grow.
// This happens long before the disk is full, because a full disk ends the process and leaves no
// space for a restart.
struct Watermark {
  unsigned percent = 10;                              // Share of the disk's size.
  std::uint64_t bytes_max = std::uint64_t{2} << 30U;  // Cap, so that large disks are not wasted.
};

struct FreeSpace {
  std::uint64_t total_bytes = 0;
  std::uint64_t free_bytes = 0;  // Without the space that is reserved for root.
  std::uint64_t watermark_bytes = 0;

  [[nodiscard]] bool low() const { return free_bytes < watermark_bytes; }
};

// Thread: any.
class Space {
 public:
  Space(std::string path, Watermark watermark) : path_(std::move(path)), watermark_(watermark) {}
  // Asks the file system for the current values, with one system call.
  [[nodiscard]] Result<FreeSpace> measure() const;

 private:
  std::string path_;
  Watermark watermark_;
};

}  // namespace godwit::storage::rocks
