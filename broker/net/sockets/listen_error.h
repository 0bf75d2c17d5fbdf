// The reason why listening on an address has failed.
#pragma once

#include <string>

namespace godwit::net {

struct ListenError {
  std::string text;  // "cannot listen on [::1]:1883: Address already in use"
  // The machine does not have this address or its family. That is acceptable if the address is one
  // of several that a name resolves to.
  bool no_such_address = false;
  bool taken = false;  // Another socket already listens on the address.
  bool is_udp = false;
};

}  // namespace godwit::net
