#include "broker/admin/api/connectors/connector_changes.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/admin/api/connectors/reservation.h"
#include "broker/admin/api/connectors/survey.h"
#include "broker/admin/api/masked_options.h"
#include "broker/admin/api/routes/lookup.h"
#include "broker/admin/api/routes/publishing.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::admin {
namespace {

constexpr std::size_t kStoredConnectorsMax = 64;

bool has_connector_record(const Call& call, std::string_view kind) {
  return call.host()
      .access()
      ->stored.find(StoredAccess::key_of(kind, call.text("name")))
      .has_value();
}

// Without `text`, the record is removed.
Outcome<void> store_connector_record(const Call& call, std::string_view kind,
                                     const std::optional<std::string>& text) {
  if (auto allowed = call.require(membership::Feature::kConnectors); !allowed) {
    return allowed;
  }
  const std::string name = call.text("name");
  return publish_all(call, kOwnTenant,
                     {{.topic = StoredAccess::key_of(kind, name),
                       .payload = text ? StoredAccess::value_of({name, *text}) : "",
                       .retain = true}});
}

std::uint64_t parts_in(const std::string& definition) {
  return parse_json(definition).value_or(Json::object()).value("parts", std::uint64_t{1});
}

// Topics would change their queues, and so their order and their position at the target.
Outcome<void> check_parts(const Call& call, std::uint64_t wanted) {
  ShardReader shards(call);
  const auto stored = stored_connector(call, shards, session_of_connector(call.text("name")));
  const auto seen = stored && *stored ? find_connector(call) : Outcome<Sighting>();
  if (!seen || !seen->status.is_owner || seen->status.parts == wanted) {
    return {};  // An owner that finds another number keeps it, and says so.
  }
  return problem(kRefused,
                 fmt::format("Nothing is changed. The queue has parts = {}, and keeps that. Define "
                             "a connector of another name, or remove this one first.",
                             seen->status.parts));
}

// Reserves the names that the connector needs, and returns the text to store.
Outcome<std::string> prepare_definition(const Call& call) {
  const connector::Control* control = call.host().connectors();
  if (control == nullptr) {
    return problem(kRefused, "This node runs no connectors.");
  }
  if (is_masked(call.text("options"))) {
    return problem(kInvalid,
                   "Nothing is changed. *** hides a part of the url, or the statement. Give the "
                   "whole url and statement, which a "
                   "storage node shows to the role admin.");
  }
  auto definition = control->check(call.text("name"), call.text("options"));
  if (!definition) {
    std::string detail;
    for (const Error& one : definition.error()) {
      detail += (detail.empty() ? "" : "; ") + one.text;
    }
    return problem(kInvalid, "Nothing is changed: " + detail);
  }
  if (const auto same = check_parts(call, parts_in(*definition)); !same) {
    return fail(same.error());
  }
  const std::shared_ptr<const AccessState> access = call.host().access();
  if (access->stored.count(kConnectorRecord) >= kStoredConnectorsMax &&
      !has_connector_record(call, kConnectorRecord)) {
    return problem(
        kRefused, fmt::format("{} connectors are stored. Remove one first.", kStoredConnectorsMax));
  }
  return after(reserve_for_connector(call, call.text("name")), *definition);
}

Outcome<Sighting> find_defined_connector(const Call& call) {
  auto seen = find_connector(call);
  if (seen && seen->status.source.empty()) {
    return problem(kRefused, "The connector has no definition. Define it again, or remove it.");
  }
  return seen;
}

Outcome<Sighting> change_pause(const Call& call, bool is_paused) {
  const auto stored = store_connector_record(
      call, kPauseRecord, is_paused ? std::optional(std::string()) : std::nullopt);
  if (!stored) {
    return fail(stored.error());
  }
  const auto is_reached = [&](const Sighting& seen) {
    return seen.status.is_owner && (seen.status.state == "paused") == is_paused;
  };
  return await_connector(call, is_reached,
                         "The change is stored, but the connector does not show it yet.");
}

// The file of a silent storage node may define the connector.
Outcome<void> require_storage_answers(const Call& call, std::vector<Missing> missing) {
  ClusterFacts page;
  auto visited = call.visits().service([&] { page = call.host().operations().cluster(); });
  std::erase_if(missing, [&](const Missing& one) {
    return std::ranges::count(page.edge_nodes, one.node, &MemberFacts::address) > 0;
  });
  if (visited && !missing.empty()) {
    return problem(kUnavailable,
                   "The connector keeps its backlog, because the file of a missing node may define "
                   "it. Start or remove that node, and repeat the request." +
                       sentences_about(missing));
  }
  return visited;
}

// Returns when no node follows the stored definition any more.
Outcome<Sighting> withdraw_definition(const Call& call) {
  if (const auto stored = store_connector_record(call, kConnectorRecord, std::nullopt); !stored) {
    return fail(stored.error());
  }
  const auto is_reached = [](const Sighting& seen) {
    const connector::Status& status = seen.status;
    const bool is_settled = status.source.empty() ? !status.is_owner || status.state == "undefined"
                                                  : status.is_owner && status.is_subscribed;
    return is_settled && !seen.sources.contains("api");
  };
  return await_connector(call, is_reached,
                         "The stored definition is removed, but the connector does not show that "
                         "yet, and keeps its backlog. Repeat the request.");
}

std::unexpected<Problem> defined_again() {
  return problem(kRefused, "The connector was defined again meanwhile, and keeps its backlog.");
}

// A connector that starts again begins a new epoch, and the shard then ignores this command.
Outcome<void> end_connector_session(const Call& call, const std::string& id, const Mark& first) {
  constexpr Duration kPurgeRepeatTime = std::chrono::milliseconds(500);
  const ShardId shard = call.visits().shard_of(id);
  const Instant until = call.host().now() + kChangeTime;
  ShardReader shards(call);
  Instant again = call.host().now();
  do {
    const auto mark = shards.ask(shard.value(), MarkQuestion{id, {}});
    if (mark && mark->by.session != first.by.session) {
      return {};
    }
    if (mark && mark->by != first.by) {
      return defined_again();
    }
    if (call.host().now() >= again) {
      call.host().request(
          shard,
          records::Purge{first.by.owned(), true, records::QueueSequence(first.next_sequence),
                         kPurgedMessagesMax},
          until);
      again = call.host().now() + kPurgeRepeatTime;
    }
  } while (call.visits().pause(until));
  return problem(kUnconfirmed, "The end of the backlog is not confirmed. Repeat the request.");
}

// Returns the number of messages that waited just before the end.
Outcome<std::uint64_t> discard_part(const Call& call, const std::string& id) {
  if (const auto holder = addressee_of(call, id); holder && holder->is_client) {
    return 0U;
  }
  const Instant until = call.host().now() + kChangeTime;
  ShardReader shards(call);
  // The epoch is read before the check for a definition, so a later definition has a later one.
  Outcome<Mark> mark;
  do {
    mark = shards.ask(call.visits().shard_of(id).value(), MarkQuestion{id, {}});
  } while (mark && mark->is_connected && call.visits().pause(until));
  if (!mark || !call.visits().catch_up(call.host().now() + kAnswerTime)) {
    return problem(kUnconfirmed, "The connector still has its backlog. Repeat the request.");
  }
  if (has_connector_record(call, kConnectorRecord)) {
    return defined_again();
  }
  if (mark->is_connected) {
    return problem(kUnconfirmed,
                   "The connector still runs, and keeps its backlog. Repeat the request.");
  }
  const auto stored = stored_connector(call, shards, id);
  if (!stored || !*stored) {
    return stored ? Outcome<std::uint64_t>(0U) : fail(stored.error());
  }
  const auto ended = mark->exists() ? end_connector_session(call, id, *mark) : defined_again();
  if (!ended) {
    return fail(ended.error());
  }
  return (*stored)->queue.messages + (*stored)->queue.in_flight;
}

// The first part goes last, so that no new one of another number begins beside the others.
Outcome<std::uint64_t> discard_backlog(const Call& call, std::size_t parts) {
  std::uint64_t sum = 0;
  for (auto index = static_cast<std::uint8_t>(std::max<std::size_t>(parts, 1)); index-- > 0;) {
    auto discarded = discard_part(call, session_of_part(call, call.text("name"), index));
    if (!discarded) {
      return discarded;
    }
    sum += *discarded;
  }
  return sum;
}

Outcome<void> check_removal(const Call& call) {
  if (session_of_connector(call.text("name")) == mqtt::kDeadLetterSession) {
    return problem(kRefused, "That is no connector. `dead clear` discards the dead letters.");
  }
  if (auto heard = require_storage_answers(call, survey_connectors(call).missing);
      !heard || has_connector_record(call, kConnectorRecord)) {
    return heard;
  }
  const auto seen = find_connector(call);
  if (seen && seen->sources.contains("file")) {
    return problem(kRefused,
                   "Nothing is changed. The configuration file defines this connector. Take it out "
                   "of the file of every node and reload, and then remove it.");
  }
  return seen || has_connector_record(call, kPauseRecord) ? Outcome<void>() : fail(seen.error());
}

}  // namespace

