// SessionDelivery sends messages to sessions. A message goes into the session's window if there is
// room, and otherwise into its queue. It leaves the window when the client acknowledges it (P-4).
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "broker/records/message_record.h"
#include "broker/shard/delivery/dead_letters.h"
#include "broker/shard/delivery/straight_messages.h"
#include "broker/shard/effects.h"
#include "broker/shard/state/bodies.h"
#include "broker/shard/state/sessions.h"

namespace godwit::shard {

// Returns the size that a queue charges for a message: its record and the data stored beside it.
[[nodiscard]] inline std::uint32_t cost_of(ByteView record, const records::QueuedMessage& copy) {
  constexpr std::size_t kRowBytes = 32;
  return static_cast<std::uint32_t>(records::whole_size(record) + kRowBytes +
                                    (copy.identifiers.size() * sizeof(std::uint32_t)));
}

// Returns a subscription's copy of a message. The body and the size are not set yet.
[[nodiscard]] records::QueuedMessage copy_by(const records::SubscriptionRecord& options,
                                             const records::MessageRecord& message);

class SessionDelivery {
 public:
  SessionDelivery(const records::Keys& keys, Sessions& sessions, Bodies& bodies,
                  StateWriter& writer, DeadLetters& letters)
      : keys_(keys), sessions_(sessions), bodies_(bodies), writer_(writer), letters_(letters) {}

  // Begins an entry, whose effects go to `effects`.
  void begin_entry(records::ShardTime now, Effects& effects);

  // Gives one copy to a session. The window or queue that takes the copy holds a reference to the
  // body; a dropped copy holds none.
  void give(DurableSession& session, records::QueuedMessage message);
  // Says whether the next copy would go into the window instead of the queue.
  [[nodiscard]] static bool sends_at_once(const DurableSession& session) {
    return session.queue.empty() && has_room(session);
  }

  // Resends the window to a new connection, then sends the queued messages that fit. No other
  // connection may still act for the session (P-4, E-070).
  void begin_connection(DurableSession& session);

  // Sends the queued messages that fit. The session must be deliverable.
  void fill(DurableSession& session);

  // Resends the packets that the current connection was sent and has not acknowledged.
  void tell_again(const DurableSession& session, Effects& effects);

  // Drops the queued messages that `purge` names. Messages in flight stay, and so do those whose
  // dead letters have to wait.
  void purge(DurableSession& session, const records::Purge& purge);

  // Shows the drop of a message to the traces that follow its session or topic.
  void trace_drop(const DurableSession& session, const records::QueuedMessage& message,
                  std::string_view reason) const;

  void acknowledge(DurableSession& session, records::Ack ack);
  // Applies an acknowledgement from a former connection. Only a PUBACK counts: at QoS 2 the client
  // recognises a repeat by itself.
  void acknowledge_late(DurableSession& session, records::Ack ack);
  // Removes the message with this packet id from the window and returns its body, to be passed on.
  // Returns nothing if there is no such message, or if its PUBREC has arrived.
  [[nodiscard]] std::optional<Bodies::View> take_out(DurableSession& session,
                                                     mqtt::PacketId packet_id);
  // Takes the oldest message from the queue of a shared group. Its body is still referenced.
  // Returns nothing if the queue is empty or cannot be read.
  [[nodiscard]] std::optional<records::QueueRow> take_oldest(DurableSession& group);
  // Counts the messages of shared groups that were finished or lost since the last take_finished(),
  // by session and subscription.
  [[nodiscard]] ShareCounts take_finished() { return std::exchange(finished_, {}); }
  [[nodiscard]] StraightMessages& straight() { return straight_; }
  [[nodiscard]] const StraightMessages& straight() const { return straight_; }
  // Returns the messages of shared groups whose member has left the group, has no room, or may not
  // see them. The caller must release them.
  [[nodiscard]] std::vector<records::QueuedMessage> take_unwanted() {
    return std::exchange(unwanted_, {});
  }
  // Returns the sessions whose queue has become full or is empty again. Their groups must be told.
  [[nodiscard]] std::vector<records::SessionNumber> take_crowding() {
    return std::exchange(crowding_, {});
  }

 private:
  using Place = Fifo<InFlight>::iterator;

  // Assigns the next free packet id (MQTT-2.2.1-4).
  [[nodiscard]] static mqtt::PacketId next_packet_id(DurableSession& session);
  [[nodiscard]] static bool has_room(const DurableSession& session);
  void resend(DurableSession& session);
  // Puts the message into the window with the next free packet id, and sends it.
  void put_in_window(DurableSession& session, records::QueueRow row);
  void deliver(DurableSession& session, InFlight& entry, bool dup);
  // Takes the oldest message from the queue. Returns nothing if it cannot be read.
  std::optional<records::QueueRow> pop(DurableSession& session);
  void push(DurableSession& session, records::QueueRow row);
  void return_straight(DurableSession& session);
  void put_in_queue(DurableSession& session, records::QueueRow row);
  // Gives a message for which there is no room back to its shared group, where another member may
  // have room. Returns false if the message did not come from a group.
  bool give_back(DurableSession& session, const records::QueuedMessage& message);
  // Gives the message back to its shared group, which may then give this member another.
  void leave_to_others(const DurableSession& session, records::QueuedMessage message);
  // Applies an acknowledgement whose kind is from AckKind::kNotAllowed to kAskAgain.
  void hand_on(DurableSession& session, Place entry, records::AckKind kind);
  // Marks the messages that the group has set aside to be offered once more. `group.aside` is set.
  void ask_again(DurableSession& group);
  void take_from_aside(DurableSession& group);
  // Releases the body of a message in the window.
  void let_go(DurableSession& session, InFlight& entry);
  // Frees the message's place in the send quota, and releases its body.
  void release_message(DurableSession& session, InFlight& entry);
  void remove(DurableSession& session, Place entry);
  // Accounts for a message that leaves the window, unless its client has accepted it.
  void count_ending(DurableSession& session, const InFlight& entry, records::AckKind kind);
  void receive_pubrec(DurableSession& session, Place entry, mqtt::PacketId packet_id);
  // Says whether the message came from a shared group that the session has left or is barred from.
  [[nodiscard]] bool is_unwanted(const DurableSession& session, const records::QueueRow& row,
                                 const Bodies::View& body) const;
  // Drops a message. If it came from a shared group, the group may give this member another.
  void drop(DurableSession& session, const records::QueuedMessage& message,
            std::string_view reason);
  void drop_for_room(DurableSession& session, const records::QueuedMessage& message);

  const records::Keys& keys_;
  Sessions& sessions_;
  Bodies& bodies_;
  StateWriter& writer_;
  DeadLetters& letters_;
  records::ShardTime now_;
  Effects* effects_ = nullptr;  // Effects of the entry that is being applied.
  std::vector<records::QueuedMessage> unwanted_;
  std::vector<records::SessionNumber> crowding_;
  ShareCounts finished_;
  StraightMessages straight_{{sessions_, bodies_, now_, finished_,
                              [this](DurableSession& session) { return_straight(session); }}};
};

}  // namespace godwit::shard
