#include "broker/connector/runner/link.h"

#include <sys/socket.h>

#include <algorithm>

#include "base/os/clocks.h"
#include "base/os/file.h"
#include "broker/access/crypto/kernel_random.h"

namespace godwit::runner {

Link::Link(const Needs& needs)
    : node_(needs.node),
      stop_(needs.stop),
      session_({.definition = needs.definition,
                .takes = needs.takes,
                .tally = needs.tally,
                .clock = node_.clock,
                .milliseconds_since_1970 =
                    [] { return os::SystemWallClock().milliseconds_since_1970(); },
                .random = crypto::KernelRandom().next_u64(),
                .limits = node_.limits,
                .selection = needs.selection,
                .counts_filtered = needs.counts_filtered}),
      connection_(session_.client(), session_, node_.clock) {}

Link::~Link() {
  constexpr Duration kGoodbyeMax = std::chrono::milliseconds(200);
  if (!session_.client().online()) {
    return;
  }
  const Instant deadline = node_.clock.now() + kGoodbyeMax;
  session_.bookmarks().hurry();
  do {
    session_.tick();
  } while (!session_.bookmarks().is_idle() && node_.clock.now() < deadline &&
           connection_.turn(deadline));
  if (session_.client().online()) {
    session_.client().disconnect();
  }
  while (connection_.turn(deadline) && node_.clock.now() < deadline) {
  }
}

Result<void> Link::open() {
  constexpr Duration kOpenMax = std::chrono::seconds(30);
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return fail(os::system_error("socket pair", "cannot be made"));
  }
  connection_.open(net::OwnedSocket(ends[0], nullptr));
  node_.connect(net::OwnedSocket(ends[1], nullptr));
  for (const Instant deadline = node_.clock.now() + kOpenMax; !session_.is_subscribed();) {
    if (!wait(deadline)) {
      return fail(Error{session_.ending()});
    }
    if (node_.clock.now() >= deadline) {
      return fail(Error{"the shard of the session does not answer"});
    }
  }
  return {};
}

// The caller must hear of what the session ends here.
Instant Link::tick() {
  const Instant due = session_.next_due();
  const auto before = std::pair(session_.accepted(), session_.has_caught_up());
  session_.tick();
  return before == std::pair(session_.accepted(), session_.has_caught_up())
             ? std::min(due, session_.next_due())
             : node_.clock.now();
}

bool Link::wait(Instant until, std::span<pollfd> others) {
  if (is_over()) {
    return false;
  }
  until = std::min(until, tick());
  polled_.assign(others.begin(), others.end());
  polled_.push_back({.fd = stop_, .events = POLLIN, .revents = 0});
  is_over_ = !connection_.turn(until, polled_) || polled_.back().revents != 0;
  std::copy_n(polled_.begin(), others.size(), others.begin());
  return !is_over();
}

connector::Port::Awaited Link::awaited() {
  const Instant due = tick();
  awaited_ = {connection_.awaited(), pollfd{.fd = stop_, .events = POLLIN, .revents = 0}};
  return {awaited_, is_over() ? node_.clock.now() : due};
}

Result<void> set_up_letters(const Surroundings& node, const Task& task, int stop) {
  connector::Tally unread;
  return Link({node, task.letters, false, unread, stop}).open();
}

}  // namespace godwit::runner
