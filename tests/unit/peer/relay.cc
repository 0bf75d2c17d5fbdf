#include "tests/unit/peer/relay.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>

#include "base/check.h"

namespace godwit::peer::test {
namespace {

constexpr int kTurnMilliseconds = 20;
constexpr std::size_t kNarrowBytesATurn = 8'192;

sockaddr_in loopback(int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  return address;
}

int new_socket() { return ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0); }

}  // namespace

Relay::Relay() : listener_(new_socket()) {
  sockaddr_in address = loopback(0);
  socklen_t size = sizeof address;
  auto* raw = reinterpret_cast<sockaddr*>(&address);
  CHECK(::bind(listener_, raw, size) == 0 && ::listen(listener_, 64) == 0);
  CHECK(::getsockname(listener_, raw, &size) == 0);
  port_ = ntohs(address.sin_port);
  runner_.start("relay", [this] { run(); });
}

Relay::~Relay() {
  stop_ = true;
  runner_.join();
  ::close(listener_);
  for (const Wire& wire : wires_) {
    ::close(wire.from);
  }
}

void Relay::run() {
  while (!stop_) {
    if (is_narrow_) {
      ::poll(nullptr, 0, kTurnMilliseconds);
    }
    std::vector<pollfd> polled;
    if (!cut_) {
      polled.push_back({listener_, POLLIN, 0});
      for (const Wire& wire : wires_) {
        polled.push_back({wire.from, POLLIN, 0});
      }
    }
    if (::poll(polled.data(), polled.size(), kTurnMilliseconds) <= 0) {
      continue;
    }
    for (std::size_t i = wires_.size(); i > 0; --i) {
      if (polled[i].revents != 0 && !carry(wires_[i - 1])) {
        const std::size_t first = (i - 1) / 2 * 2;
        ::close(wires_[first].from);
        ::close(wires_[first].to);
        wires_.erase(wires_.begin() + static_cast<std::ptrdiff_t>(first),
                     wires_.begin() + static_cast<std::ptrdiff_t>(first + 2));
        break;  // The indexes have changed.
      }
    }
    if (polled[0].revents != 0) {
      accept_one();
    }
  }
}

void Relay::accept_one() {
  const int from = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
  const int to = new_socket();
  const sockaddr_in address = loopback(target_port_);
  if (::connect(to, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    ::close(from);
    ::close(to);
    return;
  }
  wires_.push_back({from, to});
  wires_.push_back({to, from});
}

bool Relay::carry(const Wire& wire) const {
  std::array<char, 65'536> buffer;  // NOLINT: filled by recv.
  const ssize_t size =
      ::recv(wire.from, buffer.data(), is_narrow_ ? kNarrowBytesATurn : buffer.size(), 0);
  return size > 0 &&
         ::send(wire.to, buffer.data(), static_cast<std::size_t>(size), MSG_NOSIGNAL) == size;
}

}  // namespace godwit::peer::test
