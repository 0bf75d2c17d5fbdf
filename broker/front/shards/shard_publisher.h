// Sends a publish to the shards whose sessions subscribe to it, and to the shard that stores the
// retained message of its topic.
//
// A QoS 0 publish with RETAIN is stored too, but no client waits for the commit. One message per
// topic is in flight at a time, and the newest follows when that one is committed (P-10). So a
// sensor that retains every value costs one log entry per commit, not one per value. While too many
// bytes wait, the front stops reading from the clients that send such messages.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/front/shards/ordered_publishes.h"
#include "broker/front/shards/pending_acks.h"
#include "broker/front/shards/pending_retained.h"
#include "broker/front/shards/shard_link.h"
#include "broker/front/shards/stamps.h"
#include "broker/mqtt/codec/packet.h"
#include "broker/records/commands/command.h"
#include "broker/records/group_list.h"
#include "broker/routing/route_table.h"

namespace godwit::front {

class ShardPublisher {
 public:
  ShardPublisher(const FrontSettings& settings, ShardLink& link, PendingRetained& pending_retained)
      : link_(&link), pending_retained_(&pending_retained), ordered_(link), stamps_(settings) {}

  // The origin of a publish, and the shards that match it.
  struct Source {
    TenantId tenant;
    std::uint64_t publisher = 0;  // The publisher's client_hash; 0 means no client.
    records::Author author = {};
    records::Stamp stamp = {};
    std::span<const ShardId> shards;
    // The topic's new retained message, usually the publish itself. Null means no change.
    const mqtt::Publish* retained = nullptr;
    Instant routed = {};
    records::GroupList groups = {};  // The matching shared groups that those shards store.
    // Each of these groups gets a publish of its own, which may go straight to a member (P-11).
    records::GroupList groups_apart = {};
    std::optional<records::ConnectionNumber> connection = {};  // Its client waits for the shards.
    std::uint64_t beat = 0;                                    // As in records::Publish.
  };
  // Drops the topic's waiting QoS 0 retained message, because a newer message replaces it.
  void outdate(TenantId tenant, const mqtt::TopicName& topic);
  // Returns the waiter for a request that carries a retained message. PendingRetained tracks the
  // message until the reply comes. The reply is then passed on to `waiter`.
  [[nodiscard]] ShardWaiter until_stored(ShardWaiter waiter, Instant routed,
                                         bool is_versioned = false);
  // Returns the shard that stores the retained message of a topic.
  [[nodiscard]] ShardId shard_of(TenantId tenant, mqtt::TopicName topic) const {
    return link_->shard_of(tenant, topic.text());
  }
  // Returns how many replies a publish needs before it may be acknowledged.
  [[nodiscard]] std::uint32_t answers(const mqtt::Publish& publish, const Source& source) const;
  // Sends the publish to its shards. Each reply goes to `waiter`.
  void send(const mqtt::Publish& publish, const Source& source, ShardWaiter waiter);
  // Sends a QoS 1 publish only to the shard of its topic, which passes it on (P-24). It has one
  // reply.
  void send_ordered(const mqtt::Publish& publish, const Source& source,
                    const records::Destinations& to, std::uint64_t pending_ack);
  [[nodiscard]] OrderedPublishes& ordered() { return ordered_; }
  [[nodiscard]] Stamps& stamps() { return stamps_; }
  // Sends the publish to the clients connected to `nodes`, at most once and without a reply.
  void publish_to_nodes(const mqtt::Publish& publish, const Source& source,
                        const std::vector<NodeId>& nodes);
  // Handles the reply for a QoS 0 retained message, and sends the topic's newest one if it waits.
  void stored(std::uint64_t number);
  // Stops reading from the publisher of a QoS 0 retained message if too many bytes wait. At QoS 0
  // there is no acknowledgement that would slow the client down.
  void hold_back_if_much(Connection& connection, const mqtt::Publish& publish);
  // Returns the connections that were held back, once they may continue.
  [[nodiscard]] std::vector<ConnectionId> take_resumable();
  // Returns true if a QoS 0 retained message for this topic is in flight to its shard.
  [[nodiscard]] bool is_storing(TenantId tenant, const mqtt::TopicName& topic) const;
  // Sends one record to one shard.
  void enqueue(ShardId shard, SharedText record, ShardWaiter waiter, const Source& source);

 private:
  static constexpr std::size_t kStoringBytesMax = std::size_t{32} << 20U;

  void store_retained(const mqtt::Publish& publish, const Source& source, const std::string& record,
                      ShardWaiter waiter);
  void store_newest(const mqtt::Publish& publish, const Source& source);
  // Registers a message with PendingRetained and returns its number. Returns 0 on a single node.
  [[nodiscard]] std::uint64_t begin_write(const Source& source);

  // The uncommitted QoS 0 retained messages of one topic.
  struct Storing {
    std::uint64_t number = 0;
    ShardId shard;
    std::size_t bytes = 0;  // Size of the message in flight.
    std::string newest;     // The record to send next; empty means none.
    Instant newest_routed;
    records::Author newest_author;
    // The numbers in PendingRetained of the message in flight and of `newest`.
    std::uint64_t write = 0;
    std::uint64_t next_write = 0;
  };

  // Replaces the topic's waiting record and updates the byte count.
  void replace_newest(Storing& storing, std::string record);

  ShardLink* link_;
  PendingRetained* pending_retained_;
  OrderedPublishes ordered_;
  Stamps stamps_;
  std::size_t storing_bytes_ = 0;
  std::map<std::string, Storing> storing_;                    // By tenant and topic.
  std::unordered_map<std::uint64_t, std::string> by_number_;  // Keys of `storing_`, by number.
  std::uint64_t next_number_ = 1;
  std::vector<ConnectionId> held_back_;
};

}  // namespace godwit::front
