#include "broker/shard/delivery/session_delivery.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/check.h"
#include "broker/shard/delivery/full_queue.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::Ack;
using records::AckKind;
using records::QueuedMessage;
using records::QueueRow;
using records::WindowState;

namespace {

constexpr std::size_t kPacketIdsMax = 65'535;
// A connector's queue may be huge, but what is in flight is in the memory of its node.
constexpr std::uint64_t kConnectorWindowBytesMax = std::uint64_t{16} << 20U;

// MQTT-4.6.0-4: PUBRELs have the order of their PUBRECs.
void resend_pubrels(const DurableSession& session, Effects& effects) {
  std::map<std::uint64_t, mqtt::PacketId> received;
  for (const InFlight& entry : session.window) {
    if (entry.row.state == WindowState::kAwaitPubcomp) {
      received.emplace(entry.row.received, entry.row.packet_id);
    }
  }
  for (const auto& [place, packet_id] : received) {
    effects.events.emplace_back(SendPubrel{session.owner(), packet_id});
  }
}

// A new connection gets its full Receive Maximum even if the previous connection left messages
// without PUBCOMP, because a PUBREL does not count. A client that never sends PUBCOMP gets this
// extra capacity only once; otherwise the window would grow with each connection.
std::size_t window_max(const DurableSession& session) {
  return std::min<std::size_t>(kPacketIdsMax, 2 * std::size_t{session.row.receive_maximum});
}

// Only deliveries fill a window, so the last one tells the front whether anything waits for room.
bool has_much_room(const DurableSession& session) {
  return session.queue.empty() && 2 * session.used <= session.row.receive_maximum &&
         2 * session.window_bytes <=
             std::min(session.row.queue_bytes_max, kConnectorWindowBytesMax) &&
         session.used <= records::kMemberWindowMax / 2;
}

Delivery delivery_of(const DurableSession& session, const InFlight& entry,
                     const Bodies::View& body) {
  return {.owner = session.owner(),
          .sequence = entry.sequence,
          .packet_id = entry.row.packet_id,
          .dup = entry.row.dup,
          .qos = entry.row.message.qos,
          .retain = entry.row.message.retain,
          .identifiers = entry.row.message.identifiers,
          .record = body.record,
          .time = body.time,
          .acks_have_time = !entry.row.message.of_group && has_much_room(session),
          .is_counted_by_group = entry.row.message.of_group};
}

WindowState state_ended_by(AckKind kind, WindowState present) {
  switch (kind) {
    case AckKind::kPuback:
    case AckKind::kPubackRefused:
    case AckKind::kFiltered:
      return WindowState::kAwaitPuback;
    case AckKind::kPubcomp:
      return WindowState::kAwaitPubcomp;
    case AckKind::kPubrecRefused:
      return WindowState::kAwaitPubrec;
    default:
      return present;
  }
}

}  // namespace

QueuedMessage copy_by(const records::SubscriptionRecord& options,
                      const records::MessageRecord& message) {
  QueuedMessage copy{.qos = mqtt::lower(message.qos, options.qos),
                     .retain = message.retain && options.retain_as_published};
  if (options.identifier != 0) {
    copy.identifiers.push_back(options.identifier);
  }
  return copy;
}

void SessionDelivery::begin_entry(records::ShardTime now, Effects& effects) {
  now_ = now;
  effects_ = &effects;
}

// --- to the session ------------------------------------------------------------------------------

void SessionDelivery::give(DurableSession& session, QueuedMessage message) {
  sessions_.touch(session);
  bodies_.hold(message.body);
  QueueRow row{session.row.next_sequence, std::move(message)};
  session.row.next_sequence = records::after(session.row.next_sequence);
  if (sends_at_once(session)) {
    put_in_window(session, std::move(row));
  } else {
    put_in_queue(session, std::move(row));
  }
}

