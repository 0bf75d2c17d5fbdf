// These functions create the connections between nodes. credentials.cc has all gRPC settings, with
// their reasons. They are private to the room.
#pragma once

#include <grpcpp/channel.h>
#include <grpcpp/server_builder.h>
#include <memory>
#include <string>

#include "base/result.h"
#include "cluster/peer/ports/settings.h"
#include "cluster/peer/security/certificates.h"

namespace godwit::peer {

// Creates a connection that shares nothing with others, so it resolves the name again.
[[nodiscard]] std::shared_ptr<grpc::Channel> dial(const Settings& settings,
                                                  const Certificates& certificates,
                                                  const std::string& address);

// `port` is set when the server has started; 0 means that it cannot listen on the address.
void listen(grpc::ServerBuilder& builder, const Settings& settings, Certificates& certificates,
            int* port);

}  // namespace godwit::peer
