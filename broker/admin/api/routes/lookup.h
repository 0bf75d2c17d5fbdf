// A Lookup is all that the cluster knows of one client id: its connection from whichever node has
// it, and its session from a replica of the shard.
#pragma once

#include <optional>
#include <vector>

#include "broker/admin/agent/questions/shard_questions.h"
#include "broker/admin/api/call.h"

namespace godwit::admin {

struct Lookup {
  LookReply fronts;  // The replies of all nodes are merged here.
  std::optional<Holding> in_shard;
  std::vector<Missing> missing;

  // Returns the holder of subscriptions and queue, or null if there is no session.
  [[nodiscard]] const Holding* holding() const {
    const std::optional<Holding>& in_front = fronts.in_front;
    if (in_front && (in_front->holds_state || !in_shard)) {
      return &*in_front;
    }
    return in_shard ? &*in_shard : nullptr;
  }
  // Returns the holder whose login and rules decide: the client's own node if it is connected.
  [[nodiscard]] const Holding* judge() const {
    return fronts.in_front ? &*fronts.in_front : holding();
  }
};

[[nodiscard]] Outcome<Lookup> look_up(const Call& call, const LookQuestion& question);

// Returns kNotFound, or kUnavailable if a missing node may have the client.
[[nodiscard]] std::unexpected<Problem> no_such_client(const std::vector<Missing>& missing);

// Reads the stored session with this client id, as it is after all that was acknowledged.
[[nodiscard]] Outcome<Addressee> addressee_of(const Call& call, const std::string& client_id);
// Refuses the client id of a connector's session.
[[nodiscard]] Outcome<void> require_no_connector(const Call& call, const std::string& client_id);

}  // namespace godwit::admin
