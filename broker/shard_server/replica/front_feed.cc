#include "broker/shard_server/replica/front_feed.h"

#include <cstdlib>

#include "broker/records/message_record.h"
#include "broker/routing/route_table.h"
#include "broker/shard/delivery/full_queue.h"
#include "broker/shard_server/common/mutant.h"

namespace godwit::shard_server {

void for_each_route_of(shard::Shard& shard, const std::function<void(const RouteTold&)>& visit) {
  const auto visit_filter = [&](const shard::DurableSession& session,
                                const records::Subscribe::One& one) {
    const std::string& filter = one.filter;
    visit({shard.id(), session.tenant_of_route(filter, one.options), filter, true});
    shard::for_each_mark(session.row, filter, [&](TenantId marked) {
      if (!routing::is_of_qos0_queues(marked) || !planted(Mutant::kForgetsQos0Queues)) {
        visit({shard.id(), marked, filter, true});
      }
    });
  };
  shard.sessions().for_each([&](const shard::DurableSession& session) {
    for (const records::Subscribe::One& one : shard.sessions().subscriptions(session)) {
      if (shard::brings_messages(one)) {
        visit_filter(session, one);
      }
    }
    for (shard::RouteChanged& own : shard::own_routes_of(session)) {
      visit({shard.id(), own.tenant, std::move(own.filter), true});
    }
  });
}

void tell_routes(ShardId shard, const shard::Effects& effects, std::uint16_t thread_count,
                 Answers& answers) {
  for (const shard::Event& event : effects.events) {
    if (const auto* changed = std::get_if<shard::RouteChanged>(&event)) {
      answers.tell_every(thread_count,
                         RouteTold{shard, changed->tenant, changed->filter, changed->add});
    }
  }
}

void tell_retained(ShardId shard, const shard::Effects& effects, std::uint16_t thread_count,
                   Answers& answers) {
  for (const shard::Event& event : effects.events) {
    if (const auto* stored = std::get_if<shard::RetainedStored>(&event)) {
      answers.tell(records::home_of(shard, thread_count),
                   records::RetainedTold{shard, stored->record, {}});
    }
  }
}

std::optional<std::string> stub_for_outline(const shard::Shard& shard, ByteView record,
                                            std::size_t payload_bytes_min) {
  return shard.needs_level_4() ? records::stub_of(record, payload_bytes_min) : std::nullopt;
}

std::string topic_key_of(const records::MessageRecord& message) {
  Bytes tenant;
  put_big_endian(tenant, message.tenant.value(), sizeof(TenantId));
  return std::string(as_text(tenant)).append(message.topic.text());
}

Result<FrontCopy, shard::ApplyError> front_copy_of(shard::Shard& shard) {
  FrontCopy copy;
  for_each_route_of(shard, [&](const RouteTold& one) { ++copy.routes[{one.tenant, one.filter}]; });
  auto read = shard.for_each_retained([&](records::ShardTime /*time*/, ByteView record) {
    BigEndianReader reader(record);
    if (const auto message = records::take_record(reader)) {
      copy.retained.set(topic_key_of(*message));
    }
  });
  if (!read) {
    return fail(std::move(read.error()));
  }
  return copy;
}

void take_back(ShardId shard, const FrontCopy& surplus, std::uint16_t thread_count,
               Answers& answers) {
  for (const auto& [route, count] : surplus.routes) {
    for (std::int64_t left = std::abs(count); left > 0; --left) {
      if (!planted(Mutant::kKeepsReplacedRoutes)) {
        answers.tell_every(thread_count, RouteTold{shard, route.first, route.second, count < 0});
      }
    }
  }
  surplus.retained.for_each([&](std::string_view key, std::string_view /*value*/) {
    const TenantId tenant(
        static_cast<std::uint32_t>(BigEndianReader(as_bytes(key)).number(sizeof(TenantId))));
    const std::string_view topic = key.substr(sizeof(TenantId));
    Bytes gone;
    records::append_record(
        gone, {.tenant = tenant, .topic = mqtt::TopicName::from_checked(topic), .to_retain = true});
    answers.tell(records::home_of(shard, thread_count),
                 records::RetainedTold{shard, std::string(as_text(gone)), {}});
  });
}

Result<void, shard::ApplyError> replace_front_copy(FrontCopy before, shard::Shard& shard,
                                                   std::uint16_t thread_count, Answers& answers) {
  if (before.has_unnamed_routes) {
    // No front sees the gap, because the table takes all changes of a turn at once.
    answers.tell_every(thread_count, records::RoutesSwept{shard.id(), UINT32_MAX});
  }
  for_each_route_of(shard,
                    [&](const RouteTold& one) { --before.routes[{one.tenant, one.filter}]; });
  auto read = shard.for_each_retained([&](records::ShardTime time, ByteView record) {
    BigEndianReader reader(record);
    if (const auto message = records::take_record(reader)) {
      before.retained.erase(topic_key_of(*message));
      auto stub = stub_for_outline(shard, record);
      answers.tell(
          records::home_of(shard.id(), thread_count),
          records::RetainedTold{shard.id(), stub ? *std::move(stub) : std::string(as_text(record)),
                                shard.time() - time});
    }
  });
  take_back(shard.id(), before, thread_count, answers);
  return read;
}

}  // namespace godwit::shard_server
