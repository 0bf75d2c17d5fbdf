#include "tests/testkit/cluster_traffic.h"

#include <utility>

#include "broker/records/message_record.h"

namespace godwit::shard_server {
namespace {

constexpr ThreadIndex kThread{0};

std::string filter_name(std::size_t filter) { return "+/" + std::to_string(filter); }

}  // namespace

void ClusterTraffic::hear(const records::Answer& answer) {
  if (const auto* done = std::get_if<Done>(&answer)) {
    acknowledged_.insert(done->token.value());
  } else if (const auto* told = std::get_if<Told>(&answer)) {
    if (const auto* opened = std::get_if<records::Opened>(&told->event)) {
      const std::size_t client = opened->owner.connection.value() & 0xffU;
      owners_[{told->shard, client}] = {opened->owner.session, opened->owner.epoch};
    }
  }
}

void ClusterTraffic::publish(ServerCluster& cluster, ShardId shard) {
  const auto leader = cluster.leader(shard);
  if (!leader) {
    return;
  }
  published_.push_back(shard);
  const std::uint64_t number = published_.size();
  const std::string topic = std::to_string(number) + "/" + std::to_string(number % 4);
  mail_publish(
      cluster.server(*leader),
      {kThread, shard, Token(number),
       records::to_retain(make_record(topic, std::to_string(number), mqtt::Qos::kAtLeastOnce))});
}

void ClusterTraffic::replace(ServerCluster& cluster, ShardId shard) {
  constexpr std::size_t kBytes = 600;
  if (const auto leader = cluster.leader(shard)) {
    // Few payloads take turns, so that shards share them, and those that have left come again.
    const std::string payload = "0 " + std::string(kBytes + ++replaced_ % 23, 'x');
    mail_publish(cluster.server(*leader),
                 {kThread, shard, Token(),
                  records::to_retain(make_record("replaced", payload, mqtt::Qos::kAtLeastOnce))});
  }
}

void ClusterTraffic::open(ServerCluster& cluster, ShardId shard, std::size_t client) {
  const std::string name = "client-" + std::to_string(client);
  request(
      cluster, shard,
      records::Open{.client_id = name,
                    .client_hash = std::hash<std::string>()(name),
                    .connection = connection_number(kThread, static_cast<std::uint32_t>(client)),
                    .expiry_interval_seconds = 100'000,
                    .receive_maximum = 3,
                    .queue_messages_max = 50,
                    .queue_bytes_max = 100'000});
}

void ClusterTraffic::subscribe(ServerCluster& cluster, ShardId shard, std::size_t client,
                               std::size_t filter) {
  request(cluster, shard,
          records::Subscribe{owned(shard, client),
                             {{filter_name(filter), {.qos = mqtt::Qos::kAtLeastOnce}}}});
}

void ClusterTraffic::unsubscribe(ServerCluster& cluster, ShardId shard, std::size_t client,
                                 std::size_t filter) {
  request(cluster, shard, records::Unsubscribe{owned(shard, client), {filter_name(filter)}});
}

void ClusterTraffic::end(ServerCluster& cluster, ShardId shard, std::size_t client) {
  request(cluster, shard, records::Close{.by = owned(shard, client), .expiry_interval_seconds = 0});
}

void ClusterTraffic::request(ServerCluster& cluster, ShardId shard, records::Command command) {
  if (const auto leader = cluster.leader(shard)) {
    cluster.server(*leader).request({kThread, shard, Token(), std::move(command)});
  }
}

records::Owned ClusterTraffic::owned(ShardId shard, std::size_t client) const {
  const auto found = owners_.find({shard, client});
  return found == owners_.end() ? records::Owned() : found->second;
}

std::string ClusterTraffic::missing(ShardServer& server) const {
  std::set<std::uint64_t> left = acknowledged_;
  left.erase(0);  // This is the token of `replace`.
  std::erase_if(left, [&](std::uint64_t number) {
    return is_elsewhere(server.members().membership().record(),
                        group_of(published_.at(number - 1)));
  });
  for (const LocalShard& local : server.shards()) {
    const auto read =
        local.replica->shard().for_each_retained([&](records::ShardTime /*time*/, ByteView record) {
          left.erase(std::stoull(payload_of(whole(server, record))));
        });
    if (!read) {
      return read.error().text;
    }
  }
  return left.empty() ? "" : "message " + std::to_string(*left.begin());
}

}  // namespace godwit::shard_server
