#include "tests/sim/session/surroundings.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace godwit::shard_server {
namespace {

records::LaneId far_lane() {
  records::LaneId lane;
  lane.bytes.back() = std::byte{77};
  return lane;
}

}  // namespace

void Routes::begin(ShardServer& server) {
  filters_ = {};
  for_each_route(server.shards(), [&](const RouteTold& route) { hear(route); });
}

void Routes::hear(const RouteTold& route) {
  std::map<std::string, int>& filters = filters_.at(route.shard.value());
  const auto at = filters.try_emplace(route.filter, 0).first;
  at->second += route.add ? 1 : -1;
  if (at->second == 0) {
    filters.erase(at);
  }
}

std::vector<ShardId> Routes::shards_of(std::string_view topic) const {
  std::vector<ShardId> shards;
  for (std::uint16_t shard = 0; shard < kShards; ++shard) {
    const auto& filters = filters_.at(shard);
    if (std::any_of(filters.begin(), filters.end(), [&](const auto& filter) {
          return mqtt::matches(mqtt::TopicFilter::from_checked(filter.first),
                               mqtt::TopicName::from_checked(topic));
        })) {
      shards.emplace_back(shard);
    }
  }
  return shards;
}

void FarNode::attach(ShardServer& server) const {
  for (std::uint16_t shard = 0; shard < kShards; ++shard) {
    Leadership& leadership = *server.shards().leadership(ShardId(shard));
    leadership.propose(records::Attach{NodeId(2), far_lane()});
    // This node uses no routes, so no SUBACK has to wait for it (P-1).
    leadership.granted_leases().confirm(NodeId(2),
                                        raft::LogIndex(std::numeric_limits<std::uint64_t>::max()));
  }
}

void FarNode::say(ShardServer& server, ShardId shard, std::string payload, std::uint64_t chance) {
  std::vector<std::string>& said = said_.at(shard.value());
  said.push_back(std::move(payload));
  // The part starts near the end; otherwise new messages would arrive only in the last steps.
  const std::size_t from = said.size() - 1 - std::min<std::size_t>(chance % 4, said.size() - 1);
  send(server, shard, from, 1 + chance / 4 % 3);
}

void FarNode::send_all(ShardServer& server) const {
  for (std::uint16_t shard = 0; shard < kShards; ++shard) {
    send(server, ShardId(shard), 0, said_.at(shard).size());
  }
}

void FarNode::send(ShardServer& server, ShardId shard, std::size_t from, std::size_t count) const {
  const std::vector<std::string>& said = said_.at(shard.value());
  records::PublishBatch batch{far_lane(), records::LaneSequence(from + 1), {}};
  for (std::size_t place = from; place < std::min(from + count, said.size()); ++place) {
    batch.messages += make_record("t/far", said[place], mqtt::Qos::kExactlyOnce);
  }
  if (!batch.messages.empty()) {
    server.shards().leadership(shard)->propose(std::move(batch));
  }
}

}  // namespace godwit::shard_server
