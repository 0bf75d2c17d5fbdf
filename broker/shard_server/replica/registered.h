// Holds the registered clients: clean clients that the leader of a shard knows only in memory
// (P-12). They are connected to some node and have no session in the shard. Most connect, publish
// and disconnect without any log entry.
//
//   CONNECT ──► registered ──► gone
//                    └──► SUBSCRIBE, QoS 2, or another CONNECT with its client id: a session
//
// A registered client takes about 250 bytes. The client's node keeps a copy of this data
// (shard_client.h) and sends it to the next leader.
//
// Owned by a shard replica, used on its thread. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>
#include <utility>

#include "broker/records/commands/command.h"

namespace godwit::shard_server {

class Registered {
 public:
  struct Client {
    NodeId node;
    records::Open open;  // The command that opens its session, if it ever needs one.
  };

  // Finds a client by the hash of its client id. Returns null if it is not registered.
  [[nodiscard]] const Client* find(std::uint64_t client_hash) const {
    const auto found = all_.find(client_hash);
    return found == all_.end() ? nullptr : &found->second;
  }
  // Registers a client, replacing any other connection with the same client id.
  void add(NodeId node, records::Open open) {
    const std::uint64_t client_hash = open.client_hash;
    all_.insert_or_assign(client_hash, Client{node, std::move(open)});
  }
  // Removes the client and returns it. Returns nothing if it was not registered.
  [[nodiscard]] std::optional<Client> take(std::uint64_t client_hash) {
    auto found = all_.extract(client_hash);
    return found ? std::optional(std::move(found.mapped())) : std::nullopt;
  }
  // Removes the client, unless a newer connection of it is registered by now.
  void leave(std::uint64_t client_hash, records::Epoch epoch) {
    if (const Client* client = find(client_hash);
        client != nullptr && client->open.registered == epoch) {
      all_.erase(client_hash);
    }
  }
  void leave(NodeId node) {
    std::erase_if(all_, [&](const auto& one) { return one.second.node == node; });
  }
  void clear() { all_.clear(); }

 private:
  std::unordered_map<std::uint64_t, Client> all_;
};

}  // namespace godwit::shard_server
