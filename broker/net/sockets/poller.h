// The poller consists of level-triggered epoll, one eventfd (the bell) that wakes the thread for
// its mailbox, and one timerfd (the alarm) for its deadlines.
//
// Asio's reactor is not used, because it re-arms with epoll_ctl on every wait and has no hook at
// the end of a turn. That costs 5 system calls per message instead of 3, and 518 bytes per idle
// connection instead of 107 (docs/adr/0002-own-poller.md).
//
// Owner: the I/O thread, which makes every call except Waker::wake; any thread may call that.
// Errors: `add` may fail for lack of kernel memory; any other failure is a bug of ours.
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "base/threads/mailbox.h"
#include "base/time.h"

namespace godwit::net {

// The events that a descriptor waits for. A hang-up is always reported.
// With kMuted, a hang-up is reported once, and not in every wait.
enum class Interest : std::uint8_t { kNone = 0, kRead = 1, kWrite = 2, kReadWrite = 3, kMuted = 4 };

class Poller {
 public:
  struct Event {
    std::uint32_t key;  // The key that was given to `add`.
    bool readable;
    bool writable;
    bool hung_up;  // Both directions are closed, or the socket has failed.
  };
  struct Wait {
    std::span<const Event> events;  // Valid until the next wait.
    bool rung = false;              // The bell was rung since the last wait.
    bool alarm = false;             // The last alarm set by `set_alarm` has fired.
  };

  // One wait returns at most this many events; further events come with the next wait.
  static constexpr std::size_t kEventsMax = 256;
  // The caller's keys must be lower than this.
  static constexpr std::uint32_t kReservedKeys = UINT32_MAX - 1;

  Poller();
  ~Poller();
  Poller(const Poller&) = delete;
  Poller& operator=(const Poller&) = delete;

  // Returns false if the kernel has no room. Closing the descriptor removes it, as does `remove`.
  [[nodiscard]] bool add(int descriptor, std::uint32_t key, Interest interest);
  void change(int descriptor, std::uint32_t key, Interest interest);
  // Removes a descriptor that stays open elsewhere.
  void remove(int descriptor);

  // Sleeps until a descriptor is ready, the bell or the alarm rings, or `timeout` expires (rounded
  // up to milliseconds). Zero only polls; Duration::max() waits forever. `events_max` is from 1 to
  // kEventsMax; ready descriptors beyond it come first in the next wait.
  [[nodiscard]] Wait wait(Duration timeout, std::size_t events_max = kEventsMax);
  // Sets the alarm to ring once, in a wait, `after` from now (more than zero), and cancels the
  // previous alarm. A thread whose next deadline does not change sets the alarm once and waits
  // without a timeout. That saves a kernel timer, 0.5 to 2 microseconds, per wait.
  void set_alarm(Duration after);

  // Returns the waker that rings this poller's bell. It lives as long as the poller.
  [[nodiscard]] Waker& waker();

 private:
  class Bell;
  struct Buffers;

  int epoll_ = -1;
  int alarm_ = -1;
  std::unique_ptr<Bell> bell_;
  std::unique_ptr<Buffers> buffers_;
};

}  // namespace godwit::net
