#include "broker/app/file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "broker/app/text_decode.h"

namespace godwit::app {
namespace {

using storage::rocks::Descriptor;
using storage::rocks::system_error;

// Fills a new file beside `path`; its name is left in `temporary`.
Result<void> write_beside(const std::string& path, std::string_view text, std::string& temporary) {
  temporary = path + ".XXXXXX";
  const Descriptor file(::mkostemp(temporary.data(), O_CLOEXEC));  // Mode 0600.
  if (!file) {
    Error error = system_error(path, "cannot make a file beside it");
    temporary.clear();
    return fail(std::move(error));
  }
  struct stat old_state {};
  if (::stat(path.c_str(), &old_state) == 0) {
    // It would otherwise become unreadable to its broker.
    if (::fchown(file.get(), old_state.st_uid, old_state.st_gid) == 0) {
      ::fchmod(file.get(), S_IRUSR | S_IWUSR | (old_state.st_mode & S_IRGRP));
    } else if (old_state.st_uid != ::geteuid() ||
               (old_state.st_gid != ::getegid() && (old_state.st_mode & S_IRGRP) != 0)) {
      return fail(system_error(path, "cannot keep its owner and group"));
    }
  }
  if (!storage::rocks::write_at(file.get(), as_bytes(text), 0)) {
    return fail(system_error(path, "cannot write"));
  }
  if (::fsync(file.get()) != 0) {
    return fail(system_error(path, "cannot sync"));
  }
  return {};
}

std::string folder_of(const std::string& path) {
  const std::string folder = std::filesystem::path(path).parent_path().string();
  return folder.empty() ? "." : folder;
}

}  // namespace

Result<std::string> read_whole_file(const std::string& path, std::size_t bytes_max) {
  Result<std::string> bytes = read_file_bytes(path, bytes_max);
  if (!bytes) {
    return bytes;
  }
  Result<std::string> text = decode_text(*bytes);
  if (!text) {
    return fail(Error{path + ": " + text.error().text});
  }
  return text;
}

Result<std::string> read_file_bytes(const std::string& path, std::size_t bytes_max) {
  return storage::rocks::read_file(path, bytes_max);
}

FolderLock::FolderLock(const std::string& path_in_it)
    : folder_(::open(folder_of(path_in_it).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
  while (folder_ && ::flock(folder_.get(), LOCK_EX) != 0 && errno == EINTR) {
  }
}

bool file_exists(const std::string& path) {
  struct stat state {};
  return ::stat(path.c_str(), &state) == 0;
}

bool readable_by_others(const std::string& path) {
  struct stat state {};
  if (::stat(path.c_str(), &state) != 0) {
    return false;
  }
  // One that somebody else has made readable for our group, as containers mount secrets, is for us.
  const bool is_for_us = state.st_uid != ::geteuid() && state.st_gid == ::getegid();
  return (state.st_mode & S_IROTH) != 0 || ((state.st_mode & S_IRGRP) != 0 && !is_for_us);
}

Result<void> replace_file(const std::string& path, std::string_view text) {
  std::error_code error;
  const std::filesystem::path real = std::filesystem::weakly_canonical(path, error);
  const std::string target = error ? path : real.string();
  std::string temporary;
  Result<void> written = write_beside(target, text, temporary);
  if (written && ::rename(temporary.c_str(), target.c_str()) != 0) {
    written = fail(system_error(path, "cannot replace"));
  }
  if (!written) {
    if (!temporary.empty()) {
      ::unlink(temporary.c_str());
    }
    return written;
  }
  return storage::rocks::sync_folder(folder_of(target));
}

}  // namespace godwit::app
