// Sessions holds the persistent sessions of a shard and finds them by number, client id and topic.
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/encoding/siphash.h"
#include "broker/mqtt/text/topic.h"
#include "broker/session/session_key.h"
#include "broker/shard/state/bodies.h"
#include "broker/shard/state/counts/held_grants.h"
#include "broker/shard/state/counts/tenant_sessions.h"
#include "broker/shard/state/durable_session.h"

namespace godwit::shard {

// A session that a message matches, with the merged options of all its matching subscriptions.
struct Receiver {
  DurableSession* session = nullptr;
  routing::SubscriptionBits bits;
  std::vector<std::uint32_t> identifiers;
};

// Says whether matching publishes must come to this shard or, for a shared subscription, to the
// shard of its group. Messages at QoS 0 do not go through a log.
[[nodiscard]] bool brings_messages(const records::Subscribe::One& subscription);

// A group's id begins with U+0000, which no client id may contain (MQTT-1.5.4-2).
[[nodiscard]] inline bool is_of_group(std::string_view client_id) {
  return client_id.starts_with('\0');
}

// The sizes of the queues of all sessions, for metrics and for the administration.
struct Queued {
  std::int64_t messages = 0;
  std::int64_t bytes = 0;
  std::size_t unwritten = 0;  // So many messages were queued since the last flush.
  // The queue of a slot has at most so many messages. A scan thus need not read each session.
  std::vector<std::uint32_t> bounds;
};

// Returns the members of a shared group in a cluster. `group` is the group's session.
[[nodiscard]] Members& members_of(DurableSession& group);
// Writes the rows of the members that have changed, if this is the session of a group.
void write_members(DurableSession& group, const records::Keys& keys, StateWriter& writer);

class Sessions {
 public:
  // `hash_key` is this process's key for the tables of names that clients choose.
  Sessions(HashKey hash_key, const records::Keys& keys, StateReader& reader, StateWriter& writer);

  // Loads all sessions from their rows. `last` is the newest session number that was assigned.
  void load(records::SessionNumber last);
  [[nodiscard]] records::SessionNumber last() const { return last_; }

  // Returns null if there is no such session.
  [[nodiscard]] DurableSession* find(records::SessionNumber number);
  [[nodiscard]] DurableSession* find(TenantId tenant, std::string_view client_id);
  // Returns the session that a command refers to, or null if that ownership has ended (P-8).
  [[nodiscard]] DurableSession* find(const records::Owned& by);
  [[nodiscard]] DurableSession& create(TenantId tenant, std::string_view client_id);
  // Records where the session's client is connected. An empty attachment means disconnected.
  void attach(DurableSession& session, records::Attachment attachment);
  // Returns the first `count` sessions that are connected under an attachment, in ascending order.
  [[nodiscard]] std::vector<records::SessionNumber> owned_by(records::Attachment attachment,
                                                             std::size_t count = SIZE_MAX) const;
  // Ends a session, so that no client id or topic finds it. `take_back` releases its messages.
  void end(DurableSession& session);

  void subscribe(DurableSession& session, const records::Subscribe::One& one);
  // Returns nothing if the session does not subscribe to this filter.
  [[nodiscard]] std::optional<records::SubscriptionRecord> subscription(
      const DurableSession& session, std::string_view filter) const;
  // Returns all subscriptions of the session, shared ones too, sorted by filter.
  [[nodiscard]] std::vector<records::Subscribe::One> subscriptions(
      const DurableSession& session) const;
  void unsubscribe(DurableSession& session, std::string_view filter);

  // Returns the sessions that match the topic, each once. A subscription with No Local does not
  // match if its client is `publisher`. The result is valid until the next call.
  [[nodiscard]] std::vector<Receiver>& match(TenantId tenant, mqtt::TopicName topic,
                                             std::uint64_t publisher);

  // Works like match(), but looks only at these sessions, so its cost follows their number.
  [[nodiscard]] std::vector<Receiver>& match(TenantId tenant, mqtt::TopicName topic,
                                             std::uint64_t publisher,
                                             std::span<const records::SessionNumber> among);
  // Returns the groups of a cluster that match the topic and have members. The order is the same on
  // all replicas.
  [[nodiscard]] std::vector<DurableSession*> match_groups(TenantId tenant, mqtt::TopicName topic);
  // Lets match_groups() find the group by this filter, if it is the first part.
  void find_group_by(DurableSession& group, std::string_view filter);

