// A QueueReader hands out the messages in flight of a persistent session in batches, and sends
// their PUBACKs when a later request names the batch.
//
// The name of a batch is its size and a hash of its session, packet ids and messages. A session
// resends these unchanged to each new connection, so any node can take an acknowledgement, also
// after a crash. A session counts its packet ids up, so a repeated acknowledgement fits no later
// batch.
//
// Each request sends a SUBSCRIBE behind its PUBACKs. By the SUBACK, the shard has applied them and
// has sent the messages for which they made room.
//
// PUBACKs keep their order. So an expired message behind a live one belongs to the batch and to its
// name, and only the answer leaves it out.
#pragma once

#include <deque>
#include <string>

#include "broker/gateway/http/clients/door_client.h"
#include "broker/mqtt/message.h"

namespace godwit::door {

class QueueReader final : public DoorClient {
 public:
  using DoorClient::DoorClient;
  ~QueueReader() override { budget_.hold(held_bytes_, 0); }

  void serve(Connection& caller) override;
  void time_out(Connection& caller) override;
  void left(Connection& caller) override;

 private:
  struct Held {
    mqtt::PacketId packet_id;
    mqtt::MessageRef message;
    // The request that waited when the message first came gets it even with an expiry of 0 (E-076).
    std::uint64_t awaited_by = 0;
    bool has_expired = false;
  };

  void connected(const client::Connected& connected) override;
  void granted() override;
  void message(const mqtt::Publish& message) override;
  void go_on() override;

  void renew_subscriptions();
  // Returns true if the request names the first held messages, which are then acknowledged.
  bool acknowledge();
  void acknowledge_first();
  // Returns true if the message has expired, and counts that once.
  bool expire(Held& held);
  // Acknowledges the expired messages at the beginning. Returns false if there are none.
  bool drop_expired();
  [[nodiscard]] std::string name_of_batch(std::size_t count) const;
  void answer();

  const gateway::Budget budget_ = context().budget;  // A client is destroyed after its door.
  std::deque<Held> held_;
  std::size_t held_bytes_ = 0;
  std::uint64_t session_hash_ = 0;
  bool is_new_ = false;  // No answer has said yet that the session was created.
  Connection* served_ = nullptr;
  std::uint64_t request_ = 0;  // This is the number of the latest request.
  // These flags belong to the request that is served.
  bool is_granted_ = false;
  bool has_acknowledged_ = false;
};

// A QueueRemover connects with Clean Start, which ends the session.
class QueueRemover final : public DoorClient {
 public:
  using DoorClient::DoorClient;

  void serve(Connection& caller) override { caller.answer({.status = 204}); }
  void left(Connection& /*caller*/) override { disconnect(); }
};

}  // namespace godwit::door
