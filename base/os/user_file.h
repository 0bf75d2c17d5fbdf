// Reads and replaces users' files. These calls block, so they are mainly for start-up and commands.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/os/file.h"
#include "base/result.h"

namespace godwit::os {

// Reads a text file of at most `bytes_max` as UTF-8 with line feeds, however it was saved
// (text_decode.h). Errors begin with the file's name.
[[nodiscard]] Result<std::string> read_text_file(const std::string& path, std::size_t bytes_max);

[[nodiscard]] bool file_exists(const std::string& path);
// Returns whether other users or the file's group may read the file. The group does not count if it
// is this process's group and another user owns the file.
[[nodiscard]] bool readable_by_others(const std::string& path);

// Says whether the path is a regular file that this process may write. A file without its owner's
// write permission counts as read-only for root too.
[[nodiscard]] bool is_writable_file(const std::string& path);

// Returns a text that changes when the file is written or replaced. A missing file has one too.
[[nodiscard]] std::string stamp_of(const std::string& file);

// Gives a text a path without a disk, for a library that reads only files. The empty text has none.
class MemoryFile {
 public:
  [[nodiscard]] static Result<MemoryFile> make(std::string_view text);
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  Descriptor descriptor_;
  std::string path_;
};

// Locks the folder of a file, so that only one process at a time changes files in that folder.
class FolderLock {
 public:
  enum class Wait : std::uint8_t { kYes, kNo };
  explicit FolderLock(const std::string& path_in_it, Wait wait = Wait::kYes);

  // This can only be true with Wait::kNo.
  [[nodiscard]] bool is_taken_by_another() const { return is_taken_by_another_; }

 private:
  Descriptor folder_;
  bool is_taken_by_another_ = false;
};

struct ReplaceOptions {
  // The new file gets all permissions of the old one.
  bool keep_mode = false;
  // A file that is itself a mount point, as in a container, cannot be replaced. With this flag it
  // is written in place, and a crash or a reader may find it half written.
  bool overwrite_if_mounted = false;
  // The file is not replaced if its content differs from these bytes just before the rename.
  std::optional<std::string_view> only_if_it_holds = {};
};

// Replaces or creates the file so that a crash leaves either the old or the new text, never a part.
// The text is written to a file beside it with mode 0600, synced and renamed. The old file's owner
// and group are kept if the caller may set them, and then also the group's read permission. A
// symbolic link is followed.
[[nodiscard]] Result<void> replace_file(const std::string& path, std::string_view text,
                                        const ReplaceOptions& options = {});

}  // namespace godwit::os
