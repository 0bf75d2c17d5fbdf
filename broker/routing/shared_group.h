// The members of one shared subscription ($share/name/filter), and the choice of the member that
// gets the next message (MQTT 5.0, 4.8.2; P-11).
//
// A member's credit is the number of further QoS 1 and 2 messages that it may hold unacknowledged.
// A message goes only to a connected member with credit; if there is none, the message stays with
// the group. So a slow member gets fewer messages and delays no other member. (The two hash
// strategies ignore credit and guarantee an order instead.)
//
// Choosing a member takes constant time, or with a hash strategy one step per connected member.
//
// The class is pure, and is used on the thread of the group's home.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "base/ids.h"
#include "broker/mqtt/types/share_strategy.h"
#include "broker/routing/topic_index.h"

namespace godwit::routing {

using mqtt::ShareStrategy;

// One membership of a session. The session is identified by the number that its thread gave it.
struct SharedMember {
  ThreadIndex thread;
  Subscriber subscriber;
  std::uint32_t generation = 0;
  std::uint16_t share = 0;  // The session's number of the shared subscription.
  friend bool operator==(const SharedMember&, const SharedMember&) = default;
};

// A subset of a group's members, in a ring. add(), remove() and next() take constant time.
class MemberRing {
 public:
  void add(std::uint32_t member);
  void remove(std::uint32_t member);
  [[nodiscard]] bool contains(std::uint32_t member) const {
    return member < place_.size() && place_[member] != 0;
  }
  [[nodiscard]] bool empty() const { return order_.empty(); }
  [[nodiscard]] const std::vector<std::uint32_t>& members() const { return order_; }
  [[nodiscard]] std::uint32_t next();
  // Returns the member that follows `member`, which must be in the ring.
  [[nodiscard]] std::uint32_t after(std::uint32_t member) const {
    return order_[place_[member] % order_.size()];
  }

 private:
  std::vector<std::uint32_t> order_;
  std::vector<std::uint32_t> place_;  // Position in order_ plus one; 0 means not in the ring.
  std::size_t next_ = 0;
};

class SharedGroup {
 public:
  // Adds a member, initially disconnected. Does nothing if it is already a member (E-028).
  void join(const SharedMember& member);
  void leave(const SharedMember& member);
  // Records that the member's client has connected. It accepts at most `window` messages at a time
  // and already has `held` of them. This function and those below ignore unknown members, because
  // mail about a member that has left may still arrive.
  void connected(const SharedMember& member, std::uint16_t window, std::uint16_t held);
  void disconnected(const SharedMember& member);
  // Skips a member whose client is still connected, until connected() is called for it again.
  void pass_over(const SharedMember& member);
  // Does the same for a member that has no room. It remains a last resort.
  void set_full(const SharedMember& member);
  // Records that the access rights of some members may have changed.
  void rights_changed() { ++version_; }
  // Records that the member has finished `credit` messages, or has got some if that is negative.
  void add_credit(const SharedMember& member, std::int32_t credit);
  // Returns nothing unless the member is connected and takes messages.
  [[nodiscard]] std::optional<std::int32_t> credit_of(const SharedMember& member) const;

  // Returns a connected member for a QoS 0 message; none if no member is connected.
  [[nodiscard]] std::optional<SharedMember> choose(ShareStrategy strategy, std::uint64_t hash);
  // Returns a full member for a QoS 0 message that no other member takes.
  [[nodiscard]] std::optional<SharedMember> last_resort(ShareStrategy strategy, std::uint64_t hash);
  // Returns a member with credit for a QoS 1 or 2 message, and uses one credit. The hash strategies
  // choose regardless of credit: a message waits for its member in that session's queue.
  [[nodiscard]] std::optional<SharedMember> assign(ShareStrategy strategy, std::uint64_t hash);
  // Returns the connected member after `last`, for a message that `last` has refused. Credit is not
  // required, so that each member is asked once. Returns none if `last` is no longer connected.
  [[nodiscard]] std::optional<SharedMember> after(const SharedMember& last, bool uses_credit);

  [[nodiscard]] std::size_t size() const { return by_session_.size(); }
  // Returns the number of members that accept messages.
  [[nodiscard]] std::size_t connected_count() const { return connected_.members().size(); }
  [[nodiscard]] std::size_t full_count() const { return full_.members().size(); }
  // Returns connected_count() plus the number of members that are full or passed over.
  [[nodiscard]] std::size_t present_count() const { return present_; }
  // The version changes when the members that accept messages, or their access rights, change.
  [[nodiscard]] std::uint32_t version() const { return version_; }
  // Returns whether any member has credit.
  [[nodiscard]] bool ready() const { return !with_credit_.empty(); }

 private:
  struct Entry {
    SharedMember member;
    std::int32_t credit = 0;  // Negative if the member holds more than its window.
    std::uint16_t credit_max = 0;
    bool is_present = false;
  };

  [[nodiscard]] std::optional<std::uint32_t> find(const SharedMember& member) const;
  [[nodiscard]] std::uint32_t by_hash(const MemberRing& ring, std::uint64_t hash) const;
  void set_credit(std::uint32_t index, std::int32_t credit);
  void set_present(std::uint32_t index, bool is_present);
  void take_out(std::uint32_t index);

  std::vector<Entry> entries_;
  std::vector<std::uint32_t> free_;
  std::unordered_map<std::uint64_t, std::uint32_t> by_session_;  // By thread and subscriber.
  MemberRing connected_;
  MemberRing with_credit_;  // A subset of connected_.
  MemberRing full_;         // None of these is in connected_.
  std::size_t present_ = 0;
  std::uint32_t version_ = 0;
};

}  // namespace godwit::routing
