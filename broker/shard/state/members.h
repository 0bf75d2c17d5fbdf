// Members holds the members of a shared group and chooses the receiver of each message (P-11).
//
// With round robin, a connected member has room while it has fewer unfinished messages than its
// window. Among the members with room, the one that got a message least recently is next. With a
// hash of topic or publisher, the connected member with the highest hash is next, regardless of its
// window. All this state is in rows, so every replica makes the same choice.
//
// This object is part of the group's session, which the shard owns. The class is pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "broker/records/member_report.h"
#include "broker/records/rows/row.h"

namespace godwit::shard {

class Members {
 public:
  using Row = records::MemberRow;

  void load(std::string_view client_id, records::MemberRow row);
  // Applies a report from a member's shard. `target` names the member.
  void hear(const records::MemberReport& news, const records::Target& target);

  // next() returns the client id and row of the member that gets the next message, or null if no
  // member has room. `topic` and `publisher` are those of the message.
  using One = std::pair<const std::string, Row>;
  [[nodiscard]] const One* next(std::string_view topic, std::uint64_t publisher) const;
  // Says whether any member can take a message.
  [[nodiscard]] bool has_room() const { return !ready_.empty(); }
  // Records that the member gets the message at position `turn` of the group's queue.
  void give(const One& member, records::QueueSequence turn);

  // Returns the smallest window of the connected members. It is 0 if there is none, or if one of
  // them is chosen by a hash.
  [[nodiscard]] std::uint16_t narrowest_window() const {
    return windows_.empty() ? std::uint16_t{0} : windows_.begin()->first;
  }
  // Visits the members with room in a ring that begins behind `after`, until `visit` returns false.
  template <class Visit>
  void visit_ready(std::string_view after, Visit visit) const {
    auto at = all_.upper_bound(after);
    for (std::size_t left = all_.size(); left > 0; --left, ++at) {
      at = at == all_.end() ? all_.begin() : at;
      if (has_room(at->second) && !visit(*at)) {
        return;
      }
    }
  }

  // Says whether any member asks that the full queue refuses.
  [[nodiscard]] bool refuses() const { return refusing_ > 0; }
  // Returns the fewest parts that any member is in. There must be one.
  [[nodiscard]] std::uint8_t fewest_parts() const { return parts_.begin()->first; }
  // Gives the group's queue its part of the largest limits of any member. There must be one.
  void set_largest_limits(records::SessionRow& group) const;
  void remove_all();

  [[nodiscard]] bool empty() const { return all_.empty(); }

  // Calls `visit(client id, row)` for each changed row. A null row means that the member has left.
  template <class Visit>
  void take_changes(Visit visit) {
    for (const std::string& client_id : std::exchange(changed_, {})) {
      const auto found = all_.find(client_id);
      visit(client_id, found == all_.end() ? nullptr : &found->second);
    }
  }

 private:
  using Turn = std::pair<records::QueueSequence, std::string_view>;

  [[nodiscard]] static bool has_room(const Row& row);
  [[nodiscard]] static Turn turn_of(const One& member) {
    return {member.second.turn, member.first};
  }
  // Calls `change` with the member's row, and updates `ready_` and `changed_`.
  template <class Change>
  void update(One& member, Change change);
  void count(const Row& row, int change);

  std::map<std::string, Row, std::less<>> all_;  // By client id.
  std::set<Turn> ready_;                         // Members that have room.
  std::set<std::string> changed_;
  std::map<std::uint16_t, int> windows_;  // So many connected members have each window.
  // So many members have each limit.
  std::map<std::uint32_t, int> message_limits_;
  std::map<std::uint64_t, int> byte_limits_;
  std::map<std::uint8_t, int> parts_;
  int refusing_ = 0;
};

}  // namespace godwit::shard
