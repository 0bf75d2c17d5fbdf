// Handles SUBSCRIBE and UNSUBSCRIBE (sections 3.8 to 3.11): decides on each filter, and changes the
// session's subscriptions. SubscribeReplies sends the reply when the change is in force.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/front/delivery/throttle.h"
#include "broker/front/packets/history/readers.h"
#include "broker/front/packets/subscribe/subscribe_replies.h"

namespace godwit::front {

class SubscribeFlow {
 public:
  struct Needs {
    const FrontSettings& settings;
    const access::Policy& policy;
    Subscriptions& subscriptions;
    Retained& retained;
    SubscribeReplies& replies;
    Lifecycle& lifecycle;
    ShardLink& link;
    FrontProbe& probe;
    const Log& log;
    Throttle& throttle;
    const routing::RouteTable& routes;
    HistoryReaders& histories;
  };
  explicit SubscribeFlow(const Needs& needs) : needs_(needs) {}

  void subscribe(Connection& connection, const mqtt::Frame& frame);
  void unsubscribe(Connection& connection, const mqtt::Frame& frame);

 private:
  // The result of one SUBSCRIBE, which grows filter by filter.
  struct Subscribed {
    SubscribeReply reply;
    std::uint32_t identifier = 0;  // Subscription Identifier of the packet; 0: none.
    std::vector<records::Subscribe::One> to_commit;
    access::FilterBudget budget = {};
    bool joins_group = false;
  };

  // `readers` has the answers for the filters that read histories.
  void subscribe(Connection& connection, const mqtt::Subscribe& packet,
                 const HistoryReaders::Answers& readers);
  // Returns true if the packet has to wait until its readers of histories have their starts.
  [[nodiscard]] bool opens_readers(Connection& connection, const mqtt::Subscribe& packet,
                                   const mqtt::Frame& frame);
  [[nodiscard]] mqtt::ReasonCode subscribe_one(SessionSlot& slot,
                                               const mqtt::FilterRequest& request,
                                               Subscribed& subscribed);
  // Handles a filter that begins with "$queue/", which may stand for a shared group.
  [[nodiscard]] mqtt::ReasonCode subscribe_to_queue(SessionSlot& slot,
                                                    const mqtt::FilterRequest& request,
                                                    Subscribed& subscribed);
  // Ends a subscription in this front. Returns true if it existed.
  bool end(SessionSlot& slot, mqtt::TopicFilter filter);
  // Notes where a shared group's messages are stored when a session in a shard joins the group.
  void note_group(SessionSlot& slot, const mqtt::FilterRequest& request,
                  Subscribed& subscribed) const;
  // Notes the filter for the client event that goes out with the reply.
  void announce(const mqtt::FilterRequest& request, SubscribeReply& reply) const;

  Needs needs_;
};

}  // namespace godwit::front
