// Distributes a publish to all its destinations: the sessions of this front, the other fronts,
// shards, other nodes, and the retained store.
//
// Thread: the front's. Pure.
#pragma once

#include "broker/front/delivery/mailroom.h"
#include "broker/front/delivery/publish_layouts.h"
#include "broker/front/fanout/forwarding.h"
#include "broker/front/fanout/receivers.h"
#include "broker/front/fanout/shared/shared_groups.h"
#include "broker/front/retained/retained_home.h"
#include "broker/routing/topic_index.h"

namespace godwit::front {

struct FanoutResult {
  // If false, the fan-out continues in later turns, and LongFanouts returns the source's ticket
  // when all receivers have the message.
  bool done = true;
  // If true, PendingAcks acknowledges the publish when the message is safe, so the caller must not.
  bool has_pending_ack = false;
};

class Fanout {
 public:
  struct Needs {
    const FrontSettings& settings;
    SessionTable& sessions;
    RetainedHome& retained;
    SharedGroups& groups;
    SharedSubscriptions& members;
    LongFanouts& long_fanouts;
    Mailroom& mailroom;
    const routing::TopicIndex& index;
    Forwarding& forwarding;
    const ShardPublisher& shards;
  };
  explicit Fanout(const Needs& needs) : needs_(needs) {}

  // Sends a publish that has entered the broker on this front to local subscribers, other fronts
  // and shards, and to the retained store if RETAIN is set.
  FanoutResult distribute(const mqtt::Publish& publish, const PublishSource& source);
  // Returns the destinations of a publish, for callers that send it through a shard's lane (P-3).
  [[nodiscard]] records::Destinations destinations(const mqtt::Publish& publish,
                                                   const PublishSource& source);
  // Delivers a publish that another front has handed over. Returns FanoutResult::done.
  bool from_mail(const MailedPublish& mailed);

  [[nodiscard]] records::Destinations keepers_of(TenantId tenant,
                                                 const mqtt::Publish& publish) const {
    return needs_.forwarding.keepers_of(tenant, publish);
  }

 private:
  bool deliver_locally(const mqtt::Publish& publish, const PublishSource& source,
                       const records::GroupList& named);
  void hand_to_others(const mqtt::Publish& publish, const mqtt::Publish* retained,
                      const PublishSource& source, const records::GroupList& named);
  // Returns the topic's new retained message: `publish`, or an empty message if there is no room.
  // Null means that nothing changes.
  [[nodiscard]] const mqtt::Publish* to_retain(const mqtt::Publish& publish,
                                               const PublishSource& source);

  Needs needs_;

  // These members are reused for each publish.
  PublishLayouts layouts_;
  Receivers receivers_;
  mqtt::Publish removal_;  // Empty message that to_retain returns.
};

}  // namespace godwit::front
