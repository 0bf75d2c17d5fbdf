#include "broker/admin/api/connectors/reservation.h"

#include <fmt/format.h>

#include "broker/admin/api/connectors/survey.h"
#include "broker/admin/api/routes/lookup.h"
#include "broker/admin/api/routes/publishing.h"

namespace godwit::admin {
namespace {

// A StoredThing describes something that a client has stored.
using StoredThing = std::optional<std::string>;

Outcome<StoredThing> find_retained_below(const Call& call, const std::string& prefix) {
  std::vector<session::MessageFacts> found;
  for (std::uint16_t thread = 0; thread < call.host().shape().front_count; ++thread) {
    front::Directory::RetainedRead read{prefix + "+/#", 1};
    for (bool has_more = true; has_more && found.empty();) {
      const auto visited =
          call.visits().front(ThreadIndex(thread), [&](front::Front& front, front::Turn& turn) {
            has_more = front.directory(turn).read_retained(read, found);
          });
      if (!visited) {
        return fail(visited.error());
      }
    }
  }
  return found.empty() ? StoredThing() : "the retained message " + found.front().topic;
}

// The node must have caught up.
Outcome<void> require_unused_prefix(const Call& call, const std::string& prefix) {
  Outcome<StoredThing> found = find_retained_below(call, prefix);
  ShardReader shards(call, true);
  for (std::uint16_t shard = 0; shard < call.host().shape().shard_count && found && !*found;
       ++shard) {
    found = shards.ask(shard, PrefixQuestion{prefix});
  }
  if (found && *found) {
    return problem(kRefused,
                   fmt::format("The broker needs the topics below {} for this, but {} uses them. "
                               "Move the clients to other topics, and remove what is stored there.",
                               prefix, **found));
  }
  return found ? Outcome<void>() : fail(found.error());
}

Outcome<void> store_prefix(const Call& call, const std::string& prefix) {
  const Publication record{.topic = StoredAccess::key_of(kPrefixRecord, prefix),
                           .payload = StoredAccess::value_of({prefix, ""}),
                           .retain = true};
  auto stored = publish_all(call, front::kOwnTenant, {record});
  if (stored) {
    // A node that does not answer learns of the record from its shard.
    static_cast<void>(call.ask(RecordQuestion{record.topic, record.payload}));
  }
  return stored;
}

// Returns whether the connector has its session already.
Outcome<bool> check_client_id(const Call& call, const std::string& client_id) {
  const auto holder = addressee_of(call, client_id);
  if (!holder) {
    return fail(holder.error());
  }
  if (holder->session != 0 && !holder->is_connector()) {
    return problem(kRefused, connector::describe_taken_id(client_id));
  }
  return holder->is_connector();
}

}  // namespace

Outcome<void> reserve_for_dead_letters(const Call& call) {
  const std::string prefix(mqtt::kDeadPrefix);
  if (call.host().access()->stored.reserves(prefix)) {
    return {};
  }
  const auto has_queue = check_client_id(call, std::string(mqtt::kDeadLetterSession));
  if (!has_queue) {
    return fail(has_queue.error());
  }
  // Version 0.3.0 has made the queue without a record.
  const auto unused = *has_queue ? Outcome<void>() : require_unused_prefix(call, prefix);
  return unused ? store_prefix(call, prefix) : unused;
}

Outcome<void> reserve_for_connector(const Call& call, const std::string& name) {
  const auto checked = check_client_id(call, session_of_connector(name));
  return checked ? reserve_for_dead_letters(call) : fail(checked.error());
}

}  // namespace godwit::admin
