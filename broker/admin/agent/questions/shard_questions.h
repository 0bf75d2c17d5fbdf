// These are the questions about the content of one shard, and their replies. A node answers them
// from its own replica. In a spread cluster they may travel to a node that has one, inside OfShard.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/admin/agent/questions/questions.h"
#include "broker/mqtt/text/connector_names.h"

namespace godwit::admin {

template <class Reply>
struct FromShard {
  Reply what;
  std::uint64_t applied = 0;  // The reply reflects no later entry.
};
template <class Reply>
struct Fields<FromShard<Reply>> {
  static constexpr std::string_view kName = {};
  template <class Self, class Visit>
  static void each(Self& self, const Visit& visit) {
    GODWIT_FIELD(what) GODWIT_FIELD(applied)
  }
};

template <class Question>
struct OfShard {
  using Reply = FromShard<typename Question::Reply>;
  Question what;
  std::uint32_t shard = 0;
  std::uint64_t applied_min = 0;  // The replica must have applied this entry.
};
template <class Question>
struct Fields<OfShard<Question>> {
  static constexpr std::string_view kName = Fields<Question>::kName;
  template <class Self, class Visit>
  static void each(Self& self, const Visit& visit) {
    GODWIT_FIELD(what) GODWIT_FIELD(shard) GODWIT_FIELD(applied_min)
  }
};

// --- one session ---------------------------------------------------------------------------------

struct HoldingQuestion {
  using Reply = std::optional<Holding>;
  LookQuestion look;
};
GODWIT_FIELDS(HoldingQuestion, look);

struct SessionEpoch {
  std::uint64_t session = 0;  // It is 0 if there is no session.
  std::uint64_t epoch = 0;

  [[nodiscard]] records::Owned owned() const {
    return {records::SessionNumber(session), records::Epoch(epoch)};
  }
  friend bool operator==(const SessionEpoch&, const SessionEpoch&) = default;
};
GODWIT_FIELDS(SessionEpoch, session, epoch);

// One entry drops at most this many messages, so that it does not hold up its shard.
inline constexpr std::uint32_t kPurgedMessagesMax = 2'048;

// A Mark shows how far the change of a session has come.
struct Mark {
  SessionEpoch by;
  bool is_connected = false;
  bool has_filter = false;
  std::uint64_t next_sequence = 0;  // A clearing spares the messages from here on.
  std::optional<std::uint64_t> first_queued = {};
  std::vector<std::uint16_t> read_ahead = {};  // An HTTP queue has these packet ids in flight.
  bool is_deliverable = false;

  [[nodiscard]] bool exists() const { return by.session != 0; }
  friend bool operator==(const Mark&, const Mark&) = default;
};
GODWIT_FIELDS(Mark, by, is_connected, has_filter, next_sequence, first_queued, read_ahead,
              is_deliverable);

struct MarkQuestion {
  using Reply = Mark;
  std::string client_id;
  std::string filter;
  bool with_queue = false;
  bool with_read_ahead = false;
  std::optional<std::uint64_t> next_sequence = {};  // The mark leaves out messages from here on.
};
GODWIT_FIELDS(MarkQuestion, client_id, filter, with_queue, with_read_ahead, next_sequence);

// An Addressee is a session as one sees it who gives it messages by records::Requeue.
struct Addressee {
  std::uint64_t session = 0;  // It is 0 if there is no session.
  std::string user;
  std::uint64_t requeued = 0;
  std::uint64_t messages_free = 0;
  std::uint64_t bytes_free = 0;
  std::string grant = {};  // This is the result of grant_to_text.
  bool is_client = false;  // Version 0.3.0 does not send this, and goes by the user alone.

