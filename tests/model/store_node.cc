#include "tests/model/store_node.h"

#include "tests/testkit/world_shards.h"

namespace godwit::model {

std::size_t StoreNode::open(mqtt::ProtocolVersion version, std::uint16_t topic_alias_maximum) {
  testkit::TestClient& client = world_.open();
  client.decodes = false;  // An Ear decodes instead.
  connections_.push_back({&client, Ear(version, topic_alias_maximum)});
  return connections_.size() - 1;
}

void StoreNode::send(std::size_t connection, ByteView bytes) {
  connections_[connection].client->send_raw(bytes);
}

void StoreNode::lose(std::size_t connection) { connections_[connection].client->drop(); }

void StoreNode::advance_to(Instant now) {
  world_.advance(now - world_.now());
  // This replaces the heartbeats of the replicas, which tell a node's shards the time.
  world_.shards().wake();
  world_.settle();
}

std::vector<Heard> StoreNode::take_heard(std::size_t number) {
  Connection& connection = connections_[number];
  connection.ear.hear(connection.client->take_bytes());
  return connection.ear.take();
}

}  // namespace godwit::model
