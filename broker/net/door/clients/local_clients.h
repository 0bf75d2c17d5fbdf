// LocalClients owns the clients of a door, and chooses the one that serves a request.
//
// Publishes share a client if they have the same credentials, listener and host, whatever their
// connection is: a load balancer sends the requests of several users over one connection. The
// requests to a queue share a client in the same way. Any other request has a client of its own.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>

#include "base/encoding/siphash.h"
#include "broker/net/door/clients/local_client.h"

namespace godwit::net {

class LocalClients {
 public:
  // This function drops the password check of a client that has gone.
  using Withdraw = std::function<void(front::ConnectionId)>;
  LocalClients(DoorContext& context, front::Front& front, const HashKey& id_key, Withdraw withdraw)
      : context_(context), front_(front), id_key_(id_key), withdraw_(std::move(withdraw)) {}

  [[nodiscard]] Result<LocalClient*, DoorProblem> for_request(DoorConnection& caller,
                                                              std::string_view authorization);
  // Returns null if the client has gone.
  [[nodiscard]] LocalClient* find(front::ConnectionIndex index);
  // Frees a client whose connection the front has closed.
  void remove(front::ConnectionIndex index);
  // Frees a client that has disconnected, without waiting for the front.
  void hang_up(front::ConnectionIndex index, front::Turn& turn);
  void sweep();
  [[nodiscard]] bool empty() const { return all_.empty(); }

 private:
  using Shared = std::map<std::string, front::ConnectionIndex, std::less<>>;
  struct Entry {
    std::unique_ptr<LocalClient> client;
    Shared::iterator shared;  // It is the end if no further request finds the client.
  };

  void make_key(DoorConnection& caller, std::string_view authorization);
  void complete(client::ClientSettings& settings, DoorConnection& caller);

  DoorContext& context_;
  front::Front& front_;
  const HashKey id_key_;
  const Withdraw withdraw_;
  std::unordered_map<std::uint32_t, Entry> all_;  // The key is the index in the front.
  Shared shared_;
  std::string key_;
  std::uint64_t made_ = 0;
};

}  // namespace godwit::net
