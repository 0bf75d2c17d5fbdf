// Compares the name of a node with a name in its certificate.
//
// gRPC checks the certificate of the node that is dialed, and the roster checks that of the node
// that dials. Both have to reach the same verdict, or a node is accepted in one direction only. So
// this function follows the rules of gRPC:
//
// - An IP address has to be equal.
// - DNS names are compared without regard to letter case or to a final dot.
// - "*.example.org" stands for exactly one label in front of at least two others.
//
// The function is pure, and any thread may call it.
#pragma once

#include <string_view>

namespace godwit::peer {

[[nodiscard]] bool certifies(std::string_view certified, std::string_view host);

}  // namespace godwit::peer
