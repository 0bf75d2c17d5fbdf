// Files at start-up and on the command line. Not for a running broker: these calls block.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.h"
#include "storage/rocksdb/file.h"

namespace godwit::app {

// Reads a text file of at most `bytes_max` as UTF-8 with line feeds, however it was saved
// (text_decode.h). Errors begin with the file's name.
[[nodiscard]] Result<std::string> read_whole_file(const std::string& path, std::size_t bytes_max);
// Reads a file that need not be text, such as a payload, and changes no byte.
[[nodiscard]] Result<std::string> read_file_bytes(const std::string& path, std::size_t bytes_max);

[[nodiscard]] bool file_exists(const std::string& path);
// True if others may read it, or its group, unless somebody else has made it readable for ours.
[[nodiscard]] bool readable_by_others(const std::string& path);

// Whoever changes a file beside others waits here for them: held by one process for each folder.
class FolderLock {
 public:
  explicit FolderLock(const std::string& path_in_it);

 private:
  storage::rocks::Descriptor folder_;
};

// Replaces the file, or makes it, so that a crash leaves the old or the new text and never a part
// of one: written beside it with mode 0600, synced, renamed. Owner and group of the old file are
// kept where the caller may do so, and then whether the group may read it; a symbolic link is
// followed.
[[nodiscard]] Result<void> replace_file(const std::string& path, std::string_view text);

}  // namespace godwit::app
