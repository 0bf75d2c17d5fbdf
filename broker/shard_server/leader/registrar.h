// The Registrar decides Opens without a log entry where it can, and holds the registered clients:
// clean clients that the leader of a shard knows only in memory (P-12). They are connected to some
// node and have no session in the shard. Most connect, publish and disconnect without any entry.
//
//   CONNECT ──► registered ──► gone
//                    └──► SUBSCRIBE, QoS 2, or another CONNECT with its client id: a session
//
// A registered client takes about 250 bytes. The client's node keeps a copy of this data
// (client/shard_client.h) and sends it to the next leader.
//
// Owned by a leadership, used on its thread. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "broker/records/peers/peer_batch.h"
#include "broker/shard_server/leader/leader_rules.h"
#include "broker/shard_server/leader/proposals.h"
#include "broker/shard_server/replica/shard_replica.h"

namespace godwit::shard_server {

// Returns true if the connection of `open` has the session already.
[[nodiscard]] bool is_open(const records::Open& open, const shard::DurableSession& there);

class Registrar {
 public:
  Registrar(const ServerIdentity& identity, const LeaderRules& rules, const ShardReplica& replica,
            AttachedProcesses& processes, Proposals& proposals, records::CutoffTable& cutoffs)
      : identity_(identity),
        rules_(rules),
        replica_(replica),
        processes_(processes),
        proposals_(proposals),
        cutoffs_(cutoffs) {}

  // Returns true if the attachment exists and is not being ended.
  [[nodiscard]] bool may_open(records::Attachment attachment) const {
    return replica_.shard().lanes().attached(attachment) && !processes_.is_lost(attachment);
  }
  // Decides an Open, or returns nothing if the log has to decide. `there` is the client's existing
  // session, or null. `has_lease` means that no other node can lead at present.
  [[nodiscard]] std::optional<records::SessionEvent> answer_of(const records::Open& open,
                                                               const shard::DurableSession* there,
                                                               NodeId asker, bool has_lease);
  // Returns the user who has this client id, if that is another user who can no longer log in.
  [[nodiscard]] std::optional<std::string> gone_user_of(const records::Open& open,
                                                        const shard::DurableSession* there) const;
  // Notes that an Open is about to be queued for the log. Another connection that is registered
  // under the same client id gets a session first.
  void begin_open(const records::Open& open);
  // Notes that the entry with such an Open is applied.
  void end_open(std::uint64_t client_hash) { opening_.erase(opening_.find(client_hash)); }
  [[nodiscard]] std::size_t opens_under_way() const { return opening_.size(); }

  // Takes the clients that the former leader had registered for the newly attached process of
  // `node`. That process is told about each client that has a session or another connection by now.
  void take_over(NodeId node, std::vector<records::Open> clients, Answers& answers);
  // Removes a client that has disconnected, unless a newer connection of it is registered by now.
  void leave(const records::Unregistered& client);
  // Removes all clients of a node, because the end of its attachment is proposed.
  void lose(NodeId node);
  // Notes that Opens are decided from now on, although some nodes may not have named their clients.
  void go_on_without_reports();

 private:
  struct Client {
    NodeId node;
    records::Open open;  // The command that opens its session, if it ever needs one.
  };

  [[nodiscard]] const Client* find(std::uint64_t client_hash) const;
  void leave(NodeId node);
  [[nodiscard]] records::Epoch next_epoch() const;
  // Cuts off the registered clients of these nodes, and empties the set.
  void cut_off(std::set<NodeId>& nodes);
  // Returns whether the Open is resent, and its client has connected again since.
  [[nodiscard]] bool is_overtaken(const records::Open& open,
                                  const shard::DurableSession* there) const;
  // Registers a client, replacing any other connection with the same client id.
  void add(NodeId node, records::Open open);
  // Registers the client and returns its epoch, or 0 if it cannot be registered.
  [[nodiscard]] records::Epoch register_client(const records::Open& open, NodeId node,
                                               bool has_lease);
  // Tells `node`, which still counts this client as registered, that the client has a session or
  // was taken over.
  void displace(NodeId node, const records::Open& open, Answers& answers) const;

  const ServerIdentity& identity_;
  const LeaderRules& rules_;
  const ShardReplica& replica_;
  AttachedProcesses& processes_;
  Proposals& proposals_;
  records::CutoffTable& cutoffs_;
  // These nodes may have registered clients that are not in `clients_`.
  std::set<NodeId> unreported_;
  std::set<NodeId> lost_;
  access::SharedGrants grants_;
  std::unordered_map<std::uint64_t, Client> clients_;  // By the hash of the client id.
  records::Epoch last_epoch_;                          // Epoch of the newest registered client.
  std::unordered_multiset<std::uint64_t> opening_;     // Hashes of clients whose Open is under way.
};

}  // namespace godwit::shard_server
