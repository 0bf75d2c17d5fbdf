// This part of SessionDelivery handles messages of shared groups (P-11). Such a message comes to a
// session from its group and may return there. A group also has a session of its own.
#include <algorithm>
#include <utility>

#include "broker/records/group_list.h"
#include "broker/shard/delivery/session_delivery.h"
#include "broker/shard/mutant.h"

namespace godwit::shard {

using records::AckKind;
using records::QueuedMessage;
using records::QueueRow;
using records::WindowState;

// --- the session of a member ---------------------------------------------------------------------

void SessionDelivery::return_straight(DurableSession& session) {
  sessions_.touch(session);
  std::vector<QueueRow> kept;
  while (auto row = session.queue.empty() ? std::nullopt : pop(session)) {
    if (!is_straight(row->message, bodies_)) {
      kept.push_back(*std::move(row));
      continue;
    }
    row->message.of_group = !planted(Mutant::kQueuedStraightIsLost);
    unwanted_.push_back(std::move(row->message));
    ++effects_->returned;
  }
  for (QueueRow& row : kept) {
    push(session, std::move(row));
  }
}

void SessionDelivery::leave_to_others(const DurableSession& session, QueuedMessage message) {
  if (auto share = share_of(message, bodies_)) {
    ++finished_[{session.number, *std::move(share)}];
  }
  unwanted_.push_back(std::move(message));
}

bool SessionDelivery::give_back(DurableSession& session, const QueuedMessage& message) {
  const auto share = share_of(message, bodies_);
  if (!share) {
    return false;
  }
  const auto options = sessions_.subscription(session, share->filter);
  if (options && !options->group && session.connected()) {  // The group's home counts credit.
    effects_->events.emplace_back(ShareFreed{session.owner(), share->filter});
  }
  leave_to_others(session, message);  // This applies even if the session has left the group.
  if (!std::exchange(session.row.is_crowded, true)) {
    crowding_.push_back(session.number);
  }
  return true;
}

bool SessionDelivery::is_unwanted(const DurableSession& session, const QueueRow& row,
                                  const Bodies::View& body) const {
  if (!row.message.of_group) {
    return false;
  }
  BigEndianReader reader(body.record);
  const auto message = records::take_record(reader);
  if (!message || !message->target) {
    return false;
  }
  const auto options = sessions_.subscription(session, message->target->filter);
  return !options || options->is_barred;
}

// --- the session of a group ----------------------------------------------------------------------

// A group has a window, and messages aside, only if it comes from a single node (change_mode.h).
std::optional<QueueRow> SessionDelivery::take_oldest(DurableSession& group) {
  if (!group.window.empty()) {
    const Place entry = group.window.begin();
    QueueRow row{.sequence = entry->sequence, .message = entry->row.message};
    bodies_.hold(row.message.body);
    sessions_.touch(group);
    release_message(group, *entry);
    remove(group, entry);
    return row;
  }
  DurableSession& from = group.queue.empty() && group.aside != nullptr ? *group.aside : group;
  if (from.queue.empty()) {
    return std::nullopt;
  }
  sessions_.touch(from);
  return pop(from);
}

std::optional<Bodies::View> SessionDelivery::take_out(DurableSession& session,
                                                      mqtt::PacketId packet_id) {
  const Place entry = session.in_flight(packet_id);
  if (entry == session.window.end() || entry->row.state == WindowState::kAwaitPubcomp) {
    return std::nullopt;
  }
  const auto body = bodies_.read(entry->row.message.body);
  if (body && !planted(Mutant::kAssignedStays)) {
    sessions_.touch(session);
    release_message(session, *entry);
    remove(session, entry);
    if (session.deliverable()) {
      fill(session);
    }
  }
  return body;
}

void SessionDelivery::hand_on(DurableSession& session, Place entry, AckKind kind) {
  const bool is_there =
      entry != session.window.end() && entry->row.state != WindowState::kAwaitPubcomp;
  if (kind == AckKind::kAskAgain && session.aside != nullptr) {
    ask_again(session);
  } else if (kind == AckKind::kNotAllowed && is_there) {
    straight_.give_up(session);
    if (!planted(Mutant::kForbiddenIsLost)) {
      bodies_.hold(entry->row.message.body);
      unwanted_.push_back(entry->row.message);
    }
    release_message(session, *entry);
    remove(session, entry);
  } else if (kind == AckKind::kSetAside && is_there &&
             records::group_of(session.row.client_id).has_value()) {
    give(sessions_.aside_of(session), entry->row.message);
    release_message(session, *entry);
    remove(session, entry);
  }
  if (session.deliverable()) {
    fill(session);
  }
}

void SessionDelivery::ask_again(DurableSession& group) {
  if (planted(Mutant::kAsideForever)) {
    return;
  }
  group.aside->row.asked_before = group.aside->row.next_sequence;
  sessions_.touch(*group.aside);
}

// Messages that were set aside follow the queued ones, because the window is ordered by sequence.
void SessionDelivery::take_from_aside(DurableSession& group) {
  DurableSession& aside = *group.aside;
  while (group.queue.empty() && has_room(group) && !aside.queue.empty()) {
    const QueueRow* first = aside.queue.front(sessions_.store_of(aside));
    if (first == nullptr || first->sequence >= aside.row.asked_before) {
      return;
    }
    sessions_.touch(aside);
    QueueRow row = *pop(aside);
    const auto body = bodies_.read(row.message.body);
    if (!body) {
      return;
    }
    if (has_expired(*body, now_)) {
      drop(aside, row.message, "expired");
      ++effects_->dropped.expired;
      continue;
    }
    row.sequence = group.row.next_sequence;
    group.row.next_sequence = records::after(group.row.next_sequence);
    put_in_window(group, std::move(row));
  }
}

}  // namespace godwit::shard
