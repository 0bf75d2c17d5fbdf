#include "broker/node/process/service_manager.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <system_error>

#include "base/encoding/whole_number.h"

namespace godwit::node {
namespace {

// Two keep-alive messages in a row may be lost before the watchdog ends the process.
constexpr std::int64_t kSignsPerWatchdogTimeout = 4;
constexpr std::chrono::microseconds kAlivePeriodMin = std::chrono::milliseconds(1);
constexpr std::chrono::microseconds kAlivePeriodMax = std::chrono::hours(1);
constexpr std::chrono::seconds kTimeToCloseStore{90};
// A message about a change of state waits this long if the manager's socket is full.
constexpr timeval kPatienceWithManager{.tv_sec = 5, .tv_usec = 0};

std::string_view manager_variable(const config::Environment& environment, std::string_view name) {
  for (const std::string_view variable : environment) {
    if (variable.starts_with(name) && variable.substr(name.size()).starts_with('=')) {
      return variable.substr(name.size() + 1);
    }
  }
  return {};
}

std::optional<Duration> alive_period_of(const config::Environment& environment) {
  const std::string_view watched = manager_variable(environment, "WATCHDOG_PID");
  if (!watched.empty() && watched != std::to_string(::getpid())) {
    return std::nullopt;
  }
  const std::int64_t timeout =
      whole_number<std::int64_t>(manager_variable(environment, "WATCHDOG_USEC")).value_or(0);
  if (timeout <= 0) {
    return std::nullopt;
  }
  const std::chrono::microseconds period(timeout / kSignsPerWatchdogTimeout);
  return std::chrono::duration_cast<Duration>(std::clamp(period, kAlivePeriodMin, kAlivePeriodMax));
}

std::error_code send_datagram(int socket, std::string_view to, std::string_view message,
                              int flags) {
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  if (to.size() >= sizeof address.sun_path) {
    return std::make_error_code(std::errc::filename_too_long);
  }
  std::ranges::copy(to, std::begin(address.sun_path));
  if (to.starts_with('@')) {
    address.sun_path[0] = '\0';  // The socket is in the abstract namespace.
  }
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + to.size());
  while (::sendto(socket, message.data(), message.size(), flags | MSG_NOSIGNAL,
                  reinterpret_cast<const sockaddr*>(&address), size) < 0) {
    if (errno != EINTR) {
      return {errno, std::generic_category()};
    }
  }
  return {};
}

}  // namespace

ServiceManager::ServiceManager(const config::Environment& environment, const Log& log)
    : log_(log), address_(manager_variable(environment, "NOTIFY_SOCKET")) {
  if (address_.empty()) {
    return;
  }
  alive_period_ = alive_period_of(environment);
  // If this fails, sending the first message reports it.
  socket_ = os::Descriptor(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ::setsockopt(socket_.get(), SOL_SOCKET, SO_SNDTIMEO, &kPatienceWithManager,
               sizeof kPatienceWithManager);
}

void ServiceManager::opening_store() const { send("STATUS=Opening the store and the listeners"); }

void ServiceManager::ready() const { send("READY=1\nSTATUS=Listening"); }

void ServiceManager::reloading() const {
  // The manager expects CLOCK_MONOTONIC here; the broker's own clock is CLOCK_BOOTTIME.
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  send(fmt::format("RELOADING=1\nMONOTONIC_USEC={}\nSTATUS=Reloading",
                   now / std::chrono::microseconds(1)));
}

void ServiceManager::stopping(Duration drain) const {
  send(fmt::format("STOPPING=1\nEXTEND_TIMEOUT_USEC={}\nSTATUS=Stopping",
                   (drain + kTimeToCloseStore) / std::chrono::microseconds(1)));
}

void ServiceManager::alive() const { send("WATCHDOG=1", MSG_DONTWAIT); }

void ServiceManager::send(std::string_view message, int flags) const {
  if (address_.empty()) {
    return;
  }
  if (const std::error_code error = send_datagram(socket_.get(), address_, message, flags)) {
    log_.warn("notify_failed", {{"socket", address_}, {"reason", error.message()}});
  }
}

}  // namespace godwit::node
