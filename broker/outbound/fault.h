// A Fault says why a server cannot be used now.
#pragma once

#include <cstdint>
#include <string>

namespace godwit::outbound {

struct Fault {
  std::string text;  // This sentence is for the operator, and has no secret.
  // A person has to act, as after 401 or a wrong certificate. The longest pause follows.
  bool is_lasting = false;
  std::uint32_t pause_seconds_least = 0;  // The server has asked for this.
};

}  // namespace godwit::outbound
