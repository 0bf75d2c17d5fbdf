// A session in a shard gets a message directly if it is granted QoS 0, and otherwise from its
// shard. Front and shard each decide that by their own subscriptions. So when a packet moves topics
// from one way to the other, the old way stays open until its messages have arrived (P-26):
//
//   to the shard:  commit ──► drain ──► close the direct way ──► SUBACK
//   to the front:  open the direct way ──► drain ──► commit ──► SUBACK or UNSUBACK
//
// Thread: the front's. Pure.
#pragma once

#include <map>
#include <string>

#include "broker/mqtt/codec/packet.h"

namespace godwit::front {

struct WayChange {
  [[nodiscard]] bool is_any() const { return leaves_shard || !rises.empty(); }

  bool leaves_shard = false;
  // In the front, these filters get their QoS and No Local with the reply.
  std::map<std::string, mqtt::SubscriptionOptions> rises;
  bool keeps_no_local = false;  // A filter in `rises` keeps No Local until the reply.
};

}  // namespace godwit::front