void SessionDelivery::put_in_queue(DurableSession& session, QueueRow row) {
  const std::uint64_t size = row.message.size_bytes;
  const bool drops = !session.row.refuses;
  // The message would not fit even into an empty queue. An empty part takes what fits the whole.
  if (drops && (session.row.part.share_of(size) > session.row.queue_bytes_max ||
                session.row.queue_messages_max == 0)) {
    drop_for_room(session, row.message);
    return;
  }
  if (session.row.straight.queued > 0 &&
      (!fits_queue(session, size) || session.queue.size() >= 2 * StraightMessages::kQueuedMax)) {
    straight_.give_up(session);
  }
  // A group would offer a message for ever that is too large for the empty queue.
  const bool is_over = !fits_queue(session, size) && !session.queue.empty();
  if (is_over && give_back(session, row.message)) {
    return;
  }
  if (is_over && !drops && letters_.is_of_a_shard(row.message)) {
    ++effects_->dead_letters_lost;
    drop_for_room(session, row.message);
    return;
  }
  while (drops && !fits_queue(session, size) && !session.queue.empty()) {
    const auto oldest = pop(session);
    if (!oldest) {
      return;
    }
    if (!give_back(session, oldest->message)) {
      drop_for_room(session, oldest->message);
    }
  }
  push(session, std::move(row));
}

void SessionDelivery::push(DurableSession& session, QueueRow row) {
  const std::uint64_t size = row.message.size_bytes;
  session.row.queued_bytes += size;
  session.queue.push(std::move(row));
  Queued& queued = sessions_.queued();
  ++queued.messages;
  ++queued.unwritten;
  queued.bytes += static_cast<std::int64_t>(size);
  queued.bounds[session.slot.value()] = static_cast<std::uint32_t>(session.queue.size());
  if (session.row.refuses) {
    review_fullness(session, sessions_, *effects_);
  }
}

std::optional<QueueRow> SessionDelivery::pop(DurableSession& session) {
  const QueueStore store = sessions_.store_of(session);
  if (session.queue.front(store) == nullptr) {
    return std::nullopt;
  }
  QueueRow row = session.queue.pop(store);
  session.row.queued_bytes -= row.message.size_bytes;
  --sessions_.queued().messages;
  sessions_.queued().bytes -= static_cast<std::int64_t>(row.message.size_bytes);
  if (session.row.straight.queued > 0 && is_straight(row.message, bodies_)) {
    straight_.popped(session);
  }
  if (session.row.is_full) {
    review_fullness(session, sessions_, *effects_);
  }
  return row;
}

// --- sending -------------------------------------------------------------------------------------

bool SessionDelivery::has_room(const DurableSession& session) {
  return session.deliverable() && session.to_resend == 0 &&
         session.used < session.row.receive_maximum &&
         session.window.size() < window_max(session) &&
         session.window_bytes < session.row.queue_bytes_max &&
         (session.window_bytes < kConnectorWindowBytesMax || !session.is_connector());
}

void SessionDelivery::begin_connection(DurableSession& session) {
  CHECK(session.deliverable());
  if (planted(Mutant::kNewIdsOnReconnect)) {
    for (InFlight& entry : session.window) {
      entry.row.packet_id = next_packet_id(session);
    }
  }
  session.used = 0;
  session.to_resend = 0;
  for (const InFlight& entry : session.window) {
    session.to_resend += entry.row.state == WindowState::kAwaitPubcomp ? 0 : 1;
  }
  resend_pubrels(session, *effects_);
  sessions_.touch(session);
  if (session.aside != nullptr) {
    ask_again(session);  // The group may have other members by now.
  }
  fill(session);
}

void SessionDelivery::fill(DurableSession& session) {
  resend(session);
  while (!session.queue.empty() && has_room(session)) {
    if (session.row.dead_letters && letters_.stalls(session)) {
      return;
    }
    auto row = pop(session);
    if (!row) {
      return;
    }
    const auto body = bodies_.read(row->message.body);
    if (body && is_unwanted(session, *row, *body)) {
      leave_to_others(session, row->message);
    } else if (body && has_expired(*body, now_) && !planted(Mutant::kNeverExpires)) {
      drop(session, row->message, "expired");
      ++effects_->dropped.expired;
    } else if (body) {
      put_in_window(session, *std::move(row));
    } else {
      return;
    }
  }
  if (session.aside != nullptr) {
    take_from_aside(session);
  }
  if (session.queue.empty() && std::exchange(session.row.is_crowded, false)) {
    crowding_.push_back(session.number);
  }
}

void SessionDelivery::purge(DurableSession& session, const records::Purge& purge) {
  sessions_.touch(session);
  for (std::uint32_t left = purge.messages_max; left > 0 && !session.queue.empty(); --left) {
    const QueueRow* first = session.queue.front(sessions_.store_of(session));
    if (first == nullptr || first->sequence >= purge.before ||
        (session.row.dead_letters && letters_.is_busy())) {
      break;
    }
    drop(session, pop(session)->message, "cleared");
    // A dead letter was counted when it was made, and may just have been given back.
    effects_->dropped.cleared +=
        session.is_connector() && session.row.client_id == mqtt::kDeadLetterSession ? 0 : 1;
  }
  if (session.deliverable()) {
    fill(session);
  }
}