  // Passes up to `rows` messages of ended sessions to `let_go`. With `of_letters`, these are the
  // sessions that make dead letters, and otherwise the others. Returns false if none are left.
  using LetGo = std::function<void(DurableSession& session, const records::QueuedMessage& message,
                                   bool in_flight)>;
  bool take_back(bool of_letters, std::size_t rows, const LetGo& let_go);
  [[nodiscard]] bool has_ended(bool of_letters = false) const {
    return !(of_letters ? ended_with_letters_ : ended_).empty();
  }

  // Returns the session for the messages that the group sets aside, and creates it if necessary.
  [[nodiscard]] DurableSession& aside_of(DurableSession& group);

  void touch(DurableSession& session);
  [[nodiscard]] std::size_t changed_count() const { return dirty_.size(); }
  // Writes the rows of all sessions that have changed.
  void flush(storage::Batch& to);

  // Counts the sessions of clients, not those of shared groups.
  [[nodiscard]] std::size_t size() const { return by_key_.size() - groups_; }
  // Counts the sessions whose client is not connected.
  [[nodiscard]] std::size_t absent_count() const { return size() - connected_; }
  // Returns the sessions of connectors that have not ended, in no order.
  [[nodiscard]] const std::vector<DurableSession*>& connectors() const { return connectors_; }
  [[nodiscard]] Queued& queued() { return queued_; }
  [[nodiscard]] TenantSessions& of_tenants() { return of_tenants_; }
  [[nodiscard]] HeldGrants& grants() { return grants_; }
  // Counts the subscriptions of all sessions, without shared subscriptions.
  [[nodiscard]] std::size_t subscription_count() const { return index_.size(); }
  // Returns the approximate memory of sessions and subscriptions, without queues.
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
  friend class Directory;  // It reads, and lowers `Queued::bounds`.

  DurableSession& add(std::unique_ptr<DurableSession> session);
  // Makes the receivers of `matches_`, in which the matches of a session are neighbours.
  [[nodiscard]] std::vector<Receiver>& merge_matches(mqtt::TopicName topic,
                                                     std::uint64_t publisher);
  // Loads subscriptions, members, windows and received packet ids.
  void load_their_rows();
  void find_asides();
  // Returns the session that a row's key names. If it is missing, notes the error and returns null.
  [[nodiscard]] DurableSession* owner_of(ByteView key);
  // Ends the read of retained messages for this subscription.
  void end_reads(DurableSession& session, std::string_view filter);
  void index(DurableSession& session, mqtt::TopicFilter filter,
             const records::SubscriptionRecord& options);
  // Passes one session's messages to `let_go`. Returns false if `rows` was not enough.
  bool take_back(DurableSession& session, std::size_t& rows, const LetGo& let_go);
  void flush_session(DurableSession& session, storage::Batch& to);

  const records::Keys& keys_;
  StateReader& reader_;
  StateWriter& writer_;
  Queued queued_;
  HeldGrants grants_;
  TenantSessions of_tenants_;
  records::SessionNumber last_;
  std::unordered_map<records::SessionNumber, std::unique_ptr<DurableSession>> by_number_;
  const HashKey hash_key_;
  std::unordered_map<session::SessionKey, DurableSession*, session::SessionKeyHash> by_key_;
  std::size_t groups_ = 0;        // Number of sessions in `by_key_` that belong to shared groups.
  std::size_t connected_ = 0;     // Number of clients' sessions that are connected.
  std::size_t id_bytes_ = 0;      // Total size of the client ids in `by_key_`.
  std::size_t shared_bytes_ = 0;  // Memory of shared subscriptions.
  std::vector<DurableSession*> by_slot_;
  std::vector<DurableSession*> connectors_;
  std::vector<bool> has_shared_;  // The session of a slot has had a shared subscription.
  std::vector<std::uint32_t> free_slots_;
  routing::TopicIndex index_;
  routing::TopicIndex group_index_;  // Sessions of shared groups in a cluster, by filter.
  std::set<std::pair<records::Attachment, records::SessionNumber>> by_owner_;
  std::set<records::SessionNumber> ended_;
  std::set<records::SessionNumber> ended_with_letters_;
  std::vector<records::SessionNumber> dirty_;
  std::vector<routing::Match> matches_;
  std::vector<Receiver> receivers_;
};

}  // namespace godwit::shard
