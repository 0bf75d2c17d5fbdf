#include "broker/access/secret_bytes.h"

#include <cstring>

namespace godwit::access {

SecretBytes::~SecretBytes() {
  // The compiler would remove a memset, because nothing reads the memory afterwards.
  if (!bytes_.empty()) {
    explicit_bzero(bytes_.data(), bytes_.size());
  }
}

}  // namespace godwit::access
