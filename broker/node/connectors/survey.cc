#include "broker/node/connectors/survey.h"

#include "broker/connector/session/parts.h"
#include "broker/mqtt/text/connector_names.h"
#include "broker/shard/maintenance/directory.h"
#include "broker/shard_server/server/shard_server.h"

namespace godwit::node {
namespace {

connector::QueueCounts counts_of(const shard::DurableSession& session, shard::Shard& shard,
                                 records::ShardTime now) {
  const records::ShardTime oldest = shard::Directory(shard, now).oldest_time(session).value_or(now);
  // A retry purges letters, so their queue loses only those for which it has no room.
  const bool has_letters = session.row.client_id == mqtt::kDeadLetterSession;
  return {.taken = session.row.next_sequence.value() - 1,
          .waiting = session.queue.size() + session.window.size(),
          .rejected = session.row.rejected,
          .dead_lettered = session.row.dead_lettered,
          .dropped = has_letters ? session.row.dropped_messages : session.row.dropped,
          .waiting_bytes = session.row.queued_bytes + session.window_bytes,
          .oldest_age_seconds = session::whole_seconds(now - std::min(oldest, now)),
          .filtered = session.row.filtered,
          .qos0_dropped = session.row.qos0_dropped,
          .part = session.row.part,
          .is_history = session.is_history()};
}

std::uint8_t parts_by_routes(const routing::ProcessRoutes& routes, std::string_view client_id) {
  for (std::uint8_t count = 2; count <= mqtt::kPartsMax; ++count) {
    if (routes.has_route(ThreadIndex(0), routing::connectors_with(count),
                         mqtt::TopicName::from_checked(client_id))) {
      return count;
    }
  }
  return 1;
}

}  // namespace

Survey take_survey(shard_server::ShardServer& server, const routing::ProcessRoutes& routes,
                   const PartIds& known) {
  const shard_server::LocalShards& shards = server.shards();
  Survey survey{.has_level = shards.identity().may_store(membership::Feature::kConnectors),
                .has_level_4 = shards.identity().may_store(membership::Feature::kQueuedQos0)};
  for (const auto& [name, client_id] : known) {
    if (survey.has_level_4 && connector::whole_of(name) == name) {
      survey.parts[name] = parts_by_routes(routes, client_id);
    }
  }
  for (const shard_server::LocalShard& local : shards) {
    if (!local.leadership) {
      continue;
    }
    survey.led.insert(local.id);
    shard::Shard& shard = local.replica->shard();
    survey.has_letters = survey.has_letters || shard.wills().letter_bytes() > 0;
    for (const auto& [name, client_id] : known) {
      const auto* holder = shard.sessions().find(TenantId(), client_id);
      if (holder != nullptr && !holder->is_connector()) {
        survey.taken.insert(name);
      }
    }
    for (const shard::DurableSession* session : shard.sessions().connectors()) {
      if (session->is_connector() && session->row.client_id.starts_with(mqtt::kConnectorPrefix)) {
        const std::string_view name =
            connector::whole_of(session->row.client_id).substr(mqtt::kConnectorPrefix.size());
        survey.queues.emplace(connector::name_of_part(name, session->row.part.index),
                              counts_of(*session, shard, local.replica->clock().at(shards.now())));
      }
    }
  }
  return survey;
}

}  // namespace godwit::node