Outcome<Done> set_connector(const Call& call) {
  const auto allowed = call.require(membership::Feature::kConnectors);
  const auto definition = allowed ? prepare_definition(call) : fail(allowed.error());
  const auto stored = definition ? store_connector_record(call, kConnectorRecord, *definition)
                                 : fail(definition.error());
  if (!stored) {
    return fail(stored.error());
  }
  const auto is_reached = [&](const Sighting& one) {
    return one.status.is_owner && one.status.source == "api" &&
           one.status.definition == *definition && one.status.is_subscribed;
  };
  const auto seen = await_connector(
      call, is_reached, "The definition is stored, but the connector does not follow it yet.");
  if (!seen) {
    return fail(seen.error());
  }
  const connector::Status& status = seen->status;
  const bool fails = status.state == "blocked" || status.state == "retrying";
  return Done{fmt::format("The definition is in force. The connector is {} at node {}{}",
                          status.state, seen->node, fails ? ": " + status.last_error : ".")};
}

Outcome<Done> pause_connector(const Call& call) {
  auto seen = find_defined_connector(call);
  if (seen && seen->status.kind == "history") {
    return problem(kRefused, "A history sends nothing, so it has no pause.");
  }
  seen = seen ? change_pause(call, true) : seen;
  if (!seen) {
    return fail(seen.error());
  }
  return Done{"The connector is paused. Its queue goes on taking messages."};
}

