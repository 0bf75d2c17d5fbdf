// The results of these file operations survive a power loss. The calls block.
//
// Thread: any. Errors are sentences that begin with the file's path.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "base/bytes.h"
#include "base/result.h"

namespace godwit::os {

// Owns an open file and closes it in the destructor.
class Descriptor {
 public:
  Descriptor() = default;
  explicit Descriptor(int descriptor) : descriptor_(descriptor) {}
  Descriptor(Descriptor&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(descriptor_, other.descriptor_);
    return *this;
  }
  ~Descriptor();

  [[nodiscard]] int get() const { return descriptor_; }
  [[nodiscard]] explicit operator bool() const { return descriptor_ >= 0; }

 private:
  int descriptor_ = -1;
};

// Returns the error "path: what: why", with the reason taken from errno.
[[nodiscard]] Error system_error(const std::string& path, std::string_view what);

[[nodiscard]] bool exists(const std::string& path);
// Returns the whole file. Fails if it is larger than `bytes_max`.
[[nodiscard]] Result<std::string> read_file(const std::string& path, std::size_t bytes_max);
// Creates the file with mode 0600 or replaces its content, and syncs it. The name of a new file is
// durable only after sync_folder.
[[nodiscard]] Result<void> write_file(const std::string& path, std::string_view text);
// Truncates the file to `bytes` and syncs it.
[[nodiscard]] Result<void> cut_file(const std::string& path, std::size_t bytes);
// The new name is on disk when this returns. Without the sync of the folder, a power loss undoes
// the rename (seen on ext4 and xfs).
[[nodiscard]] Result<void> rename_file(const std::string& from, const std::string& to);
[[nodiscard]] Result<void> sync_folder(const std::string& path);

// Writes all of `bytes` at `offset`; continues after short or interrupted writes. Returns false on
// failure, with the reason in errno.
[[nodiscard]] bool write_at(int descriptor, ByteView bytes, std::size_t offset);

}  // namespace godwit::os
