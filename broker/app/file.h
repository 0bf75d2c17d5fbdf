// Files at start-up and on the command line. Not for a running broker: these calls block.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "storage/rocksdb/file.h"

namespace godwit::app {

// Reads a text file of at most `bytes_max` as UTF-8 with line feeds, however it was saved
// (text_decode.h). Errors begin with the file's name.
[[nodiscard]] Result<std::string> read_text_file(const std::string& path, std::size_t bytes_max);
// Reads a file that need not be text, such as a payload, and changes no byte.
[[nodiscard]] Result<std::string> read_file_bytes(const std::string& path, std::size_t bytes_max);

[[nodiscard]] bool file_exists(const std::string& path);
// True if others may read it, or its group, unless somebody else has made it readable for ours.
[[nodiscard]] bool readable_by_others(const std::string& path);

// Says whether it is a regular file that this process may write. A file without its owner's write
// permission counts as read-only for root too.
[[nodiscard]] bool is_writable_file(const std::string& path);

// Whoever changes a file beside others waits here for them: held by one process for each folder.
class FolderLock {
 public:
  enum class Wait : std::uint8_t { kYes, kNo };
  explicit FolderLock(const std::string& path_in_it, Wait wait = Wait::kYes);

  // This can only be true with Wait::kNo.
  [[nodiscard]] bool is_taken_by_another() const { return is_taken_by_another_; }

 private:
  storage::rocks::Descriptor folder_;
  bool is_taken_by_another_ = false;
};

struct ReplaceOptions {
  // The new file gets all permissions of the old one.
  bool keep_mode = false;
  // A file that is mounted by itself, as in a container, cannot be replaced. It is then written in
  // place, and a crash or a reader may find it half written.
  bool overwrite_if_mounted = false;
  // The file is left alone if these are no longer its bytes right before the rename.
  std::optional<std::string_view> only_if_it_holds = {};
};

// Replaces the file, or makes it, so that a crash leaves the old or the new text and never a part
// of one: written beside it with mode 0600, synced, renamed. Owner and group of the old file are
// kept where the caller may do so, and then whether the group may read it; a symbolic link is
// followed.
[[nodiscard]] Result<void> replace_file(const std::string& path, std::string_view text,
                                        const ReplaceOptions& options = {});

}  // namespace godwit::app
