#include "base/os/user_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>
#include <sys/mman.h>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/os/text_decode.h"

namespace godwit::os {
namespace {

// Writes a new file beside `path` and returns its name in `temporary`.
Result<void> write_beside(const std::string& path, std::string_view text, bool keep_mode,
                          std::string& temporary) {
  temporary = path + ".XXXXXX";
  const Descriptor file(::mkostemp(temporary.data(), O_CLOEXEC));  // Mode 0600.
  if (!file) {
    Error error = system_error(path, "cannot make a file beside it");
    temporary.clear();
    return fail(std::move(error));
  }
  struct stat old_state{};
  if (::stat(path.c_str(), &old_state) == 0) {
    // Keep the owner and group, or the broker may no longer be able to read the file.
    if (::fchown(file.get(), old_state.st_uid, old_state.st_gid) == 0) {
      ::fchmod(file.get(), S_IRUSR | S_IWUSR | (old_state.st_mode & S_IRGRP));
    } else if (old_state.st_uid != ::geteuid() ||
               (old_state.st_gid != ::getegid() && (old_state.st_mode & S_IRGRP) != 0)) {
      return fail(system_error(path, "cannot keep its owner and group"));
    }
    if (keep_mode) {
      ::fchmod(file.get(), old_state.st_mode & (S_IRWXU | S_IRWXG | S_IRWXO));
    }
  }
  if (!write_at(file.get(), as_bytes(text), 0)) {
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

std::string real_path_of(const std::string& path) {
  std::error_code error;
  const std::filesystem::path real = std::filesystem::weakly_canonical(path, error);
  return error ? path : real.string();
}

// Kernels before 5.8 do not report mount points; there only EBUSY from a rename shows one.
bool is_mount_point(const std::string& path) {
  struct statx state{};
  return ::statx(AT_FDCWD, path.c_str(), 0, 0, &state) == 0 &&
         (state.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

Result<void> overwrite_mounted(const std::string& path, std::string_view text) {
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NOCTTY));
  if (!file) {
    return fail(Error{system_error(path, "is mounted by itself and cannot be written").text +
                      "; change it where it is mounted from, or mount it writable"});
  }
  const auto size = static_cast<off_t>(text.size());
  // A full disk is detected here, before any byte changes.
  if (size > 0 && ::fallocate(file.get(), FALLOC_FL_KEEP_SIZE, 0, size) != 0 &&
      (errno == ENOSPC || errno == EDQUOT)) {
    return fail(system_error(path, "cannot write"));
  }
  if (!write_at(file.get(), as_bytes(text), 0) || ::ftruncate(file.get(), size) != 0 ||
      ::fsync(file.get()) != 0) {
    return fail(system_error(path, "cannot write"));
  }
  return {};
}

}  // namespace

Result<std::string> read_text_file(const std::string& path, std::size_t bytes_max) {
  Result<std::string> bytes = read_file(path, bytes_max);
  if (!bytes) {
    return bytes;
  }
  Result<std::string> text = decode_text(*bytes);
  if (!text) {
    return fail(Error{path + ": " + text.error().text});
  }
  return text;
}

FolderLock::FolderLock(const std::string& path_in_it, Wait wait)
    : folder_(
          ::open(folder_of(real_path_of(path_in_it)).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
  const int how = wait == Wait::kYes ? LOCK_EX : LOCK_EX | LOCK_NB;
  while (folder_ && ::flock(folder_.get(), how) != 0) {
    if (errno != EINTR) {
      is_taken_by_another_ = errno == EWOULDBLOCK;
      return;
    }
  }
}

bool is_writable_file(const std::string& path) {
  struct stat state{};
  return ::stat(path.c_str(), &state) == 0 && S_ISREG(state.st_mode) &&
         (state.st_mode & S_IWUSR) != 0 &&
         ::faccessat(AT_FDCWD, path.c_str(), W_OK, AT_EACCESS) == 0;
}

bool file_exists(const std::string& path) {
  struct stat state{};
  return ::stat(path.c_str(), &state) == 0;
}

bool readable_by_others(const std::string& path) {
  struct stat state{};
  if (::stat(path.c_str(), &state) != 0) {
    return false;
  }
  // Containers mount secrets as another user's files that our group may read, which is intended.
  const bool is_for_us = state.st_uid != ::geteuid() && state.st_gid == ::getegid();
  return (state.st_mode & S_IROTH) != 0 || ((state.st_mode & S_IRGRP) != 0 && !is_for_us);
}

Result<void> replace_file(const std::string& path, std::string_view text,
                          const ReplaceOptions& options) {
  const std::string target = real_path_of(path);
  std::string temporary;
  Result<void> written = write_beside(target, text, options.keep_mode, temporary);
  if (const auto& held = options.only_if_it_holds; written && held) {
    const Result<std::string> now = read_file(target, held->size());
    if (!now || *now != *held) {
      written = fail(Error{path + ": somebody else is changing it"});
    }
  }
  bool is_busy = false;
  if (written && ::rename(temporary.c_str(), target.c_str()) != 0) {
    is_busy = errno == EBUSY;
    written = fail(system_error(path, "cannot replace"));
  }
  if (written) {
    return sync_folder(folder_of(target));
  }
  if (!temporary.empty()) {
    ::unlink(temporary.c_str());
  }
  if (!is_busy && !is_mount_point(target)) {
    return written;
  }
  if (options.overwrite_if_mounted) {
    return overwrite_mounted(path, text);
  }
  return fail(Error{path + ": is mounted by itself and cannot be replaced; mount its folder"});
}

std::string stamp_of(const std::string& file) {
  struct stat look{};
  if (file.empty() || stat(file.c_str(), &look) != 0) {
    return "-";
  }
  return fmt::format("{}.{}.{}.{}.{} ", look.st_dev, look.st_ino, look.st_size, look.st_mtim.tv_sec,
                     look.st_mtim.tv_nsec);
}

Result<MemoryFile> MemoryFile::make(std::string_view text) {
  MemoryFile file;
  if (text.empty()) {
    return file;
  }
  file.descriptor_ = Descriptor(::memfd_create("godwit", MFD_CLOEXEC));
  const int number = file.descriptor_.get();
  if (number < 0 || ::fchmod(number, S_IRUSR | S_IWUSR) != 0 ||
      !write_at(number, as_bytes(text), 0)) {
    return fail(system_error("memfd_create", "cannot keep a file in memory"));
  }
  file.path_ = fmt::format("/proc/self/fd/{}", number);
  return file;
}

}  // namespace godwit::os
