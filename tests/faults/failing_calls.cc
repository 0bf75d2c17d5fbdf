// This library is loaded into the broker (LD_PRELOAD) and injects a fault at one of its calls to
// the disk or to a client: the process dies there, gets an error, or stalls.
//
// The calls of all threads are counted in a file, named by FAILING_CALLS, that the test has mapped
// too (failing_calls.py). So the test can hit every call, one after the other.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdarg>
#include <cstdint>
#include <cstdlib>
#include <ctime>

namespace {

enum class Kind : std::uint64_t { kAny, kWrite, kSync, kName, kSend, kRead };
enum class Action : std::uint64_t { kKill, kError, kPause };

struct Orders {
  std::atomic<Kind> kind;  // Only calls of this kind are counted.
  std::atomic<Action> action;
  std::atomic<std::uint64_t> pause_ms;
  std::atomic<std::uint64_t> strike;  // Number of the call that fails; 0 means none.
  std::atomic<std::uint64_t> calls;   // Calls begun so far.
};

Orders* mapped() {
  const char* name = std::getenv("FAILING_CALLS");
  const long file =
      name == nullptr ? -1 : ::syscall(SYS_openat, AT_FDCWD, name, O_RDWR | O_CLOEXEC);
  if (file < 0) {
    return nullptr;
  }
  void* memory = ::mmap(nullptr, sizeof(Orders), PROT_READ | PROT_WRITE, MAP_SHARED,
                        static_cast<int>(file), 0);
  ::syscall(SYS_close, file);
  return memory == MAP_FAILED ? nullptr : static_cast<Orders*>(memory);
}

void stand_still(std::uint64_t ms) {
  const timespec time{static_cast<std::time_t>(ms / 1000),
                      static_cast<long>(ms % 1000) * 1'000'000};
  ::clock_nanosleep(CLOCK_MONOTONIC, 0, &time, nullptr);
}

// Returns whether this call has to fail.
bool is_struck(Kind kind) {
  static Orders* orders = mapped();
  if (orders == nullptr ||
      (orders->kind != kind && (orders->kind != Kind::kAny || kind == Kind::kRead))) {
    return false;
  }
  // Reads count only if they are named, and all later ones are struck too, as on a slow disk.
  const std::uint64_t number = ++orders->calls;
  if (kind == Kind::kRead ? number < orders->strike : number != orders->strike) {
    return false;
  }
  switch (orders->action.load()) {
    case Action::kKill:
      ::kill(::getpid(), SIGKILL);
      break;
    case Action::kError:
      errno = EIO;
      return true;
    case Action::kPause:
      stand_still(orders->pause_ms);
      break;
  }
  return false;
}

template <class Result = int, class... Arguments>
Result call(Kind kind, long number, Arguments... arguments) {
  return static_cast<Result>(is_struck(kind) ? -1 : ::syscall(number, arguments...));
}

}  // namespace

extern "C" {

ssize_t write(int file, const void* data, size_t size) {
  struct stat status{};
  // Threads wake each other by writes too, and these never fail.
  if (::fstat(file, &status) != 0 || !S_ISREG(status.st_mode)) {
    return ::syscall(SYS_write, file, data, size);
  }
  return call<ssize_t>(Kind::kWrite, SYS_write, file, data, size);
}
ssize_t pwrite(int file, const void* data, size_t size, off_t at) {
  return call<ssize_t>(Kind::kWrite, SYS_pwrite64, file, data, size, at);
}
ssize_t pread(int file, void* data, size_t size, off_t at) {
  return call<ssize_t>(Kind::kRead, SYS_pread64, file, data, size, at);
}
int fallocate(int file, int mode, off_t at, off_t size) {
  return call(Kind::kWrite, SYS_fallocate, file, mode, at, size);
}
int ftruncate(int file, off_t size) noexcept {
  return call(Kind::kWrite, SYS_ftruncate, file, size);
}
int fsync(int file) { return call(Kind::kSync, SYS_fsync, file); }
int fdatasync(int file) { return call(Kind::kSync, SYS_fdatasync, file); }
int rename(const char* from, const char* to) noexcept {
  return call(Kind::kName, SYS_rename, from, to);
}
int unlink(const char* path) noexcept { return call(Kind::kName, SYS_unlink, path); }
int mkdir(const char* path, mode_t mode) noexcept {
  return call(Kind::kName, SYS_mkdir, path, mode);
}
int open(const char* path, int flags, ...) {
  if ((flags & O_CREAT) == 0) {
    return static_cast<int>(::syscall(SYS_openat, AT_FDCWD, path, flags));
  }
  va_list more;
  va_start(more, flags);
  const auto mode = va_arg(more, unsigned);
  va_end(more);
  return call(Kind::kName, SYS_openat, AT_FDCWD, path, flags, mode);
}
ssize_t send(int socket, const void* data, size_t size, int flags) {
  return call<ssize_t>(Kind::kSend, SYS_sendto, socket, data, size, flags, nullptr, 0);
}
ssize_t sendmsg(int socket, const msghdr* message, int flags) {
  return call<ssize_t>(Kind::kSend, SYS_sendmsg, socket, message, flags);
}

}  // extern "C"
