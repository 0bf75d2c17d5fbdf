#include "broker/shard/maintenance/directory.h"

#include <algorithm>

#include "broker/shard/store/payload_rows.h"

namespace godwit::shard {
namespace {

// One call reads bodies of at most about this size, so that it does not hold up the thread.
constexpr std::size_t kShownBodyBytesMax = std::size_t{4} << 20U;

std::optional<session::MessageFacts> describe_record(const storage::Reader& rows, ByteView record,
                                                     std::chrono::milliseconds age,
                                                     std::size_t payload_bytes_max) {
  BigEndianReader reader(record);
  const auto message = records::take_record(reader);
  if (!message) {
    return std::nullopt;
  }
  mqtt::Publish publish;
  publish.topic = message->topic;
  publish.payload = message->payload;
  publish.qos = message->qos;
  publish.retain = message->retain;
  if (message->lifetime) {
    publish.message_expiry_interval =
        static_cast<std::uint32_t>(session::whole_seconds(*message->lifetime - age));
  }
  const auto ref = records::ref_in(record);
  if (!ref) {
    return session::describe(publish, payload_bytes_max);
  }
  Bytes start;
  for (std::uint32_t piece = 0; piece < ref->pieces() && start.size() <= payload_bytes_max;
       ++piece) {
    const auto bytes = read_piece(rows, *ref, piece);
    if (!bytes) {
      return std::nullopt;
    }
    append(start, *bytes);
  }
  publish.payload = start;
  session::MessageFacts facts = session::describe(publish, payload_bytes_max);
  facts.payload_bytes = ref->size;
  return facts;
}

}  // namespace

std::uint32_t Directory::slot_count() const {
  return static_cast<std::uint32_t>(shard_.sessions_.by_slot_.size());
}

std::uint32_t Directory::next(std::uint32_t from, std::uint32_t end,
                              const session::Sieve& sieve) const {
  Sessions& sessions = shard_.sessions_;
  for (; from < end; ++from) {
    std::uint32_t& bound = sessions.queued_.bounds[from];
    if (bound < sieve.queued_min || (sieve.has_shares && !sessions.has_shared_[from])) {
      continue;
    }
    const DurableSession* one = sessions.by_slot_[from];
    bound =
        one != nullptr && !one->is_history() ? static_cast<std::uint32_t>(one->queue.size()) : 0;
    if (one != nullptr && bound >= sieve.queued_min &&
        (!sieve.has_shares || !one->shared.empty()) && (!sieve.is_connected || one->connected())) {
      break;
    }
  }
  return from;
}

const session::SessionView* Directory::show(const DurableSession* session) {
  shown_ = session;
  const bool is_of_client =
      session != nullptr && !session->row.ended && !is_of_group(session->row.client_id);
  return is_of_client ? this : nullptr;
}

const session::SessionView* Directory::at(std::uint32_t slot) {
  return show(shard_.sessions_.by_slot_.at(slot));
}

const session::SessionView* Directory::find(std::string_view client_id) {
  return show(shard_.sessions_.find(TenantId(), client_id));
}

std::vector<std::uint32_t> Directory::matching(mqtt::TopicName topic, std::uint32_t from,
                                               std::uint32_t end) const {
  std::vector<routing::Match> matches;
  shard_.sessions_.index_.match(TenantId(), topic, matches);
  return routing::subscribers_in(matches, from, end);
}

session::QueueFacts Directory::waiting_in(std::uint64_t group) {
  session::QueueFacts waiting;
  const DurableSession* one =
      shard_.sessions_.find(TenantId(), records::client_id_of(records::GroupId(group)));
  for (; one != nullptr; one = one->aside) {
    waiting.messages += one->queue.size();
    waiting.bytes += one->row.queued_bytes;
    waiting.messages_max = one->is_bare_part() ? 0 : one->row.queue_messages_max;
    waiting.bytes_max = one->row.queue_bytes_max;
  }
  return waiting;
}

std::optional<records::ShardTime> Directory::oldest_time(const DurableSession& session) const {
  const auto time_of = [&](const records::QueuedMessage& message) {
    const auto body = shard_.bodies_.read(message.body);
    return body ? std::optional(body->time) : std::nullopt;
  };
  for (const InFlight& entry : session.window) {
    if (entry.row.state != records::WindowState::kAwaitPubcomp) {
      return time_of(entry.row.message);
    }
  }
  const auto first = session.queue.peek(shard_.sessions_.store_of(session), 1);
  return first.empty() ? std::nullopt : time_of(first.front().message);
}

bool Directory::copy_queued(const DurableSession& session, records::QueueSequence from,
                            std::size_t count, std::vector<QueuedRecord>& to) {
  const auto rows = session.queue.peek_from(shard_.sessions_.store_of(session), from, count);
  if (!rows) {
    return false;
  }
  std::size_t bytes = 0;
  for (auto row = rows->begin(); row != rows->end() && bytes < kShownBodyBytesMax; ++row) {
    const auto body = shard_.bodies_.read(row->message.body);
    if (!body) {
      return false;
    }
    to.push_back({row->sequence, Bytes(body->record.begin(), body->record.end())});
    bytes += row->message.size_bytes;
    shard_.bodies_.trim();  // Otherwise a shard without entries would keep all that is read.
  }
  return true;
}

std::optional<session::MessageFacts> Directory::describe(std::string_view record,
                                                         std::size_t payload_bytes_max) const {
  return describe_record(shard_.reader_.rows(), as_bytes(record), {}, payload_bytes_max);
}

HistoryScan Directory::scan(const records::HistoryAsk& ask) {
  return {{shard_.keys_, shard_.reader_, shard_.sessions_, shard_.bodies_}, ask, now_};
}

Result<Bytes> Directory::piece_of(const records::PayloadRef& ref, std::uint32_t piece) const {
  return read_piece(shard_.reader_.rows(), ref, piece);
}

std::optional<std::string> Directory::find_below(std::string_view prefix, std::uint32_t from,
                                                 std::uint32_t end) {
  std::optional<std::string> found;
  const auto note_will = [&](std::string_view record, const std::string& client_id) {
    BigEndianReader reader(as_bytes(record));
    if (const auto will = records::take_record(reader);
        will && will->topic.text().starts_with(prefix)) {
      found = "the will of the client " + client_id;
    }
  };
  for (; from < end && !found; ++from) {
    shown_ = shard_.sessions_.by_slot_[from];
    if (shown_ == nullptr || shown_->row.ended || shown_->is_connector()) {
      continue;
    }
    const records::SessionRow& row = shown_->row;
    if (queues_below(prefix)) {
      found = is_of_group(row.client_id) ? "the queue of a shared subscription"
                                         : "the queue of the client " + row.client_id;
    } else if (row.will) {
      note_will(row.will->will.message, row.client_id);
    }
    shard_.bodies_.trim();
  }
  if (found || end < slot_count()) {
    return found;
  }
  // A will may leave its session between two calls, so its next places are searched last.
  shard_.wills().for_each_unpublished([&](auto /*number*/, const records::DueWillRow& will) {
    note_will(will.message, will.client_id);
  });
  shard_.outboxes().for_each([&](const auto& /*to*/, auto /*sequence*/, const auto& row) {
    BigEndianReader reader(as_bytes(row.message));
    const auto record = records::take_record(reader);
    if (!found && record && record->topic.text().starts_with(prefix) &&
        !records::is_made_as_letter(*record)) {
      found = "a message on its way to a queue";
    }
  });
  return found;
}

bool Directory::queues_below(std::string_view prefix) const {
  constexpr std::size_t kReadMax = 1'000;
  const auto brings_such = [&](const session::SubscriptionFacts& one) {
    return mqtt::TopicFilter::from_checked(one.filter).pattern().starts_with(prefix);
  };
  if (shown_->queue.empty() && shown_->window.empty()) {
    return false;
  }
  const bool is_group = is_of_group(shown_->row.client_id);
  if (!is_group && std::ranges::none_of(subscriptions(), brings_such)) {
    return false;
  }
  // A group has one filter, so its first message speaks for all.
  std::vector<records::QueuedMessage> first;
  for (const InFlight& one : shown_->window) {
    first.push_back(one.row.message);
  }
  for (const records::QueueRow& row :
       shown_->queue.peek(shard_.sessions_.store_of(*shown_), is_group ? 1 : kReadMax)) {
    first.push_back(row.message);
  }
  std::size_t bytes = 0;
  auto one = first.begin();
  for (; one != first.end() && bytes < kShownBodyBytesMax; ++one) {
    bytes += one->size_bytes;
    const auto record = one->size_bytes > 0 ? shard_.letters_.read(*one) : std::nullopt;
    if (record && record->topic.text().starts_with(prefix)) {
      return !records::is_made_as_letter(*record);  // Version 0.3.0 makes letters without asking.
    }
  }
  // A queue that is too long to be read may have such a message.
  return !is_group && (one != first.end() || shown_->queue.size() > kReadMax);
}

// --- one session ---------------------------------------------------------------------------------

session::QueueFacts Directory::queue() const {
  return {.messages = shown_->queue.size(),
          .bytes = shown_->row.queued_bytes,
          .messages_max = shown_->row.queue_messages_max,
          .bytes_max = shown_->row.queue_bytes_max,
          .in_flight = shown_->window.size(),
          .in_flight_max = shown_->row.receive_maximum,
          .sends_at_once = SessionDelivery::sends_at_once(*shown_),
          .dropped = shown_->row.dropped_messages};
}

session::SessionFacts Directory::facts() const {
  const records::SessionRow& row = shown_->row;
  session::SessionFacts facts{.client_id = row.client_id,
                              .user = row.user_name,
                              .connected = shown_->connected(),
                              .shard = shard_.id().value(),
                              .expiry_interval_seconds = row.expiry_interval_seconds,
                              .subscriptions = shown_->subscriptions.size() + shown_->shared.size(),
                              .queue = queue(),
                              .authenticator = session::authenticator_of(row.login.grant),
                              .grant = row.login.grant,
                              .login_end_milliseconds = row.login.end_milliseconds,
                              .is_connector = shown_->is_connector()};
  const auto& attachments = shard_.lanes().attachments();
  if (const auto owner = attachments.find(row.attachment); owner != attachments.end()) {
    facts.node_id = owner->second.node.value();
  }
  if (row.expires) {
    facts.expires_in_seconds = session::whole_seconds(*row.expires - now_);
    facts.absent_seconds = session::whole_seconds(
        now_ - (*row.expires - std::chrono::seconds(row.expiry_interval_seconds)));
  } else if (row.absent_since) {
    facts.absent_seconds = session::whole_seconds(now_ - *row.absent_since);
  }
  return facts;
}

std::optional<session::WillFacts> Directory::will(std::size_t payload_bytes_max) const {
  const std::optional<records::WillRow>& armed = shown_->row.will;
  auto message = armed ? describe(armed->will.message, payload_bytes_max) : std::nullopt;
  if (!message) {
    return std::nullopt;
  }
  return session::WillFacts{*std::move(message), armed->will.delay_seconds};
}

std::vector<session::SubscriptionFacts> Directory::subscriptions() const {
  std::vector<session::SubscriptionFacts> all;
  for (records::Subscribe::One& one : shard_.sessions_.subscriptions(*shown_)) {
    all.push_back({std::move(one.filter), static_cast<std::uint8_t>(one.options.qos),
                   one.options.no_local, one.options.retain_as_published, one.options.identifier});
  }
  return all;
}

std::vector<session::QueuedFacts> Directory::messages(std::size_t count,
                                                      std::size_t payload_bytes_max) const {
  std::size_t bytes = 0;
  const auto read = [&](const records::QueuedMessage& queued) {
    const bool is_read = queued.size_bytes > 0 && bytes < kShownBodyBytesMax;
    const auto body = is_read ? shard_.bodies_.read(queued.body) : std::nullopt;
    bytes += queued.size_bytes;
    auto facts = body ? describe_record(shard_.reader_.rows(), body->record, now_ - body->time,
                                        payload_bytes_max)
                      : std::nullopt;
    if (facts) {
      facts->qos = static_cast<std::uint8_t>(queued.qos);
      facts->retain = queued.retain;
    }
    return facts;
  };
  std::vector<session::QueuedFacts> all;
  for (const InFlight* one = shown_->window.begin();
       one != shown_->window.end() && all.size() < count; ++one) {
    all.push_back({session::kMessageStates.at(static_cast<std::size_t>(one->row.state)),
                   one->row.packet_id.value(), read(one->row.message)});
  }
  for (const records::QueueRow& row :
       shown_->queue.peek(shard_.sessions_.store_of(*shown_), count)) {
    all.push_back({session::kMessageStates.front(), std::nullopt, read(row.message)});
  }
  return all;
}

}  // namespace godwit::shard
