#include "tests/bench/floor/copies.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace godwit::bench {
namespace {

constexpr std::size_t kLengthBytes = sizeof(std::size_t);
constexpr std::size_t kFirstReadBytes = std::size_t{64} * 1024;

void require(bool has_worked, const char* what) {
  if (!has_worked) {
    std::perror(what);
    std::_Exit(1);
  }
}

int open_copy(const std::string& directory, std::size_t number) {
  const std::string path = directory + "/copy-" + std::to_string(number);
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  require(file >= 0, "floor_relay: open");
  return file;
}

void write_all(int fd, std::span<const std::uint8_t> bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(fd, bytes.data(), bytes.size());
    require(written > 0, "floor_relay: write");
    bytes = bytes.subspan(static_cast<std::size_t>(written));
  }
}

void append_synced(int file, std::span<const std::uint8_t> entry) {
  write_all(file, entry);
  require(::fdatasync(file) == 0, "floor_relay: fdatasync");
}

// A socketpair(2) would be cheaper than what connects the nodes of a cluster.
std::array<int, 2> tcp_pair() {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  auto* name = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  const int listener = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int near = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  require(::bind(listener, name, size) == 0 && ::listen(listener, 1) == 0 &&
              ::getsockname(listener, name, &size) == 0 && ::connect(near, name, size) == 0,
          "floor_relay: connect");
  const std::array<int, 2> ends{near, ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC)};
  ::close(listener);
  const int on = 1;
  for (const int end : ends) {
    require(::setsockopt(end, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0, "floor_relay: link");
  }
  return ends;
}

// Only one entry is under way at a time, so a read never takes a part of the next.
std::span<const std::uint8_t> receive_entry(int link, std::vector<std::uint8_t>& buffer) {
  std::size_t length = kLengthBytes;
  for (std::size_t filled = 0; filled < length;) {
    const ssize_t received = ::recv(link, buffer.data() + filled, buffer.size() - filled, 0);
    if (received <= 0) {
      std::_Exit(0);  // The relay has ended.
    }
    filled += static_cast<std::size_t>(received);
    if (filled >= kLengthBytes) {
      std::memcpy(&length, buffer.data(), kLengthBytes);
    }
    if (length > buffer.size()) {
      buffer.resize(length);
    }
  }
  return {buffer.data(), length};
}

[[noreturn]] void follow(int link, int file) {
  std::vector<std::uint8_t> buffer(kFirstReadBytes);
  for (;;) {
    append_synced(file, receive_entry(link, buffer));
    write_all(link, std::array<std::uint8_t, 1>{});
  }
}

}  // namespace

Copies::Copies(const std::string& directory)
    : file_(open_copy(directory, 0)), entry_(kLengthBytes) {
  for (std::size_t i = 0; i < followers_.size(); ++i) {
    const auto [near, far] = tcp_pair();
    const pid_t child = ::fork();
    require(child >= 0, "floor_relay: fork");
    if (child == 0) {
      ::close(near);
      follow(far, open_copy(directory, i + 1));
    }
    ::close(far);
    followers_[i] = near;
  }
}

void Copies::keep(std::span<const std::uint8_t> publish, bool /*waits*/) {
  entry_.insert(entry_.end(), publish.begin(), publish.end());
}

void Copies::commit() {
  const std::size_t length = entry_.size();
  if (length == kLengthBytes) {
    return;
  }
  std::memcpy(entry_.data(), &length, kLengthBytes);
  for (const int follower : followers_) {
    write_all(follower, entry_);
  }
  append_synced(file_, entry_);
  for (const int follower : followers_) {
    std::uint8_t answer = 0;
    require(::recv(follower, &answer, 1, 0) == 1, "floor_relay: a follower has ended");
  }
  entry_.resize(kLengthBytes);
}

}  // namespace godwit::bench
