// SecretBytes holds a password in transit and overwrites it before the memory is freed.
//
// The owner's thread uses it. It can be moved or copied; each copy is wiped too.
#pragma once

#include <utility>

#include "base/bytes.h"

namespace godwit::access {

class SecretBytes {
 public:
  SecretBytes() = default;
  // Takes over the memory of `bytes`. The caller must wipe any copies that it made before.
  SecretBytes(Bytes&& bytes) : bytes_(std::move(bytes)) {}  // NOLINT(google-explicit-constructor)
  explicit SecretBytes(ByteView bytes) : bytes_(bytes.begin(), bytes.end()) {}
  SecretBytes(const SecretBytes&) = default;
  SecretBytes(SecretBytes&& other) noexcept : bytes_(std::exchange(other.bytes_, {})) {}
  SecretBytes& operator=(SecretBytes other) noexcept {
    bytes_.swap(other.bytes_);
    return *this;
  }
  ~SecretBytes();

  [[nodiscard]] ByteView view() const { return bytes_; }

 private:
  Bytes bytes_;
};

}  // namespace godwit::access
