// An OwnedSocket is a connected socket that closes itself and counts toward the connection limit.
#pragma once

#include <atomic>
#include <cstdint>
#include <utility>

namespace godwit::net {

// Counts the client connections of the process, up to `connections_max`. Thread: any.
class ConnectionLimit {
 public:
  explicit ConnectionLimit(std::uint32_t connections_max) : max_(connections_max) {}
  ConnectionLimit(const ConnectionLimit&) = delete;
  ConnectionLimit& operator=(const ConnectionLimit&) = delete;

  [[nodiscard]] bool try_take() {
    if (taken_.fetch_add(1, std::memory_order_relaxed) < max_) {
      return true;
    }
    give_back();
    return false;
  }
  void give_back() { taken_.fetch_sub(1, std::memory_order_relaxed); }
  [[nodiscard]] std::uint32_t taken() const { return taken_.load(std::memory_order_relaxed); }

 private:
  const std::uint32_t max_;
  std::atomic<std::uint32_t> taken_{0};
};

// Owns a descriptor and one count of the limit. The limit outlives the socket. The socket may move
// between threads.
class OwnedSocket {
 public:
  OwnedSocket() = default;
  // `limit` may be null; otherwise the caller has counted this socket with `try_take`.
  OwnedSocket(int descriptor, ConnectionLimit* limit) : limit_(limit), descriptor_(descriptor) {}
  OwnedSocket(OwnedSocket&& other) noexcept
      : limit_(std::exchange(other.limit_, nullptr)),
        descriptor_(std::exchange(other.descriptor_, -1)) {}
  OwnedSocket& operator=(OwnedSocket&& other) noexcept {
    OwnedSocket old(std::move(*this));
    std::swap(limit_, other.limit_);
    std::swap(descriptor_, other.descriptor_);
    return *this;
  }
  ~OwnedSocket();

  [[nodiscard]] int descriptor() const { return descriptor_; }
  [[nodiscard]] explicit operator bool() const { return descriptor_ >= 0; }
  // Asks the kernel whether the peer has closed or reset the connection, without reading input.
  [[nodiscard]] bool is_closed_by_peer() const;

 private:
  ConnectionLimit* limit_ = nullptr;
  int descriptor_ = -1;
};

}  // namespace godwit::net
