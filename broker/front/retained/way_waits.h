// WayWaits holds back a RETAIN message of this front while its topic has messages on another way
// (P-29, common/writes/topic_ways.h). A topic with one writer never waits. In a cluster the class
// does nothing, because the shard of the topic orders.
//
// Thread: the front's. Pure.
#pragma once

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "broker/front/common/writes/retained_writes.h"
#include "broker/front/delivery/wire.h"
#include "broker/front/shards/shard_link.h"
#include "broker/front/state/session_table.h"

namespace godwit::front {

class WayWaits {
 public:
  WayWaits(const FrontSettings& settings, ConnectionTable& connections, ShardLink& link, Wire& wire)
      : settings_(settings), connections_(connections), link_(link), wire_(wire) {}

  struct Write {
    TenantId tenant;
    mqtt::TopicName topic;
    std::optional<ShardId> through = {};  // As in Way.
  };
  // If it returns true, route the message in this turn. Otherwise call `wait`.
  [[nodiscard]] bool may_route(const Write& write);
  void wait(const Write& write, std::function<void()> route);
  // Returns true if this packet has to wait; it is read again after a ResumeInput.
  [[nodiscard]] bool holds(Connection& connection, const mqtt::Frame& frame) {
    return has_retain_flag(frame) && !settings_.shards.is_clustered &&
           holds_retained(connection, frame);
  }
  // See TopicWays::widen.
  void widen(TenantId tenant, mqtt::TopicName topic, std::vector<routing::Destination>& to);
  void advance(Instant now) {
    if (undrained_ > 0 && due_ == kNever) {
      due_ = now + kUndrainedAgeMax;
    } else if (now >= due_) {
      due_ = kNever;
      drain();
    }
  }
  [[nodiscard]] Instant next_deadline() const { return due_; }
  // Ends all waits for good, because a drain needs fronts that may have stopped.
  void stop();

 private:
  // After so many new topics, or so long after the first, a drain lets the table forget them.
  static constexpr std::size_t kUndrainedMax = 1'024;
  static constexpr Duration kUndrainedAgeMax = std::chrono::seconds(1);
  using Key = std::pair<std::uint64_t, std::optional<ShardId>>;

  [[nodiscard]] bool holds_retained(Connection& connection, const mqtt::Frame& frame);
  [[nodiscard]] Key key_of(const Write& write) const;
  [[nodiscard]] bool enter(const Key& key);
  void drain();
  void release();
  [[nodiscard]] TopicWays& ways() const { return settings_.retained_writes->ways; }

  const FrontSettings& settings_;
  ConnectionTable& connections_;
  ShardLink& link_;
  Wire& wire_;
  std::map<Key, std::vector<std::function<void()>>> waiting_;
  std::size_t undrained_ = 0;
  Instant due_ = kNever;
  bool is_draining_ = false;
  bool has_stopped_ = false;
};

}  // namespace godwit::front
