#include "base/containers/huge_pages.h"

#include <sys/mman.h>

#include <algorithm>

#include "base/check.h"

namespace godwit {

void* allocate_pages(std::size_t bytes) {
  void* pages = std::aligned_alloc(std::min(bytes, kHugePageBytes), bytes);
  CHECK(pages != nullptr);
  if (bytes >= kHugePageBytes) {
    // A failure is ignored: without huge pages, access is only slower.
    static_cast<void>(madvise(pages, bytes, MADV_HUGEPAGE));
  }
  return pages;
}

}  // namespace godwit
