// What a front is built with. Plain values; the same for all fronts of a process except `self`.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

#include "base/ids.h"
#include "base/metrics.h"
#include "base/siphash.h"
#include "broker/access/logins.h"
#include "broker/front/offers.h"
#include "broker/records/shard_mail.h"
#include "broker/routing/retained_store.h"
#include "broker/routing/shared_group.h"
#include "broker/session/limits.h"

namespace godwit::front {

// What keeps a turn short, so that nobody on a thread starves the others.
struct TurnLimits {
  // Of one connection: packets, and deliveries that they cause. What it has sent beyond that is
  // looked at in the next turn.
  std::size_t packets_max = 4'096;
  std::size_t deliveries_max = 16'384;
  // Receivers of one publish that are served in a turn; if there are more, the publish takes
  // several turns. A message that is sent alone costs about five microseconds, so this is ten
  // milliseconds.
  std::size_t fanout_receivers_max = 2'048;
};

// How much of what clients have published may wait to be safe. Beyond it no more is read from those
// who wait.
struct ReceiptLimits {
  std::size_t waiting_bytes_max = std::size_t{4} << 20U;  // Of all clients of a front.
  std::uint32_t waiting_publishes_max = 10'000;           // Of one client.
};

// The shards of this node, where sessions live that outlast their connection.
struct ShardSettings {
  std::uint16_t count = 0;  // 0: there are none; such sessions are kept in memory.
  NodeId node;              // This one.
  // Other nodes lead some of them: what they have not allowed is forbidden (standings.h), and every
  // session lives in a shard (ADR 0016, 0020).
  bool is_clustered = false;
  // What goes where: the same for all nodes of a cluster, for ever. Secret, because clients choose
  // the names.
  HashKey placement_key;
  // The largest publish that a log takes.
  std::size_t record_bytes_max = records::kRecordBytesMax;
  // Set while the disk is nearly full: QoS 1 and 2 publishes are refused (P-6). Null: never.
  const std::atomic<bool>* space_is_low = nullptr;
  // Memory that sessions in shards take, with what they subscribe to. Null: it is not counted.
  const Metric* session_bytes = nullptr;
};

struct FrontSettings {
  ThreadIndex self;
  std::uint16_t thread_count = 1;
  HashKey hash_key;
  session::SessionLimits limits;
  TurnLimits turn;
  Offers offers;
  ShardSettings shards;
  ReceiptLimits receipts;
  routing::ShareStrategy share_strategy = routing::ShareStrategy::kRoundRobin;
  // Of the whole process; each front answers for its share of the threads.
  routing::RetainedLimits retained;
  // Bytes of queues, outboxes, retained messages and subscriptions of the whole process. Beyond a
  // front's share CONNECT is refused (0x89), QoS 1 and 2 publishes and new subscriptions too
  // (0x97), and QoS 0 is dropped.
  std::size_t memory_budget_bytes = std::size_t{2} << 30U;
  // It outlives the front. If it is null, every owner of a session can log in.
  const access::Logins* logins = nullptr;
};

}  // namespace godwit::front