void SessionDelivery::trace_drop(const DurableSession& session, const QueuedMessage& message,
                                 std::string_view reason) const {
  const bool is_traced =
      effects_->traces != nullptr && effects_->traces->may_follow(session.row.client_id);
  if (const auto body = is_traced ? bodies_.read(message.body) : std::nullopt) {
    BigEndianReader reader(body->record);
    const bool is_client = !is_of_group(session.row.client_id);
    effects_->traces->note_drop(
        {is_client ? session.row.client_id : std::string_view(),
         {},
         records::take_record(reader).value_or(records::MessageRecord()).topic},
        reason);
  }
}

void SessionDelivery::drop(DurableSession& session, const QueuedMessage& message,
                           std::string_view reason) {
  trace_drop(session, message, reason);
  letters_.note_drop(session, message, reason, *effects_);
  if (auto share = share_of(message, bodies_)) {
    ++finished_[{session.number, *share}];
    if (session.connected()) {
      effects_->events.emplace_back(ShareFreed{session.owner(), std::move(share->filter)});
    }
  }
  bodies_.release(message.body);
}

void SessionDelivery::drop_for_room(DurableSession& session, const QueuedMessage& message) {
  drop(session, message, "queue_full");
  ++session.row.dropped_messages;
  ++effects_->dropped.queue_full;
}

void SessionDelivery::resend(DurableSession& session) {
  for (InFlight& entry : session.window) {
    if (session.to_resend == 0 || session.used == session.row.receive_maximum) {
      return;
    }
    if (entry.row.sent != session.row.epoch && entry.row.state != WindowState::kAwaitPubcomp) {
      --session.to_resend;
      if (planted(Mutant::kWindowExpires) &&
          has_expired(*bodies_.read(entry.row.message.body), now_)) {
        continue;
      }
      deliver(session, entry, true);
    }
  }
}

mqtt::PacketId SessionDelivery::next_packet_id(DurableSession& session) {
  std::uint16_t id = session.row.last_packet_id.value();
  const bool all_newer =
      session.window.empty() || (session.window.front().issue != 0 &&
                                 session.issued - session.window.front().issue < kPacketIdsMax - 1);
  if (planted(Mutant::kReusesPacketId) && id > 1) {
    return mqtt::PacketId(id);
  }
  do {
    ++id;
    ++session.issued;
  } while (id == 0 ||
           (!all_newer && session.in_flight(mqtt::PacketId(id)) != session.window.end()));
  session.row.last_packet_id = mqtt::PacketId(id);
  return session.row.last_packet_id;
}

void SessionDelivery::put_in_window(DurableSession& session, QueueRow row) {
  const mqtt::PacketId packet_id = next_packet_id(session);
  session.window_bytes += row.message.size_bytes;
  const WindowState state = row.message.qos == mqtt::Qos::kAtLeastOnce ? WindowState::kAwaitPuback
                                                                       : WindowState::kAwaitPubrec;
  session.window.push_back(
      {.sequence = row.sequence,
       .row = {.packet_id = packet_id, .state = state, .message = std::move(row.message)},
       .issue = session.issued});
  deliver(session, session.window.back(), false);
}

void SessionDelivery::deliver(DurableSession& session, InFlight& entry, bool dup) {
  const auto body = bodies_.read(entry.row.message.body);
  if (!body) {
    return;
  }
  entry.row.sent = session.row.epoch;
  entry.row.dup = dup;
  entry.dirty = true;
  ++session.used;
  if (effects_->wants_deliveries) {
    effects_->deliveries.push_back(delivery_of(session, entry, *body));
  }
}

void SessionDelivery::tell_again(const DurableSession& session, Effects& effects) {
  resend_pubrels(session, effects);
  for (const InFlight& entry : session.window) {
    const bool is_sent =
        entry.row.state != WindowState::kAwaitPubcomp && entry.row.sent == session.row.epoch;
    if (const auto body = is_sent ? bodies_.read(entry.row.message.body) : std::nullopt) {
      // The session's owner knows which deliveries it has received already.
      effects.deliveries.push_back(delivery_of(session, entry, *body));
    }
  }
}

// --- acknowledgements ----------------------------------------------------------------------------

