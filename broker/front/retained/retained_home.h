// RetainedHome stores this front's part of the retained messages. The front is the home of some
// topics, by the hash of their shard, and answers the queries of other fronts about them.
//
// Thread: the front's. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "broker/front/common/probe.h"
#include "broker/front/delivery/mailroom.h"
#include "broker/front/retained/retained_tallies.h"
#include "broker/front/retained/stub_reads.h"
#include "broker/front/shards/shard_link.h"
#include "broker/front/state/connect_packet.h"
#include "broker/records/message_record.h"
#include "broker/routing/retained/retained_store.h"

namespace godwit::front {

class RetainedHome {
 public:
  RetainedHome(const FrontSettings& settings, Mailroom& mailroom, ShardLink& link,
               FrontProbe& probe);

  // Returns true if the fronts store this retained message when they publish it. Otherwise its
  // shard stores it and tells the fronts (P-10). The broker's own topics are local to each node.
  [[nodiscard]] bool keeps_itself(const mqtt::Publish& publish) const {
    return publish.retain && (!link_->is_clustered() || is_broker_topic(publish.topic));
  }
  [[nodiscard]] ThreadIndex home(TenantId tenant, mqtt::TopicName topic) const;
  [[nodiscard]] bool is_home(TenantId tenant, mqtt::TopicName topic) const {
    return settings_->thread_count == 1 || home(tenant, topic) == settings_->self;
  }

  // Returns true if the message must not be stored: it has QoS 0, so its publisher does not wait
  // for the disk, and disk space is low.
  [[nodiscard]] bool is_too_much_for_disk(const mqtt::Publish& publish) const;
  void count_refused() { probe_->retained_refused(); }
  // Returns true if this front's store has a message for the topic.
  [[nodiscard]] bool has(TenantId tenant, mqtt::TopicName topic) const {
    return store_.contains(tenant, topic);
  }
  // Returns true if the store is so near its limits that a message may have no place. The stores of
  // the other homes hold about as many topics as this store.
  [[nodiscard]] bool is_nearly_full() const;
  // Returns how many messages and bytes can be added before the limits are reached.
  [[nodiscard]] routing::RetainedLimits left() const { return store_.left(); }
  // Returns an object that counts this store for tenants. There may be only one.
  [[nodiscard]] RetainedTallies make_tallies() { return RetainedTallies(store_); }
  // Decides whether a message has a place. Called only at the topic's home.
  [[nodiscard]] Place place_for(const PlaceQuery& query, Instant now);
  // Stores, replaces or removes a retained message whose home is this front. Never refuses: the
  // limits were checked before the message was accepted (retained/retained_quota.h).
  void set(TenantId tenant, const mqtt::Publish& publish, Instant received);
  // These take the record that a shard has, which may be a stub: as it is stored, and at the start.
  void hear(const records::MessageRecord& record, std::chrono::milliseconds age, Instant now);
  void load(const records::MessageRecord& record, std::chrono::milliseconds age, Instant now);

  // Reads the next slice of the filter into `slice()`, and may remove expired messages. Returns
  // true if more may follow. The slice may have stubs.
  [[nodiscard]] bool read_slice(TenantId tenant, std::string_view filter, Instant now,
                                std::string& after);
  [[nodiscard]] bool slice_has_stubs() const;
  [[nodiscard]] std::size_t payload_size(TenantId tenant, const mqtt::Message& message) const;
  // Works like `read_slice`, without stubs. Returns nothing while payloads are on their way; the
  // caller then repeats the call with the same `ticket`, which begins as 0.
  [[nodiscard]] std::optional<bool> read_for_operator(std::string_view filter, Instant now,
                                                      std::string& after, std::uint64_t& ticket);
  [[nodiscard]] const std::vector<mqtt::MessageRef>& slice() const { return messages_; }
  // Works like RetainedStore::read_levels.
  [[nodiscard]] std::optional<routing::RetainedLevels> read_levels(const routing::LevelsRead& read,
                                                                   Instant now);
  // Sends a front the next slice for one of its reads.
  void answer(const RetainedQuery& query, Instant now);
  void take(const records::RetainedFound& found, Instant now) { stub_reads_.take(found, now); }
  // Sends the slices that have waited for payloads.
  void tick(Instant now) {
    if (now >= next_deadline()) {
      send_ended(now);
    }
  }
  [[nodiscard]] Instant next_deadline() const { return stub_reads_.next_deadline(); }

 private:
  void keep(TenantId tenant, const mqtt::Publish& publish, Instant received, bool is_on_disk,
            routing::PayloadPrint stub = {});
  void note_change();
  [[nodiscard]] StubReads::Slice gather(const RetainedQuery& query, Instant now);
  void send(const StubReads::Slice& slice, Instant now);
  void send_ended(Instant now);
  [[nodiscard]] bool has_few_bytes() const;

  const FrontSettings* settings_;
  Mailroom* mailroom_;
  const ShardLink* link_;
  FrontProbe* probe_;
  routing::RetainedStore store_;
  std::vector<mqtt::MessageRef> messages_;
  StubReads stub_reads_;
  std::map<std::uint64_t, std::optional<StubReads::Slice>> for_operators_;  // By ticket.
};

}  // namespace godwit::front
