// The durable sessions of a shard: found by number, by client id and by topic.
//
// Owned by the shard, used on its thread.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/siphash.h"
#include "broker/mqtt/topic.h"
#include "broker/session/session_key.h"
#include "broker/shard/bodies.h"
#include "broker/shard/durable_session.h"

namespace godwit::shard {

// A session that a message matches, with what all its matching subscriptions say together.
struct Receiver {
  DurableSession* session = nullptr;
  routing::SubscriptionBits bits;
  std::vector<std::uint32_t> identifiers;
};

// Publishes that match it have to come to this shard, or, of a shared subscription, to that of its
// group: what is sent at QoS 0 takes no way through a log.
[[nodiscard]] bool brings_messages(const records::Subscribe::One& subscription);

// What waits in the queues of all sessions, for metrics.
struct Queued {
  std::int64_t messages = 0;
  std::int64_t bytes = 0;
};

class Sessions {
 public:
  // `hash_key`: of this process, for the tables of names that clients choose.
  Sessions(HashKey hash_key, const records::Keys& keys, StateReader& reader, StateWriter& writer);

  // Everything from rows; `last` is the newest number that was given out.
  void load(records::SessionNumber last);
  [[nodiscard]] records::SessionNumber last() const { return last_; }

  // Null: there is none.
  [[nodiscard]] DurableSession* find(records::SessionNumber number);
  [[nodiscard]] DurableSession* find(TenantId tenant, std::string_view client_id);
  // What a command of this ownership is about; null if the ownership is over (P-8).
  [[nodiscard]] DurableSession* find(const records::Owned& by);
  [[nodiscard]] DurableSession& create(TenantId tenant, std::string_view client_id);
  // Records where its client is connected. An empty attachment means nowhere.
  void attach(DurableSession& session, records::Attachment attachment);
  // Nobody finds it any more, by client id or topic. What it has is given back by `take_back`.
  void end(DurableSession& session);

  void subscribe(DurableSession& session, const records::Subscribe::One& one);
  // Nothing: it does not subscribe to that.
  [[nodiscard]] std::optional<records::SubscriptionRecord> subscription(
      const DurableSession& session, std::string_view filter) const;
  // All of them, shared ones too, in the order of their filters.
  [[nodiscard]] std::vector<records::Subscribe::One> subscriptions(
      const DurableSession& session) const;
  void unsubscribe(DurableSession& session, std::string_view filter);

  // Sessions that have to be told, each once; `publisher` is left out where it asked for that. The
  // result lives until the next call.
  [[nodiscard]] std::vector<Receiver>& match(TenantId tenant, mqtt::TopicName topic,
                                             std::uint64_t publisher);

  // Groups of several nodes that match it and have members, in an order that all replicas have.
  [[nodiscard]] std::vector<DurableSession*> match_groups(TenantId tenant, mqtt::TopicName topic);
  // From now on it is one of them.
  void find_group_by(DurableSession& group, std::string_view filter);

  // Gives back up to `rows` messages of sessions that have ended, each to `let_go`. False: nothing
  // is left.
  using LetGo = std::function<void(const records::QueuedMessage& message, bool in_flight)>;
  bool take_back(std::size_t rows, const LetGo& let_go);
  [[nodiscard]] bool has_ended() const { return !ended_.empty(); }

  // It is the session of a shared group of several nodes.
  [[nodiscard]] static Members& members_of(DurableSession& group);
  // Made if there is none.
  [[nodiscard]] DurableSession& aside_of(DurableSession& group);

  void touch(DurableSession& session);
  // Rows of all that has changed.
  void flush(storage::Batch& to);

  // Without those of shared groups.
  [[nodiscard]] std::size_t size() const { return by_key_.size() - groups_; }
  // Counts those of them whose client is not connected.
  [[nodiscard]] std::size_t absent_count() const { return size() - connected_; }
  [[nodiscard]] Queued& queued() { return queued_; }
  // Of all sessions, without those of shared groups.
  [[nodiscard]] std::size_t subscription_count() const { return index_.size(); }
  // Of memory, about: of sessions and subscriptions, without queues.
  [[nodiscard]] std::size_t bytes() const;
  template <class Visit>
  void for_each(Visit visit) {
    for (auto& [number, session] : by_number_) {
      visit(*session);
    }
  }

  [[nodiscard]] QueueStore store_of(const DurableSession& session) {
    return {keys_, reader_, writer_, session.number};
  }

 private:
  DurableSession& add(std::unique_ptr<DurableSession> session);
  void load_sessions();
  void load_subscriptions();
  void load_members();
  void find_asides();
  void load_windows();
  void load_received_qos2();
  void load_in_flight(DurableSession& session, records::QueueSequence sequence,
                      records::WindowRow row);
  // Of a row that names its session; null, and noted, if there is none.
  [[nodiscard]] DurableSession* owner_of(ByteView key);
  // No retained messages are read for this subscription any more.
  void end_reads(DurableSession& session, std::string_view filter);
  void index(DurableSession& session, mqtt::TopicFilter filter,
             const records::SubscriptionRecord& options);
  // Of one session; false if `rows` were not enough.
  bool take_back(DurableSession& session, std::size_t& rows, const LetGo& let_go);
  void flush_session(DurableSession& session, storage::Batch& to);
  void write_members(DurableSession& group);

  const records::Keys& keys_;
  StateReader& reader_;
  StateWriter& writer_;
  Queued queued_;
  records::SessionNumber last_;
  std::unordered_map<records::SessionNumber, std::unique_ptr<DurableSession>> by_number_;
  std::unordered_map<session::SessionKey, DurableSession*, session::SessionKeyHash> by_key_;
  std::size_t groups_ = 0;        // How many of these are of shared groups.
  std::size_t connected_ = 0;     // How many of the others have their client.
  std::size_t id_bytes_ = 0;      // Of their client ids.
  std::size_t shared_bytes_ = 0;  // Of shared subscriptions.
  std::vector<DurableSession*> by_slot_;
  std::vector<std::uint32_t> free_slots_;
  routing::TopicIndex index_;
  routing::TopicIndex group_index_;  // Of the sessions of groups of several nodes.
  std::set<records::SessionNumber> ended_;
  std::vector<records::SessionNumber> dirty_;
  std::vector<routing::Match> matches_;
  std::vector<Receiver> receivers_;
};

}  // namespace godwit::shard
