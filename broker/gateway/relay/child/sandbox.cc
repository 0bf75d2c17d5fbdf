#include "broker/gateway/relay/child/sandbox.h"

#include <fmt/format.h>
#include <seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <memory>
#include <system_error>

namespace godwit::child {
namespace {

// libseccomp leaves out the calls that an architecture lacks.
constexpr std::array kAllowedCalls = {
    // The loop makes these calls.
    "read", "write", "poll", "ppoll", "restart_syscall", "clock_gettime", "gettimeofday",
    "getrandom",
    // The allocator and its thread make these.
    "brk", "munmap", "mremap", "madvise", "futex", "sched_yield", "getcpu", "nanosleep",
    "clock_nanosleep",
    // That thread may first run under the filter, and glibc aborts if it cannot register it.
    "rseq", "set_robust_list",
    // An exit and `abort` make these.
    "exit", "exit_group", "getpid", "gettid", "rt_sigaction", "rt_sigprocmask", "rt_sigreturn",
    "sigaltstack"};

Error sandbox_error(std::string_view step, int number) {
  return {fmt::format("cannot {}: {}", step, std::generic_category().message(number))};
}

Result<void> limit_memory(std::size_t more_bytes) {
  std::size_t pages = 0;
  rlimit limit{};
  if (!(std::ifstream("/proc/self/statm") >> pages) || getrlimit(RLIMIT_AS, &limit) != 0) {
    return fail(sandbox_error("read /proc/self/statm", errno));
  }
  const std::size_t mapped = pages * static_cast<std::size_t>(sysconf(_SC_PAGESIZE));
  limit.rlim_cur = mapped + std::min(more_bytes, limit.rlim_cur - mapped);
  limit.rlim_max = limit.rlim_cur;
  if (setrlimit(RLIMIT_AS, &limit) != 0) {
    return fail(sandbox_error("limit its memory", errno));
  }
  return {};
}

// Returns 0, or a negative errno.
int filter_calls() {
  const std::unique_ptr<void, void (*)(void*)> filter(seccomp_init(SCMP_ACT_ERRNO(EPERM)),
                                                      seccomp_release);
  if (filter == nullptr) {
    return -ENOSYS;
  }
  int result = 0;
  const auto note = [&](int step) { result = result != 0 ? result : step; };
  const auto allow = [&](const char* name, const scmp_arg_cmp* condition) {
    note(seccomp_rule_add_array(filter.get(), SCMP_ACT_ALLOW, seccomp_syscall_resolve_name(name),
                                condition != nullptr ? 1 : 0, condition));
  };
  note(seccomp_attr_set(filter.get(), SCMP_FLTATR_API_SYSRAWRC, 1));
  note(seccomp_attr_set(filter.get(), SCMP_FLTATR_CTL_NNP, 1));
  note(seccomp_attr_set(filter.get(), SCMP_FLTATR_CTL_TSYNC, 1));
  for (const char* name : kAllowedCalls) {
    allow(name, nullptr);
  }
  const scmp_arg_cmp not_executable{2, SCMP_CMP_MASKED_EQ, PROT_EXEC, 0};
  allow("mmap", &not_executable);
  allow("mprotect", &not_executable);
  const scmp_arg_cmp itself{0, SCMP_CMP_EQ, static_cast<scmp_datum_t>(getpid()), 0};
  allow("tgkill", &itself);
  return result != 0 ? result : seccomp_load(filter.get());
}

}  // namespace

bool is_sanitized() {
#ifdef GODWIT_SANITIZED
  return true;
#else
  return false;
#endif
}

Result<void> enter_sandbox(std::size_t memory_bytes_max) {
  if (chdir("/") != 0) {
    return fail(sandbox_error("change to the root directory", errno));
  }
  if (auto limited = is_sanitized() ? Result<void>() : limit_memory(memory_bytes_max); !limited) {
    return limited;
  }
  // A core would hold passwords. The limit alone does not stop one that goes to a pipe.
  const rlimit none{};
  if (setrlimit(RLIMIT_CORE, &none) != 0 || prctl(PR_SET_DUMPABLE, 0) != 0) {
    return fail(sandbox_error("turn core dumps off", errno));
  }
  if (const int result = filter_calls(); result != 0) {
    return fail(
        sandbox_error("set its filter with the system call seccomp, which the kernel and the "
                      "container or service must allow",
                      -result));
  }
  return {};
}

}  // namespace godwit::child