void SessionDelivery::let_go(DurableSession& session, InFlight& entry) {
  if (auto share = share_of(entry.row.message, bodies_)) {
    ++finished_[{session.number, *std::move(share)}];
  }
  session.window_bytes -= entry.row.message.size_bytes;
  bodies_.release(entry.row.message.body);
}

void SessionDelivery::release_message(DurableSession& session, InFlight& entry) {
  if (entry.row.sent == session.row.epoch) {
    --session.used;
  } else if (session.to_resend > 0) {
    --session.to_resend;
  }
  let_go(session, entry);
  if (planted(Mutant::kBodyFreedEarly)) {
    bodies_.release(entry.row.message.body);
  }
}

void SessionDelivery::remove(DurableSession& session, Place entry) {
  if (entry->stored && !planted(Mutant::kAcksWithoutWindow)) {
    writer_.remove(storage::Table::kQueue, keys_.window(session.number, entry->sequence));
  }
  session.window.erase(entry);
}

void SessionDelivery::acknowledge(DurableSession& session, Ack ack) {
  const Place entry = session.in_flight(ack.packet_id);
  sessions_.touch(session);
  if (ack.kind == AckKind::kPubrec) {
    receive_pubrec(session, entry, ack.packet_id);
    return;
  }
  if (ack.kind >= AckKind::kNotAllowed && ack.kind <= AckKind::kAskAgain) {
    hand_on(session, entry, ack.kind);
    return;
  }
  if (entry == session.window.end()) {
    return;
  }
  const WindowState expected = state_ended_by(ack.kind, entry->row.state);
  if (entry->row.state != expected) {
    effects_->events.emplace_back(WrongAck{session.owner(), ack.packet_id});
    return;
  }
  if (ack.kind > AckKind::kPubcomp) {
    count_ending(session, *entry, ack.kind);
  }
  if (expected == WindowState::kAwaitPubcomp) {
    // Until PUBCOMP, a message uses the quota of the connection that sent it (section 4.9).
    session.used -= entry->row.sent == session.row.epoch && session.used > 0 ? 1 : 0;
  } else {
    release_message(session, *entry);
  }
  remove(session, entry);
  if (session.deliverable()) {
    fill(session);
  }
}

void SessionDelivery::count_ending(DurableSession& session, const InFlight& entry, AckKind kind) {
  if (entry.row.state == WindowState::kAwaitPubcomp || is_of_group(session.row.client_id)) {
    return;
  }
  if (kind == AckKind::kSettled) {
    // Only an operator settles the message of a client, by clearing an HTTP queue.
    trace_drop(session, entry.row.message, "cleared");
    letters_.note_drop(session, entry.row.message, "cleared", *effects_);
    ++effects_->dropped.cleared;
  } else if (kind == AckKind::kTooLarge) {
    letters_.note_drop(session, entry.row.message, "too_large", *effects_);
  } else if (kind == AckKind::kFiltered) {
    ++session.row.filtered;
  } else if (session.row.is_counted) {
    ++(kind == AckKind::kDenied ? session.row.dropped : session.row.rejected);
  }
}

void SessionDelivery::acknowledge_late(DurableSession& session, Ack ack) {
  const Place entry = session.in_flight(ack.packet_id);
  if (state_ended_by(ack.kind, WindowState::kAwaitPubcomp) == WindowState::kAwaitPuback &&
      entry != session.window.end() && entry->row.state == WindowState::kAwaitPuback) {
    acknowledge(session, ack);
  }
}

void SessionDelivery::receive_pubrec(DurableSession& session, Place entry,
                                     mqtt::PacketId packet_id) {
  if (entry != session.window.end() && entry->row.state == WindowState::kAwaitPuback) {
    effects_->events.emplace_back(WrongAck{session.owner(), packet_id});
    return;
  }
  const bool known = entry != session.window.end();
  if (known && entry->row.state == WindowState::kAwaitPubrec) {
    if (entry->row.sent != session.row.epoch && session.to_resend > 0) {
      --session.to_resend;
    }
    let_go(session, *entry);
    entry->row.message = {.size_bytes = 0};
    entry->row.state = WindowState::kAwaitPubcomp;
    entry->row.received = ++session.row.last_received;
    entry->dirty = !planted(Mutant::kPubrecNotWritten);
  }
  effects_->events.emplace_back(SendPubrel{session.owner(), packet_id, known});
}

}  // namespace godwit::shard