Outcome<Done> resume_connector(const Call& call) {
  auto seen = find_defined_connector(call);
  if (!seen) {
    return fail(seen.error());
  }
  // A pause ends the wait for the next attempt. It is taken back even if it is not confirmed.
  const bool waits = seen->status.is_subscribed &&
                     (seen->status.state == "blocked" || seen->status.state == "retrying");
  const auto paused = waits ? change_pause(call, true) : seen;
  seen = change_pause(call, false);
  if (!seen || !paused) {
    return fail(seen ? paused.error() : seen.error());
  }
  return Done{fmt::format("The connector is resumed, and is {} at node {}.", seen->status.state,
                          seen->node)};
}

Outcome<ConnectorRemoved> remove_connector(const Call& call) {
  const auto allowed = check_removal(call);
  const auto seen = allowed ? withdraw_definition(call) : fail(allowed.error());
  if (seen && seen->sources.contains("file")) {
    return ConnectorRemoved{
        "The stored definition is removed. The configuration file defines the connector again, "
        "and it keeps its backlog."};
  }
  const auto heard = seen ? require_storage_answers(call, seen->missing) : fail(seen.error());
  const auto unpaused = heard ? store_connector_record(call, kPauseRecord, std::nullopt) : heard;
  auto discarded = unpaused ? discard_backlog(call, seen->parts.size()) : fail(unpaused.error());
  if (!discarded) {
    return fail(discarded.error());
  }
  const std::string message =
      fmt::format("The connector is removed. Messages discarded: {}.", *discarded);
  const auto gone = await_connector(
      call, [](const Sighting& one) { return one.node.empty(); },
      message + " But a node still lists it.");
  if (!gone) {
    return fail(gone.error());
  }
  return ConnectorRemoved{message, *discarded};
}

}  // namespace godwit::admin
