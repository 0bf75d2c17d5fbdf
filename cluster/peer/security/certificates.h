// This node's certificate and key, and the CA that it trusts. They may be renewed at any time: new
// connections use the new ones, and existing connections stay. Private to the room.
//
// Thread: any.
#pragma once

#include <grpcpp/security/credentials.h>
#include <grpcpp/security/server_credentials.h>
#include <memory>
#include <mutex>

#include "cluster/peer/ports/settings.h"

namespace godwit::peer {

class Certificates {
 public:
  // Before the first call there are no certificates, and connections (loopback only) have no TLS.
  void renew(Tls tls);

  // Returns the credentials for one connection to another node.
  [[nodiscard]] std::shared_ptr<grpc::ChannelCredentials> for_dialing() const;
  // Returns the credentials for a server, which must not outlive this object.
  [[nodiscard]] std::shared_ptr<grpc::ServerCredentials> for_listening();

  // gRPC calls this before each server handshake. Returns null if unchanged since the last call.
  [[nodiscard]] std::shared_ptr<const Tls> take_news();

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const Tls> tls_;
  std::shared_ptr<const Tls> taken_;
};

}  // namespace godwit::peer
