// The sessions of the clients that are connected to this front.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "broker/front/state/connect_packet.h"
#include "broker/front/state/connection.h"
#include "broker/front/state/in_shard.h"
#include "broker/routing/linear_hash.h"
#include "broker/routing/topic_index.h"
#include "broker/session/session.h"

namespace godwit::front {

// The reads of retained messages that are under way for one session.
struct RetainedReads {
  std::set<std::uint64_t> numbers;  // Read numbers; only the lowest (oldest) read advances.
  // Indexes the reads by filter, because a client may have thousands. The Read owns the text.
  std::set<std::pair<std::string_view, std::uint64_t>> by_filter;
  bool ready = false;  // The session is in Retained's list of sessions that may continue.
  // A message with RETAIN that the client itself has published. It hides the kept value from the
  // reads below `next_read` even if No Local keeps it from the client, but only once it is safe.
  struct OwnWrite {
    std::uint64_t next_read = 0;
    std::uint64_t pending_ack = 0;  // It is set at QoS 1 in a session of a shard.
    mqtt::PacketId exchange;        // It is set at QoS 2 in such a session.
  };
  // The topics on which a live message with RETAIN has arrived during the reads. A read skips such
  // a topic if the read's number is lower than the number stored here, and the kept
  // version is not newer.
  struct Live {
    std::uint64_t next_read = 0;
    std::uint64_t version = 0;
    OwnWrite own;
  };
  std::map<std::string, Live> seen_live;
  std::size_t seen_live_bytes = 0;
};

struct SessionSlot {
  routing::Subscriber subscriber;    // The session's number in the topic index and in the table.
  routing::Subscriber next;          // Next slot in the hash bucket; managed by the table.
  std::uint32_t generation = 0;      // Tells this session from earlier ones in the slot.
  Connection* connection = nullptr;  // Null only while the session begins or ends.
  session::Session session;

  std::unique_ptr<RetainedReads> retained_reads;  // Null without reads. Managed by Retained.
  std::unique_ptr<InShard> in_shard;              // Null if no shard knows the session.

  // Returns true if the session's subscriptions, queue, window and QoS 2 ids are in a shard. The
  // front has copies of the subscriptions, for delivery at QoS 0.
  [[nodiscard]] bool is_durable() const { return in_shard != nullptr && in_shard->holds_session; }
  // Returns true if only the leader of the shard knows the client (P-12).
  [[nodiscard]] bool is_registered() const {
    return in_shard != nullptr && in_shard->by.session == records::SessionNumber();
  }
  // Returns true if the shard decides which connection gets the session.
  [[nodiscard]] bool belongs_to_shard() const { return is_durable() || is_registered(); }

  // These two fields merge several matches of one subscriber, and are valid within one publish.
  std::uint64_t match_stamp = 0;
  std::uint32_t match_position = 0;
  std::uint32_t connected_at_seconds = 0;  // This is an Instant in whole seconds.
};

// Returns true if the session gets this message from its shard, so the front must not deliver it.
[[nodiscard]] inline bool comes_from_shard(const SessionSlot& slot, mqtt::Qos published,
                                           mqtt::Qos granted) {
  return slot.is_durable() && mqtt::lower(published, granted) != mqtt::Qos::kAtMostOnce;
}

// Does the same for a subscription that is not shared, which may get QoS 0 from its queue too.
[[nodiscard]] inline bool comes_from_shard(const SessionSlot& slot, const mqtt::Publish& publish,
                                           mqtt::Qos granted) {
  return slot.is_durable() && granted != mqtt::Qos::kAtMostOnce &&
         (publish.qos != mqtt::Qos::kAtMostOnce ||
          (takes(slot.in_shard->queued_qos0, publish.retain) && !is_broker_topic(publish.topic)));
}

// Returns the command that gives the session's shard the present login of the client.
[[nodiscard]] inline records::Renew renewal_of(const SessionSlot& slot) {
  return {slot.in_shard->by,
          {slot.session.principal.grant, login_end_of(*slot.connection).milliseconds_since_1970}};
}

// An idle connection may cost 700 bytes of user memory in all. The budget is:
//   socket (broker/net/sockets/socket_table.h)   72
//   connection (state/connection.h)             152
//   session                                     256 + 16 for its allocation and 8 in the table
//   client id                                    32, if it has no more than 19 bytes
//   its bucket and the free list                  8
//   at its home (connections/registry.h)         40 + 32 for the text
//   timers (keep alive, CONNECT deadline)        32, two entries of 16
//   together                                    648; the rest is slack of blocks and vectors.
// A login with an end takes 32 more.
static_assert(sizeof(SessionSlot) <= 256);

class SessionTable {
 public:
  SessionTable() : by_key_(slots_, hash_) {}
  SessionTable(const SessionTable&) = delete;
  SessionTable& operator=(const SessionTable&) = delete;

  SessionSlot& add(const session::SessionKey& key);
  void remove(SessionSlot& slot);

  [[nodiscard]] SessionSlot& at(routing::Subscriber subscriber) { return slots_[subscriber]; }
  [[nodiscard]] SessionSlot* find(const session::SessionKey& key);
  // Returns a number that no match_stamp has yet.
  [[nodiscard]] std::uint64_t next_stamp() { return ++last_stamp_; }
  // Returns null if no session has this number now.
  [[nodiscard]] SessionSlot* find(routing::Subscriber subscriber) {
    return subscriber.value() < slots_.all.size() ? slots_.all[subscriber.value()].get() : nullptr;
  }
  // Returns null if the session has ended, even if another session has its slot now.
  [[nodiscard]] SessionSlot* find(routing::Subscriber subscriber, std::uint32_t generation);
  [[nodiscard]] std::size_t size() const { return size_; }
  // Returns a number above that of every session.
  [[nodiscard]] std::uint32_t end() const { return static_cast<std::uint32_t>(slots_.all.size()); }

  // Visits every session. `visit` must not add or remove sessions.
  template <class Visit>
  void for_each(Visit visit) {
    for (const auto& slot : slots_.all) {
      if (slot != nullptr) {
        visit(*slot);
      }
    }
  }

 private:
  // Holds the slots by number. An entry is null if unused, and for number 0, which means "none".
  struct Slots {
    std::vector<std::unique_ptr<SessionSlot>> all = std::vector<std::unique_ptr<SessionSlot>>(1);
    [[nodiscard]] SessionSlot& operator[](routing::Subscriber subscriber) const {
      return *all[subscriber.value()];
    }
  };
  struct HashOfSlot {
    std::uint32_t operator()(const SessionSlot& slot) const { return slot.session.key.hash; }
  };

  HashOfSlot hash_;
  Slots slots_;
  routing::LinearHash<SessionSlot, routing::Subscriber, HashOfSlot, Slots> by_key_;
  std::vector<routing::Subscriber> free_;
  std::size_t size_ = 0;
  std::uint64_t last_stamp_ = 0;
  std::uint32_t next_generation_ = 0;
};

}  // namespace godwit::front
