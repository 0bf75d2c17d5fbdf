#include "broker/admin/api/routes/lookup.h"

#include <utility>

#include "broker/admin/agent/scans.h"
#include "broker/admin/api/cluster/shard_reader.h"

namespace godwit::admin {

Outcome<Lookup> look_up(const Call& call, const LookQuestion& question) {
  Gathered<LookReply> gathered = call.ask(question);
  Lookup found{.missing = std::move(gathered.missing)};
  for (auto& [node, reply] : gathered.replies) {
    for (const auto field : {&LookReply::closed, &LookReply::refused}) {
      if (reply.*field) {
        (reply.*field)->node = node;
        keep_later(found.fronts.*field, std::move(reply.*field));
      }
    }
    // A node's own clients do not miss what it fails to send.
    found.fronts.link_drops.node_full |= reply.link_drops.node_full && !reply.connection;
    // During a takeover two nodes may have a connection. The newer one counts.
    const std::optional<session::ConnectionFacts>& known = found.fronts.connection;
    if (reply.connection && reply.in_front &&
        (!known || reply.connection->connected_seconds < known->connected_seconds)) {
      reply.connection->node = node;
      reply.in_front->session.node = node;
      found.fronts.connection = std::move(reply.connection);
      found.fronts.in_front = std::move(reply.in_front);
      found.fronts.is_over_budget = reply.is_over_budget;
      found.fronts.link_drops.overtaken = reply.link_drops.overtaken;
    }
  }
  auto in_shard = ShardReader(call).ask(call.visits().shard_of(question.client_id).value(),
                                        HoldingQuestion{question});
  if (!in_shard) {
    return fail(std::move(in_shard.error()));
  }
  found.in_shard = *std::move(in_shard);
  call.note_if_behind(found.missing);
  return found;
}

std::unexpected<Problem> no_such_client(const std::vector<Missing>& missing) {
  if (missing.empty()) {
    return problem(kNotFound, "No client with this id is connected or has a session.");
  }
  return problem(kUnavailable,
                 "The client is not found, but a part is missing." + sentences_about(missing));
}

Outcome<Addressee> addressee_of(const Call& call, const std::string& client_id) {
  const ShardId home = call.visits().shard_of(client_id);
  const auto current = call.has_caught_up()
                           ? Outcome<void>()
                           : call.visits().catch_up(call.host().now() + kAnswerTime, home);
  if (!current) {
    return problem(kUnavailable, "Nothing is changed. This node may be behind the cluster. " +
                                     current.error().detail);
  }
  return ShardReader(call, true).ask(home.value(), AddresseeQuestion{client_id});
}

Outcome<void> require_no_connector(const Call& call, const std::string& client_id) {
  const auto holder =
      client_id.starts_with(mqtt::kConnectorPrefix) ? addressee_of(call, client_id) : Addressee();
  if (holder && holder->is_connector()) {
    return problem(kRefused,
                   "This session belongs to the connectors. `connectors pause` stops one, "
                   "`connectors remove` discards its backlog, and `dead clear` the dead letters.");
  }
  return holder ? Outcome<void>() : fail(holder.error());
}

}  // namespace godwit::admin
