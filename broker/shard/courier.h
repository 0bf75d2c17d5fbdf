// The way of a message to a session: into its window if there is room, else into its queue; out of
// the window when the client has acknowledged it (P-4).
//
// Owned by the shard, used on its thread.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "broker/records/message_record.h"
#include "broker/shard/bodies.h"
#include "broker/shard/effects.h"
#include "broker/shard/sessions.h"

namespace godwit::shard {

// What a message costs a queue: its record, and what is kept beside it.
[[nodiscard]] inline std::uint32_t cost_of(ByteView record, const records::QueuedMessage& copy) {
  constexpr std::size_t kRowBytes = 32;
  return static_cast<std::uint32_t>(record.size() + kRowBytes +
                                    (copy.identifiers.size() * sizeof(std::uint32_t)));
}

// What a subscription makes of its copy of a message, beside body and size.
[[nodiscard]] records::QueuedMessage copy_by(const records::SubscriptionRecord& options,
                                             const records::MessageRecord& message);

class Courier {
 public:
  Courier(const records::Keys& keys, Sessions& sessions, Bodies& bodies, StateWriter& writer)
      : keys_(keys), sessions_(sessions), bodies_(bodies), writer_(writer) {}

  // An entry begins: what follows from it is told to `effects`.
  void begin_entry(records::ShardTime now, Effects& effects);

  // One copy for a session. Its body is held by whatever it ends up in, or by nothing.
  void give(DurableSession& session, records::QueuedMessage message);
  // Says whether the next copy would go into the window instead of the queue.
  [[nodiscard]] bool sends_at_once(const DurableSession& session) const {
    return session.queue.empty() && has_room(session);
  }

  // A connection begins, and nobody else acts for the session: what is in the window goes out
  // again, then what fits behind it (P-4, E-070).
  void begin_connection(DurableSession& session);

  // What this connection was sent and has not acknowledged.
  void tell_again(const DurableSession& session, Effects& effects);

  void acknowledge(DurableSession& session, records::Ack ack);
  // This one came on a former connection. Only a PUBACK counts: at QoS 2 the client recognises a
  // repeat by itself.
  void acknowledge_late(DurableSession& session, records::Ack ack);
  // What is in the window under this id has another home from now on. Nothing: there is none, or it
  // was received already.
  [[nodiscard]] std::optional<Bodies::View> take_out(DurableSession& session,
                                                     mqtt::PacketId packet_id);
  // The first that waits in the queue of a shared group. Its body is still held. Nothing: none
  // does, or it cannot be read.
  [[nodiscard]] std::optional<records::QueueRow> take_oldest(DurableSession& group);
  // How many messages of which shared groups sessions have finished, or lost, since the last call.
  using Finished = std::map<std::pair<records::SessionNumber, std::string>, std::uint32_t>;
  [[nodiscard]] Finished take_finished() { return std::exchange(finished_, {}); }
  // Of shared groups: what came to a member that has left the group meanwhile, has no room, or may
  // not see it. To be let go.
  [[nodiscard]] std::vector<records::QueuedMessage> take_unwanted() {
    return std::exchange(unwanted_, {});
  }
  // Sessions whose queue was full or is empty again: their groups have to know.
  [[nodiscard]] std::vector<records::SessionNumber> take_crowding() {
    return std::exchange(crowding_, {});
  }

 private:
  using Place = Fifo<InFlight>::iterator;

  // The next one that is free (MQTT-2.2.1-4).
  [[nodiscard]] static mqtt::PacketId next_packet_id(DurableSession& session);
  [[nodiscard]] static std::size_t window_max(const DurableSession& session);
  [[nodiscard]] bool has_room(const DurableSession& session) const;
  void fill(DurableSession& session);
  void resend(DurableSession& session);
  // Into the window, with the next free packet id.
  void put_in_window(DurableSession& session, records::QueueRow row);
  void deliver(DurableSession& session, InFlight& entry, bool dup);
  [[nodiscard]] static Delivery delivery_of(const DurableSession& session, const InFlight& entry,
                                            const Bodies::View& body);
  // Takes the oldest out of the queue. Nothing: it cannot be read.
  std::optional<records::QueueRow> pop(DurableSession& session);
  void put_in_queue(DurableSession& session, records::QueueRow row);
  // There is no room for it, and another member of its shared group may have some. False: no group
  // has given it.
  bool give_back(DurableSession& session, const records::QueuedMessage& message);
  // It goes back to the shared group that has given it, which may give this member another.
  void leave_to_others(const DurableSession& session, records::QueuedMessage message);
  // What AckKind says of it from kNotAllowed on.
  void hand_on(DurableSession& session, Place entry, records::AckKind kind);
  // Of the session of a group with something aside: that is to be offered again, once.
  void ask_again(DurableSession& group);
  void take_from_aside(DurableSession& group);
  [[nodiscard]] static Place find(DurableSession& session, mqtt::PacketId packet_id);
  // Its body is not needed any more.
  void let_go(DurableSession& session, InFlight& entry);
  // Its place in the quota is free, and its body is not needed any more.
  void release_message(DurableSession& session, InFlight& entry);
  void remove(DurableSession& session, Place entry);
  void receive_pubrec(DurableSession& session, Place entry, mqtt::PacketId packet_id);
  // It came from a shared group that its session has left, or that passes it over.
  [[nodiscard]] bool is_unwanted(const DurableSession& session, const records::QueueRow& row,
                                 const Bodies::View& body) const;
  // The subscription by which a shared group has given it; nothing: none has.
  [[nodiscard]] std::optional<std::string> share_of(const records::QueuedMessage& message) const;
  // It is not delivered. If a group has given it, that may give this member another.
  void drop(const DurableSession& session, const records::QueuedMessage& message);
  void drop_for_room(DurableSession& session, const records::QueuedMessage& message);

  const records::Keys& keys_;
  Sessions& sessions_;
  Bodies& bodies_;
  StateWriter& writer_;
  records::ShardTime now_;
  Effects* effects_ = nullptr;  // Of the entry that is applied.
  std::vector<records::QueuedMessage> unwanted_;
  std::vector<records::SessionNumber> crowding_;
  Finished finished_;
};

}  // namespace godwit::shard
