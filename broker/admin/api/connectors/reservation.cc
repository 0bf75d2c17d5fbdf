#include "broker/admin/api/connectors/reservation.h"

#include <fmt/format.h>

#include "broker/admin/api/connectors/survey.h"
#include "broker/admin/api/routes/lookup.h"
#include "broker/admin/api/routes/publishing.h"
#include "broker/admin/api/routes/retained_routes.h"

namespace godwit::admin {
namespace {

// A StoredThing describes something that a client has stored.
using StoredThing = std::optional<std::string>;

Outcome<StoredThing> find_retained_below(const Call& call, const std::string& prefix) {
  for (RetainedCursor at; at.front < call.host().shape().front_count;) {
    const auto found = read_retained(call, {prefix + "+/#", 1}, at);
    if (!found) {
      return fail(found.error());
    }
    if (!found->empty()) {
      return "the retained message " + found->front().topic;
    }
  }
  return StoredThing();
}

Outcome<void> require_caught_up(const Call& call, std::optional<ShardId> only = {}) {
  const auto current = call.visits().catch_up(call.host().now() + kAnswerTime, only);
  if (current) {
    return {};
  }
  return problem(kUnavailable, "This node may be behind the cluster. " + current.error().detail);
}

Outcome<StoredThing> find_stored_below(const Call& call, const std::string& prefix) {
  if (const auto current = require_caught_up(call); !current) {
    return fail(current.error());
  }
  Outcome<StoredThing> found = find_retained_below(call, prefix);
  ShardReader shards(call, true);
  for (std::uint16_t shard = 0; shard < call.host().shape().shard_count && found && !*found;
       ++shard) {
    found = shards.ask(shard, PrefixQuestion{prefix});
  }
  return found;
}

Outcome<void> require_unused_prefix(const Call& call, const std::string& prefix) {
  Outcome<StoredThing> found = find_stored_below(call, prefix);
  if (found && !*found) {
    // A will or a QoS 2 message may have moved into a queue that the first round had passed.
    found = find_stored_below(call, prefix);
  }
  if (found && *found) {
    return problem(kRefused,
                   fmt::format("The broker needs the topics below {} for this, but {} uses them. "
                               "Move the clients to other topics, and remove what is stored there.",
                               prefix, **found));
  }
  return found ? Outcome<void>() : fail(found.error());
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

// Returns what the nodes say about the record.
Outcome<Gathered<RecordReply>> reserve_for_dead_letters(const Call& call) {
  const std::string prefix(mqtt::kDeadPrefix);
  const Publication record{.topic = StoredAccess::key_of(kPrefixRecord, prefix),
                           .payload = StoredAccess::value_of({prefix, ""}),
                           .retain = true};
  if (const auto access = call.host().access(); !access->stored.reserves(prefix)) {
    const auto has_queue = check_client_id(call, std::string(mqtt::kDeadLetterSession));
    if (!has_queue) {
      return fail(has_queue.error());
    }
    // Version 0.3.0 guards the topics without a record, and cannot search.
    const bool is_guarded = *has_queue || access->policy->has_dead_letters();
    const auto unused = is_guarded ? Outcome<void>() : require_unused_prefix(call, prefix);
    if (auto stored = unused ? publish_all(call, kOwnTenant, {record}) : unused; !stored) {
      return fail(stored.error());
    }
  }
  return call.ask(RecordQuestion{record.topic, record.payload});
}

// A node that does not answer learns of the record from its shard, as it does of a rule.
Outcome<bool> reserve_and_confirm(const Call& call) {
  const auto said = reserve_for_dead_letters(call);
  if (said && said->has_problem) {
    return problem(kUnavailable, "The topics of dead letters are not reserved at all nodes yet." +
                                     sentences_about(said->missing));
  }
  return said ? Outcome<bool>(true) : fail(said.error());
}

Outcome<bool> find_letter_queue(const Call& call) {
  ShardReader shards(call, true);
  const ShardId home = call.visits().shard_of(mqtt::kDeadLetterSession);
  const auto current = require_caught_up(call, home);
  const auto queue = current ? stored_connector(call, shards, std::string(mqtt::kDeadLetterSession))
                             : fail(current.error());
  if (!queue) {
    return fail(queue.error());
  }
  bool is_found = *queue && (*queue)->subscriptions > 0;
  // The fronts need the route of a subscription that has come meanwhile.
  return after(is_found ? require_caught_up(call, home) : Outcome<void>(), is_found);
}

}  // namespace

Outcome<bool> take_letter_step(const Call& call, LetterStep step) {
  return step == LetterStep::kFindQueue ? find_letter_queue(call) : reserve_and_confirm(call);
}

Outcome<void> reserve_for_connector(const Call& call, const std::string& name) {
  const auto checked = check_client_id(call, session_of_connector(name));
  if (!checked) {
    return fail(checked.error());
  }
  if (call.host().access()->stored.reserves(mqtt::kDeadPrefix)) {
    return {};
  }
  // The connector's owner waits for the nodes that are behind.
  const auto reserved = reserve_for_dead_letters(call);
  return reserved ? Outcome<void>() : fail(reserved.error());
}

}  // namespace godwit::admin
