// This library is loaded into the broker (LD_PRELOAD) and shifts its wall clock from the machine's.
// The monotonic clock is unchanged.
//
// The offset is in a file, named by WALL_CLOCK, that the test has mapped too
// (tests/bench/harness/wall_clock.py). A wait until a time of day uses the offset that was in force
// when the wait began.
#include <fcntl.h>
#include <linux/futex.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <bit>
#include <cerrno>
#include <cstdarg>
#include <cstdint>
#include <cstdlib>
#include <ctime>

namespace {

constexpr std::int64_t kSecond = 1'000'000'000;
// No machine is up for so long, so a larger value is a time of day.
constexpr std::time_t kUptimeMax = 500'000'000;

struct Orders {
  std::atomic<std::int64_t> ahead_ns;
  // The offset grows by this much in each nanosecond after `since_ns` of the monotonic clock.
  std::atomic<std::int64_t> gains;
  std::atomic<std::int64_t> since_ns;
};

// Calls the kernel directly, because syscall() below replaces the C library's.
long ask_kernel(long number, long a, long b, long c, long d = 0, long e = 0, long f = 0) {
  register long r10 asm("r10") = d;
  register long r8 asm("r8") = e;
  register long r9 asm("r9") = f;
  long result = 0;
  asm volatile("syscall"
               : "=a"(result)
               : "a"(number), "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9)
               : "rcx", "r11", "memory");
  if (result < 0 && result > -4096) {
    errno = static_cast<int>(-result);
    return -1;
  }
  return result;
}

long address(const void* of) { return reinterpret_cast<long>(of); }

Orders* mapped() {
  const char* name = std::getenv("WALL_CLOCK");
  const long file =
      name == nullptr ? -1 : ask_kernel(SYS_openat, AT_FDCWD, address(name), O_RDWR | O_CLOEXEC);
  if (file < 0) {
    return nullptr;
  }
  void* memory = ::mmap(nullptr, sizeof(Orders), PROT_READ | PROT_WRITE, MAP_SHARED,
                        static_cast<int>(file), 0);
  ask_kernel(SYS_close, file, 0, 0);
  return memory == MAP_FAILED ? nullptr : static_cast<Orders*>(memory);
}

std::int64_t ahead_ns() {
  static Orders* const kOrders = mapped();
  if (kOrders == nullptr) {
    return 0;
  }
  timespec now{};
  ask_kernel(SYS_clock_gettime, CLOCK_MONOTONIC, address(&now), 0);
  return kOrders->ahead_ns +
         kOrders->gains * (now.tv_sec * kSecond + now.tv_nsec - kOrders->since_ns);
}

timespec moved(const timespec& time, std::int64_t by_ns) {
  const std::int64_t all = time.tv_sec * kSecond + time.tv_nsec + by_ns;
  return {all / kSecond, all % kSecond};
}

}  // namespace

extern "C" {

int clock_gettime(clockid_t clock, timespec* now) noexcept {
  const long result = ask_kernel(SYS_clock_gettime, clock, address(now), 0);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
    *now = moved(*now, ahead_ns());
  }
  return static_cast<int>(result);
}

int gettimeofday(timeval* now, void* /*zone*/) noexcept {
  timespec time{};
  clock_gettime(CLOCK_REALTIME, &time);
  *now = {time.tv_sec, time.tv_nsec / 1000};
  return 0;
}

std::time_t time(std::time_t* now) noexcept {
  timespec time{};
  clock_gettime(CLOCK_REALTIME, &time);
  if (now != nullptr) {
    *now = time.tv_sec;
  }
  return time.tv_sec;
}

int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                           const timespec* until) {
  const bool is_of_day = until->tv_sec > kUptimeMax;
  const timespec true_time = is_of_day ? moved(*until, -ahead_ns()) : *until;
  return ::pthread_cond_clockwait(condition, mutex, is_of_day ? CLOCK_REALTIME : CLOCK_MONOTONIC,
                                  &true_time);
}

// The mutexes of Abseil, which gRPC uses, wait through this function.
long syscall(long number, ...) noexcept {
  std::va_list rest;
  va_start(rest, number);
  std::array<long, 6> words{};
  for (long& word : words) {
    word = va_arg(rest, long);  // Reads as many as any call can have.
  }
  va_end(rest);
  timespec until{};
  if (number == SYS_futex && (words[1] & FUTEX_CLOCK_REALTIME) != 0 && words[3] != 0) {
    until = moved(*std::bit_cast<const timespec*>(words[3]), -ahead_ns());
    words[3] = address(&until);
  }
  return ask_kernel(number, words[0], words[1], words[2], words[3], words[4], words[5]);
}

}  // extern "C"
