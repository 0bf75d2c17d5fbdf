#include "tests/model/nodes.h"

namespace godwit::model {

std::size_t Nodes::open(mqtt::ProtocolVersion version, std::uint16_t topic_alias_maximum) {
  testkit::TestClient& client = cluster_.node(connections_.size() % shard_server::kNodes).open();
  client.decodes = false;  // An Ear decodes instead.
  connections_.push_back({&client, Ear(version, topic_alias_maximum)});
  return connections_.size() - 1;
}

void Nodes::send(std::size_t connection, ByteView bytes) {
  push(connection, bytes);
  cluster_.pass(kLateness);
}

void Nodes::lose(std::size_t connection) {
  connections_[connection].client->cut();
  cluster_.pass(kLateness);
}

void Nodes::advance_to(Instant now) { cluster_.pass(now - cluster_.now()); }

void Nodes::set_policy(const access::Policy& policy) {
  for (std::size_t place = 0; place < shard_server::kNodes; ++place) {
    cluster_.node(place).set_policy(policy);
  }
}

std::vector<Heard> Nodes::take_heard(std::size_t number) {
  Connection& connection = connections_[number];
  connection.ear.hear(connection.client->take_bytes());
  return connection.ear.take();
}

std::int64_t Nodes::metric(std::string_view name, std::string_view label) const {
  std::int64_t sum = 0;
  for (std::size_t place = 0; place < shard_server::kNodes; ++place) {
    sum += cluster_.node(place).metric(name, label);
  }
  return sum;
}

}  // namespace godwit::model
