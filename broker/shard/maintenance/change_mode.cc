#include "broker/shard/maintenance/change_mode.h"

#include <map>
#include <utility>
#include <vector>

#include "broker/mqtt/text/gateway_names.h"
#include "broker/session/session_key.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {
namespace {

void make_whole(records::SessionRow& first_part) {
  const std::uint8_t count = std::exchange(first_part.part.count, 1);
  first_part.queue_messages_max = static_cast<std::uint32_t>(
      std::min<std::uint64_t>(UINT32_MAX, std::uint64_t{first_part.queue_messages_max} * count));
  first_part.queue_bytes_max = std::min(first_part.queue_bytes_max, UINT64_MAX / count) * count;
  first_part.least_parts = 1;
}

}  // namespace

records::Entry last_entry(const Shard& shard, const ModeChange& change) {
  records::Entry entry{.time = change.time};
  for (const auto& [attachment, row] : shard.lanes().attachments()) {
    entry.commands.emplace_back(records::OwnerLost{attachment});
  }
  for (const NodeId node : shard.lanes().enrolled()) {
    entry.commands.emplace_back(records::Enrolment{node, records::Enrolment::Step::kRelease});
  }
  for (const NodeId node : shard.lanes().cutoffs().nodes()) {
    if (!planted(Mutant::kCutoffsSurviveRestore)) {
      entry.commands.emplace_back(records::Enrolment{node, records::Enrolment::Step::kForget});
    }
  }
  return entry;
}

records::Entry new_lives_entry(Shard& shard) {
  records::Entry entry;
  for (const DurableSession* session : shard.sessions().connectors()) {
    for (const records::Subscribe::One& one : shard.sessions().subscriptions(*session)) {
      if (one.filter.starts_with(mqtt::kLifeFilter)) {
        entry.commands.emplace_back(records::Unsubscribe{{session->number, session->row.epoch},
                                                         std::vector(1, one.filter)});
      }
    }
  }
  return entry;
}

records::Entry release_entry(Shard& shard, const ModeChange& change) {
  records::Entry entry = new_lives_entry(shard);
  entry.time = change.time;
  shard.sessions().for_each([&](const DurableSession& session) {
    for (const auto& [packet_id, row] : session.received_qos2) {
      entry.commands.emplace_back(
          records::Qos2Release{{session.number, session.row.epoch}, packet_id});
    }
  });
  return entry;
}

void forget_receipts(Shard& shard) {
  std::map<records::Origin, std::uint32_t> copies;
  std::set<records::Origin> passed_on;  // All copies of such a message cause one receipt.
  shard.outboxes().for_each(
      [&](const auto& /*to*/, auto /*sequence*/, const records::OutboxRow& row) {
        if (!row.origin || passed_on.insert(origin_of(row)).second) {
          ++copies[{row.origin.value_or(shard.id()), row.session, row.packet_id, row.will}];
        }
      });
  shard.sessions().for_each([&](DurableSession& session) {
    for (auto& [packet_id, row] : session.received_qos2) {
      row.waiting = copies[{shard.id(), session.number, packet_id, {}}];
      shard.sessions().touch(session);
    }
  });
  std::vector<records::WillNumber> awaited;
  for (const auto& [number, will] : shard.wills().all()) {
    if (will.places > copies[{shard.id(), {}, {}, number}]) {
      awaited.push_back(number);
    }
  }
  for (const records::WillNumber number : awaited) {
    shard.wills_.arrived(number);
  }
}

records::Entry first_entry(Shard& shard, const ModeChange& change, GroupSet& wanted) {
  records::Entry entry{.time = change.time};
  shard.sessions().for_each([&](const DurableSession& session) {
    if (is_of_group(session.row.client_id)) {
      return;
    }
    records::Subscribe again{.by = {session.number, session.row.epoch}};
    for (auto [filter, options] : session.shared) {
      const records::GroupId id(session::hash_of(change.placement_key, session.row.tenant, filter));
      options.group.reset();
      // The rules are checked when the client connects.
      options.is_barred = change.to_cluster && mqtt::is_of_keeper(session.row.client_id);
      if (change.to_cluster) {
        options.group = {id, records::shard_of(id, change.shard_count), change.strategy};
      }
      if (options.qos != mqtt::Qos::kAtMostOnce) {
        wanted.emplace(session.row.tenant, id);
      }
      again.subscriptions.push_back({filter, std::move(options)});
    }
    if (!again.subscriptions.empty()) {
      entry.commands.emplace_back(std::move(again));
    }
  });
  return entry;
}

void adapt_groups(Shard& shard, const ModeChange& change, const GroupSet& wanted) {
  shard.sessions().for_each([&](DurableSession& session) {
    const auto group = records::group_of(session.row.client_id);
    if (!group || session.row.ended) {
      return;
    }
    if (!change.to_cluster && session.members != nullptr) {
      session.members->remove_all();
    }
    session.row.expires.reset();
    if (session.is_further_part() ||
        (change.to_cluster && !wanted.contains({session.row.tenant, *group}))) {
      session.row.expires = shard.time();
    } else if (session.row.least_parts > 0) {
      make_whole(session.row);
    }
    shard.sessions().touch(session);
  });
}

}  // namespace godwit::shard
