// Links holds what this node hears from each address, and what it has told that address.
//
// The owner names the addresses that it expects. A process at any other address is a stranger: it
// may be a new node, or a member of a newer state. Its first report makes this node dial it, and it
// is forgotten when it has been silent for a while.
//
// The class is pure, and its owner's thread uses it.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/time.h"
#include "cluster/membership/report.h"

namespace godwit::membership {

using ProcessId = std::array<std::byte, 16>;

class Links {
 public:
  // An unchanged report is repeated at this interval, in case its receiver has dropped it.
  static constexpr Duration kRepeatInterval = std::chrono::seconds(10);
  // The voters of a spread cluster's meta group pass a state on at once. The other nodes do so when
  // a member has been behind for this long, and all repeat it at this interval.
  static constexpr Duration kStateInterval = std::chrono::seconds(1);

  // A member is gone when it has not reported for `patience`.
  Links(Address self, Duration patience) : self_(std::move(self)), patience_(patience) {}

  // Sets the addresses that are dialed whether or not they answer. This node's own is skipped.
  void expect(const std::vector<Address>& addresses);
  // Lets time pass. `state` is null for an applicant.
  void look(const State* state, Instant now);
  // An edge node that no storage node hears is gone after `patience`. It is gone at once if it has
  // said that it stops, or if another process has its address.
  void look_for_edges(const State& state, Duration patience, Instant now);
  // A storage node is lost when it has not reported for `patience`. Call it after `look`.
  void look_for_lost(const State& state, Duration patience, Instant now);

  // Notes that this node has reached a process under the address. Only the reports of that process
  // count, so a process that merely claims the name changes nothing.
  void connected(const Address& address, const ProcessId& process);
  // Notes that no reports can be exchanged with the address. `why` is not kReports.
  void disconnected(const Address& address, Contact why);
  void hear(const Address& from, const ProcessId& process, Report report);
  // Notes that the last report to the address may be lost.
  void lost(const Address& address);
  // Frees the state in the last report from the address.
  void forget_state(const Address& address);

  // Returns the reports that are due. `state` goes to the nodes that have reported an older one.
  [[nodiscard]] std::vector<std::pair<Address, Report>> take_reports(
      const Report& own, const std::optional<State>& state, Instant now);

  // Returns the addresses to dial, in order.
  [[nodiscard]] std::vector<Address> addresses() const;
  // Returns null unless the process that was reached has reported.
  [[nodiscard]] const Report* report_from(const Address& address) const;
  void for_each_report(const std::function<void(const Report&)>& visit) const;
  // The result lacks this node.
  [[nodiscard]] Peers peers() const;
  // Returns Promises::highest of the other nodes, without the copies that `peers` makes.
  [[nodiscard]] std::uint32_t highest_promise(const State& state) const;

 private:
  struct Link {
    bool is_expected = false;
    Contact contact = Contact::kSilent;
    ProcessId process{};  // The process that this node has reached.
    // The report may arrive before this node has reached its sender.
    ProcessId reporter{};
    std::optional<Report> heard;
    std::optional<Instant> quiet_since;   // No report has come since this look.
    std::optional<Instant> absent_since;  // The member has had no valid report since this look.
    bool is_gone = false;
    NodeId edge;                 // The edge node that the last two fields speak of, or 0.
    std::optional<Report> told;  // It lacks the state.
    bool has_told_state = false;
    Instant repeat_at;
    // This time is like `absent_since`, but begins anew while this node is cut off.
    std::optional<Instant> missed_since;
    bool is_lost = false;
    std::optional<Instant> state_due;  // The member is behind, and gets the state at this time.
    std::uint64_t shown_version = 0;

    [[nodiscard]] const Report* report() const {
      return contact == Contact::kReports && heard && reporter == process ? &*heard : nullptr;
    }
  };

  [[nodiscard]] Link* find(const Address& address);
  [[nodiscard]] const Report* report_of(const State& state, const Node& node) const;
  // Returns whether a report from this address keeps the number of strangers within its bound.
  [[nodiscard]] bool has_room_for(const Address& address, const Report& report) const;
  void look_for_member(Link& link, const State& state, const Node& node, Instant now) const;
  // A node that hears no majority of the meta group cannot tell who is silent.
  [[nodiscard]] bool is_cut_off(const State& state) const;
  // Returns whether a member that is behind gets the spread state now, and notes that.
  [[nodiscard]] static bool shows_state(Link& link, const State& state, NodeId self, Instant now);

  const Address self_;
  const Duration patience_;
  std::map<Address, Link> links_;
  std::uint64_t reports_ = 0;
};

}  // namespace godwit::membership
