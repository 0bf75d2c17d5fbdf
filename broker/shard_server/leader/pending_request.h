// A PendingRequest is what a leader remembers about a request from its arrival to its reply.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "broker/shard_server/common/request.h"
#include "broker/shard_server/leader/attached_processes.h"

namespace godwit::shard_server {

// The conditions that must hold, after a command is applied, before its requester gets Done.
struct Goal {
  // A batch of retained messages is done when this session's queue is empty again, so that the
  // reader of those messages is no faster than the client. It is also done when its connection
  // ends.
  std::optional<records::Owned> fills;
  // A PUBREL or QoS 2 PUBLISH from a shard client is done when the shard has answered it, because a
  // shard client resends only requests that are not done.
  struct Exchange {
    records::Owned by;
    mqtt::PacketId packet_id;
    bool is_release;
  };
  std::optional<Exchange> exchange;
  // An Open from a shard client is done when this connection has been told the result, for the
  // same reason (AttachedProcess::pending_opens).
  std::optional<records::ConnectionNumber> opens;
  // A SUBSCRIBE or UNSUBSCRIBE of this session is done when every node knows the change and the
  // session's earlier ones are done.
  std::optional<records::SessionNumber> routes;
  std::vector<ShardId> groups;  // These shards must also know their group's new member.
  // An AwaitArrival is done when its messages have reached their destinations (P-24).
  struct Arrival {
    std::vector<records::OutboxDone> last;  // The sequences are set when the command is applied.
    records::SessionNumber session;
    mqtt::PacketId packet_id;
  };
  std::optional<Arrival> arrival;
  bool has_time = false;  // Nobody waits for the Done.
};

struct PendingRequest {
  NodeId node;  // 0 means that a front of this process asked directly.
  ThreadIndex thread;
  Registration registration = 0;
  Token token;                               // 0 if no requester waits for a reply.
  std::optional<std::uint64_t> client_hash;  // Set if the request is an Open.
  Goal goal;

  // Reports that the outcome is unknown. A shard client gets no reply: it asks the next leader.
  void abandon(Answers& answers) const {
    if (token != Token() && node == NodeId()) {
      answers.tell(thread, Refused{token, Refusal::kUnavailable});
    }
  }
};

}  // namespace godwit::shard_server
