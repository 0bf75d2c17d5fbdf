// Wills publishes the wills that shards hold (section 3.1.2.5), and their delayed messages. A shard
// decides when a will is due, and a front authorizes it and finds its destinations (P-5).
//
// Thread: the front's. Pure.
#pragma once

#include <span>

#include "broker/front/fanout/acceptance.h"
#include "broker/front/fanout/fanout.h"

namespace godwit::front {

class Wills {
 public:
  struct Needs {
    const FrontSettings& settings;
    const access::Policy& policy;
    SessionTable& sessions;
    const Acceptance& acceptance;
    Fanout& fanout;
    ShardPublisher& shards;
    ShardLink& link;
    FrontProbe& probe;
    WayWaits& way_waits;
    const Instant& turn_time;
  };
  Wills(const Needs& needs, MetricSheet& metrics);

  // Tells the shard of a due will where that will goes.
  void match(const records::WillToMatch& will, Instant now);
  // Gives connected subscribers the wills of this front's clients, and the `waiting` ones, because
  // the process stops. The other subscribers get them from the shards.
  void publish_at_stop(std::span<const records::WillToMatch> waiting, Instant now);

 private:
  struct Author {
    access::Subject subject;
    bool by_password;  // No certificate has proven the user name.
  };

  void route(const records::WillToMatch& will, Instant now);
  [[nodiscard]] bool is_allowed(const Author& author, const mqtt::Publish& will, Instant now);
  void publish_at_stop(const Author& author, mqtt::Publish publish, PublishSource source);

  Needs needs_;
  Metric& delayed_published_;
  Metric& delayed_denied_;
  bool are_all_out_ = false;  // The shards are in memory, and the stop has published their wills.
};

}  // namespace godwit::front