  [[nodiscard]] bool is_connector() const { return user == mqtt::kConnectorUser && !is_client; }
};
GODWIT_FIELDS(Addressee, session, user, requeued, messages_free, bytes_free, grant, is_client);

struct AddresseeQuestion {
  using Reply = Addressee;
  std::string client_id;
};
GODWIT_FIELDS(AddresseeQuestion, client_id);

// --- lists in pages ------------------------------------------------------------------------------

// A PageRest says where a page goes on, and how much room and time it has left.
struct PageRest {
  Position from;
  std::uint64_t items = 0;
  std::uint64_t bytes = 0;
  std::uint32_t microseconds = 0;
};
GODWIT_FIELDS(PageRest, from, items, bytes, microseconds);

template <class Item>
struct Listed {
  std::vector<Item> items;
  std::optional<Position> next;  // It is empty at the end of the shard.
  std::uint64_t bytes_left = 0;
  bool repeats = false;  // The position was that of another copy, so the shard has begun again.
};
template <class Item>
struct Fields<Listed<Item>> {
  static constexpr std::string_view kName = {};
  template <class Self, class Visit>
  static void each(Self& self, const Visit& visit) {
    GODWIT_FIELD(items) GODWIT_FIELD(next) GODWIT_FIELD(bytes_left) GODWIT_FIELD(repeats)
  }
};

struct SessionsQuestion {
  using Reply = Listed<session::SessionFacts>;
  Selection selection;
  std::string state;  // It is "connected", "absent" or empty.
  PageRest rest = {};
};
GODWIT_FIELDS(SessionsQuestion, selection, state, rest);

struct SubscriberFacts {
  std::string client_id;
  bool connected = false;
  std::string filter;
  std::uint8_t qos = 0;
};
GODWIT_FIELDS(SubscriberFacts, client_id, connected, filter, qos);

// This asks for the subscriptions that fit every text that is not empty.
struct SubscribersQuestion {
  using Reply = Listed<SubscriberFacts>;
  std::string topic;
  std::string group;
  Selection selection;
  std::string filter_search;  // The filter contains this text.
  PageRest rest = {};
};
GODWIT_FIELDS(SubscribersQuestion, topic, group, selection, filter_search, rest);

struct DelayedFacts {
  std::uint64_t number = 0;
  std::uint64_t due_milliseconds = 0;
  std::string client_id;
  std::string user;
  session::MessageFacts message;
};
GODWIT_FIELDS(DelayedFacts, number, due_milliseconds, client_id, user, message);

struct DelayedPart {
  std::vector<DelayedFacts> items;
  // The first message that was not looked at has these; both are 0 if there is none.
  std::uint64_t next_due_milliseconds = 0;
  std::uint64_t next_number = 0;
};
GODWIT_FIELDS(DelayedPart, items, next_due_milliseconds, next_number);

// Asks for the delayed messages from this one on, in the order in which they are due.
struct DelayedQuestion {
  using Reply = DelayedPart;
  std::uint64_t due_milliseconds = 0;
  std::uint64_t number = 0;
  std::string filter;
  std::uint32_t limit = 0;
  std::uint32_t payload_bytes_max = 0;
};
GODWIT_FIELDS(DelayedQuestion, due_milliseconds, number, filter, limit, payload_bytes_max);

struct DueFacts {
  std::optional<std::uint64_t> due_milliseconds;  // It is empty unless such a message waits.
  std::uint64_t time_milliseconds = 0;            // That of the last entry of the shard.
};
GODWIT_FIELDS(DueFacts, due_milliseconds, time_milliseconds);

struct DueQuestion {
  using Reply = DueFacts;
  std::uint64_t number = 0;
};
GODWIT_FIELDS(DueQuestion, number);

// --- whole shards --------------------------------------------------------------------------------

struct GroupFacts {
  static constexpr std::size_t kFirstMembers = 5;

  std::string filter;
  std::uint64_t members = 0;
  std::uint64_t connected = 0;
  std::uint64_t waiting_messages = 0;
  std::uint64_t waiting_bytes = 0;
  std::vector<std::string> first_members;
  std::uint64_t parts = 1;
};
GODWIT_FIELDS(GroupFacts, filter, members, connected, waiting_messages, waiting_bytes,
              first_members, parts);

// The reply counts the members of the groups that follow `after`: those of a page, and one more.
struct GroupsQuestion {
  using Reply = std::vector<GroupFacts>;
  std::string after;
  std::uint32_t limit = 0;
  std::string tenant = {};
};
GODWIT_FIELDS(GroupsQuestion, after, limit, tenant);

struct WaitingQuestion {
  using Reply = std::vector<session::QueueFacts>;  // Each group has one.
  std::vector<std::uint64_t> groups;
};
GODWIT_FIELDS(WaitingQuestion, groups);

struct QueuesQuestion {
  using Reply = std::vector<BacklogFacts>;
  BacklogsQuestion which;
};
GODWIT_FIELDS(QueuesQuestion, which);

struct UserRemains {
  static constexpr std::size_t kAbsentMax = 16'384;  // A later reply names the others.

  std::uint64_t left = 0;  // This counts the sessions, and the wills that are due.
  std::vector<SessionEpoch> absent;
  bool spares_connectors = false;  // Version 0.3.0 counts them for mqtt::kConnectorUser.
};
GODWIT_FIELDS(UserRemains, left, absent, spares_connectors);

struct UserQuestion {
  using Reply = UserRemains;
  std::string user;
};
GODWIT_FIELDS(UserQuestion, user);

struct PrefixQuestion {
  using Reply = std::optional<std::string>;  // It describes something that is stored below it.
  std::string prefix;
};
GODWIT_FIELDS(PrefixQuestion, prefix);

struct BlockingFilter {
  std::string filter;  // A long one is cut, and ends with "...".
  std::uint64_t subscriptions = 0;
};
GODWIT_FIELDS(BlockingFilter, filter, subscriptions);

struct Blockers {
  static constexpr std::size_t kFiltersMax = 20;
  static constexpr std::size_t kFilterBytesMax = 256;

  std::uint64_t subscriptions = 0;      // This also counts those of filters that are left out.
  std::vector<BlockingFilter> filters;  // Those with the earliest wildcard come first.

  // Changes only `filters`.
  void list(BlockingFilter one);
};
GODWIT_FIELDS(Blockers, subscriptions, filters);

// Asks for the subscriptions whose messages one of these shards would have to store. The member of
// a group may be in any shard.
struct BlockersQuestion {
  using Reply = Blockers;
  std::vector<std::uint16_t> lost;
};
GODWIT_FIELDS(BlockersQuestion, lost);

// The reply describes the shard, and all others of which the node has a replica.
struct TableQuestion {
  using Reply = std::vector<ShardFacts>;
  bool ok = true;
};
GODWIT_FIELDS(TableQuestion, ok);

}  // namespace godwit::admin
