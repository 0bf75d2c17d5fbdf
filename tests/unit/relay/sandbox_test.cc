// Each attempt runs in a process of its own: once without the sandbox, and once in it.
#include "broker/gateway/relay/child/sandbox.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <functional>

namespace godwit::child {
namespace {

constexpr std::size_t kSandboxBytes = std::size_t{32} << 20U;

// Returns the errno of the attempt, or 0 if it succeeds.
int errno_of(const std::function<bool()>& attempt, bool is_confined) {
  const pid_t pid = fork();
  if (pid == 0) {
    if (is_confined && !enter_sandbox(kSandboxBytes)) {
      _exit(UINT8_MAX);
    }
    _exit(attempt() ? 0 : errno);
  }
  int status = 0;
  return waitpid(pid, &status, 0) == pid && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

bool is_forbidden(const std::function<bool()>& attempt) {
  return errno_of(attempt, false) != EPERM && errno_of(attempt, true) == EPERM;
}

bool maps(std::size_t bytes, int protection) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  return mmap(nullptr, bytes, protection, MAP_SHARED | MAP_ANONYMOUS, -1, 0) != MAP_FAILED;
}

TEST(Sandbox, forbids_files_sockets_programs_and_other_processes) {
  const pid_t test = getpid();
  EXPECT_TRUE(is_forbidden([] { return open("/dev/null", O_RDONLY) >= 0; }));
  EXPECT_TRUE(is_forbidden([] { return socket(AF_UNIX, SOCK_STREAM, 0) >= 0; }));
  EXPECT_TRUE(is_forbidden([] { return execl("", "", nullptr) == 0; }));
  EXPECT_TRUE(is_forbidden([] { return fork() >= 0; }));
  EXPECT_TRUE(is_forbidden([&] { return kill(test, 0) == 0; }));
  EXPECT_TRUE(is_forbidden([&] { return tgkill(test, test, 0) == 0; }));
  EXPECT_TRUE(is_forbidden([] { return maps(1, PROT_READ | PROT_EXEC); }));
  // A container may forbid this call by itself.
  EXPECT_EQ(errno_of([&] { return ptrace(PTRACE_CONT, test, 0, 0) == 0; }, true), EPERM);
}

TEST(Sandbox, lets_a_late_thread_register) {
  EXPECT_FALSE(is_forbidden([] { return syscall(SYS_rseq, nullptr, 0, 0, 0) == 0; }));
  EXPECT_FALSE(is_forbidden([] { return syscall(SYS_set_robust_list, nullptr, 0) == 0; }));
}

TEST(Sandbox, bounds_memory) {
  EXPECT_EQ(errno_of([] { return maps(kSandboxBytes / 2, PROT_WRITE); }, true), 0);
  EXPECT_EQ(errno_of([] { return maps(kSandboxBytes * 2, PROT_WRITE); }, true),
            is_sanitized() ? 0 : ENOMEM);
}

}  // namespace
}  // namespace godwit::child
