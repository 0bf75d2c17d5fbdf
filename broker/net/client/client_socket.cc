#include "broker/net/client/client_socket.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <future>
#include <memory>
#include <system_error>
#include <thread>
#include <vector>

#include "broker/net/sockets/poll_timeout.h"

namespace godwit::net {
namespace {

struct FreeAddresses {
  void operator()(addrinfo* list) const { freeaddrinfo(list); }
};
using Addresses = std::unique_ptr<addrinfo, FreeAddresses>;

std::unexpected<Error> refuse(const ServerAddress& server, std::string_view why) {
  const std::string from = server.from.empty() ? "" : " from " + server.from;
  return fail(Error{"cannot connect to " + address_text(server) + from + ": " + std::string(why)});
}

std::string connect_error_text(int error) { return std::generic_category().message(error); }

Result<Addresses> resolve(const ServerAddress& server, const std::string& host,
                          std::uint16_t port_number) {
  addrinfo hints{};
  hints.ai_family = AF_UNSPEC;
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_NUMERICSERV;
  addrinfo* list = nullptr;
  const std::string port = std::to_string(port_number);
  if (const int failed = getaddrinfo(host.c_str(), port.c_str(), &hints, &list); failed != 0) {
    return refuse(server, failed == EAI_SYSTEM ? connect_error_text(errno) : gai_strerror(failed));
  }
  return Addresses(list);
}

// The resolver cannot be interrupted, so it runs on a thread that may outlive the caller.
Result<Addresses> resolve_aside(const ServerAddress& server, const Clock& clock,
                                const ConnectWait& wait) {
  constexpr auto kLook = std::chrono::milliseconds(5);
  std::packaged_task<Result<Addresses>()> lookup(
      [server] { return resolve(server, server.host, server.port); });
  auto answer = lookup.get_future();
  try {
    std::thread(std::move(lookup)).detach();
  } catch (const std::system_error& error) {
    return refuse(server, error.what());
  }
  while (answer.wait_for(kLook) != std::future_status::ready) {
    if (pollfd none{.fd = -1, .events = 0, .revents = 0}; !wait(none, clock.now() + kLook)) {
      return refuse(server, connect_error_text(ECANCELED));
    }
  }
  return answer.get();
}

struct Patience {
  const Clock& clock;
  Instant deadline;
  const ConnectWait& wait;
};

// Returns 0 once the socket is connected, or else the error number.
int await_connected(int descriptor, const Patience& patience) {
  const auto& [clock, deadline, wait] = patience;
  while (true) {
    pollfd entry{.fd = descriptor, .events = POLLOUT, .revents = 0};
    if (wait) {
      if (!wait(entry, deadline)) {
        return ECANCELED;
      }
    } else if (poll(&entry, 1, poll_timeout(clock.now(), deadline)) < 0 && errno != EINTR) {
      return errno;
    }
    if (entry.revents != 0) {
      int error = 0;
      socklen_t size = sizeof(error);
      return getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : errno;
    }
    if (clock.now() >= deadline) {
      return ETIMEDOUT;
    }
  }
}

// Binds the socket to the first address of its family in the list. Returns 0 or the error.
int bind_local(int descriptor, int family, const addrinfo* list) {
  for (const addrinfo* local = list; local != nullptr; local = local->ai_next) {
    if (local->ai_family == family) {
      return ::bind(descriptor, local->ai_addr, local->ai_addrlen) == 0 ? 0 : errno;
    }
  }
  return EAFNOSUPPORT;
}

// Returns 0 and sets `result`, or returns the error number. `local` may be null.
int try_address(const addrinfo& address, const addrinfo* local, const Patience& patience,
                OwnedSocket& result) {
  OwnedSocket socket(::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0),
                     nullptr);
  if (!socket) {
    return errno;
  }
  const int descriptor = socket.descriptor();
  if (local != nullptr) {
    if (const int failed = bind_local(descriptor, address.ai_family, local); failed != 0) {
      return failed;
    }
  }
  if (connect(descriptor, address.ai_addr, address.ai_addrlen) != 0) {
    if (errno != EINPROGRESS && errno != EINTR) {
      return errno;
    }
    if (const int failed = await_connected(descriptor, patience); failed != 0) {
      return failed;
    }
  }
  // TCP_NODELAY sends small packets at once. If setting it fails, they are only delayed.
  const int on = 1;
  static_cast<void>(setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)));
  result = std::move(socket);
  return 0;
}

}  // namespace

std::string address_text(const ServerAddress& server) {
  const std::string port = ':' + std::to_string(server.port);
  const bool is_ipv6 = server.host.contains(':');
  return is_ipv6 ? '[' + server.host + ']' + port : server.host + port;
}

Result<OwnedSocket> connect_to(const ServerAddress& server, const Clock& clock, Instant deadline,
                               const ConnectWait& wait) {
  const auto addresses =
      wait ? resolve_aside(server, clock, wait) : resolve(server, server.host, server.port);
  if (!addresses) {
    return fail(addresses.error());
  }
  const auto local = server.from.empty() ? Result<Addresses>() : resolve(server, server.from, 0);
  if (!local) {
    return fail(local.error());
  }
  std::vector<const addrinfo*> left;
  for (const addrinfo* address = addresses->get(); address != nullptr; address = address->ai_next) {
    left.push_back(address);
  }
  int failed = EADDRNOTAVAIL;
  for (std::size_t i = 0; i < left.size() && failed != ECANCELED; ++i) {
    const Instant now = clock.now();
    const auto share = (std::max(deadline, now) - now) / static_cast<int>(left.size() - i);
    OwnedSocket socket;
    const int error = try_address(*left[i], local->get(), {clock, now + share, wait}, socket);
    if (error == 0) {
      return socket;
    }
    // A wrong address family is less informative than any other error.
    failed = i == 0 || error != EAFNOSUPPORT ? error : failed;
  }
  return refuse(server, connect_error_text(failed));
}

Result<std::vector<std::string>> addresses_of(const ServerAddress& server, const Clock& clock,
                                              const ConnectWait& wait) {
  const auto list = resolve_aside(server, clock, wait);
  if (!list) {
    return fail(list.error());
  }
  std::vector<std::string> addresses;
  for (const addrinfo* one = list->get(); one != nullptr; one = one->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), NI_MAXHOST, nullptr, 0,
                    NI_NUMERICHOST) == 0) {
      addresses.emplace_back(text.data());
    }
  }
  return addresses;
}

}  // namespace godwit::net
