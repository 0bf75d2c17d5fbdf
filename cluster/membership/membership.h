// Membership is one node's part in the membership of its cluster, from an empty directory on.
//
//   links, reports, committed states, local replicas ──► Membership ──► a Change for the disk
//                                                                  ├──► reports for other nodes
//                                                                  └──► a Decision (plan.h)
//
// The owner writes one Change at a time. Nothing of it is reported or used before `written`.
//
// The class is pure, and its owner's thread uses it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "cluster/membership/codec.h"
#include "cluster/membership/contacts/links.h"
#include "cluster/membership/plan.h"

namespace godwit::membership {

struct Self {
  Shape shape;
  Address address;
  DiskId disk{};
  bool has_remains = false;  // See Report::has_remains.
  std::string zone;
  // The votes of a member move to other nodes when it has not reported for this long.
  Duration patience = std::chrono::minutes(1);
  std::uint32_t known_level = kNewestLevel;  // Only a test pretends to be an earlier version.
  std::uint32_t store_level = kFirstLevel;   // The store has this mark at the start.
  bool is_edge = false;  // The node gets no replicas, and `disk` is new for each process.
  // An edge node is dropped when no storage node has heard it for this long.
  Duration edge_patience = std::chrono::minutes(1);
  // A spread cluster makes the copies of a node anew when it has not reported for this long.
  Duration recopy_patience = std::chrono::minutes(10);
  // Without this the node founds no empty cluster, and its cluster is known to be the right one.
  bool may_found = true;
  std::uint64_t started_at = 0;  // The Unix time in seconds.
};

// One replica of this node. Its id is 0 if the node has none of the group.
struct LocalReplica {
  raft::ReplicaId id;
  Condition condition = Condition::kMissing;
  bool lags = false;       // See Report::lagging.
  bool is_settled = true;  // See Report::unsettled.
  bool is_down = false;    // The node serves without the group, which can give no vote at present.
};

// LocalFacts is what the owner knows of this node. Report explains the fields.
struct LocalFacts {
  std::vector<LocalReplica> replicas;  // By group. An edge node has none.
  std::uint64_t copied_bytes = 0;
  bool is_stopping = false;
  bool lacks_space = false;
};

// The owner writes a Change as one synced batch.
struct Change {
  Record record;
  // Each of these groups gets an empty replica with the id `replica`, in place of what it has.
  std::vector<raft::GroupId> groups;
  raft::ReplicaId replica;
  // The node keeps nothing of these groups. It may have no replica of one, or a damaged one.
  std::vector<raft::GroupId> dropped;
};

class Membership {
 public:
  // A change is asked for during this time, so that it does not begin when nobody expects it.
  static constexpr Duration kRemovalPatience = std::chrono::seconds(10);
  // Moves pause for this long after each state, so that the next one takes many steps together.
  static constexpr Duration kMovePause = std::chrono::milliseconds(200);
  // They pause for this long after a change of the ring, because further nodes may come or go.
  static constexpr Duration kRingPause = std::chrono::seconds(3);

  // `record` is what the disk has. `random` outlives this object.
  Membership(const Self& self, Record record, Random& random);

  // --- input -----------------------------------------------------------------------------------

  // Links explains these four functions.
  void connected(const Address& address, const ProcessId& process);
  void disconnected(const Address& address, Contact why) { links_.disconnected(address, why); }
  void hear(const Address& from, const ProcessId& process, Report report);
  void lost(const Address& address) { links_.lost(address); }
  // Takes a state from the log of the meta group.
  void learn(const State& state);
  // Asks the meta leader for a removal, which that judges again.
  void ask_for(const Removal& removal, Instant now);
  // Asks the meta leader to raise the feature level to kChangesLevel.
  void ask_for_level(Instant now) { level_request_ends_ = now + kRemovalPatience; }
  // Begins the rise to this level, unless a member hinders it (contacts/rise.h).
  void promise_level(std::uint32_t level);
  // Asks the meta leader for a spread cluster with so many copies, and begins the rise that this
  // may need.
  void ask_for_copies(std::size_t copies, Instant now);
  void store_route_epochs(Bytes epochs) { route_epochs_ = std::move(epochs); }
  void store_known_removals(std::uint32_t count) { known_removals_ = count; }
  // Call it before `take_change`.
  void see(LocalFacts facts, Instant now);
  void written();

  // --- output ----------------------------------------------------------------------------------

  // Returns nothing if there is nothing to write, or if the last Change is not written yet.
  [[nodiscard]] std::optional<Change> take_change();
  [[nodiscard]] std::vector<std::pair<Address, Report>> take_reports(Instant now) {
    return links_.take_reports(own_report(), record_.state, now);
  }
  // For an applicant and for an edge node, the result has no next state. Occasion explains
  // `proposes`.
  [[nodiscard]] Decision decide(bool proposes = true) const;

  [[nodiscard]] const Self& self() const { return self_; }
  [[nodiscard]] const Record& record() const { return record_; }
  // Returns the level with which the owner has to mark the store before it writes anything, or 0.
  [[nodiscard]] std::uint32_t level_to_mark() const {
    return self_.is_edge ? 0 : std::max(promised_level_, newest_ ? newest_->stored_level : 0);
  }
  [[nodiscard]] Peers peers() const;
  // Returns the addresses that this node has to dial.
  [[nodiscard]] std::vector<Address> addresses() const { return links_.addresses(); }

 private:
  [[nodiscard]] Report own_report() const;
  // Takes the state in the report from an address, if it belongs to this node's cluster.
  void learn_from(const Address& address);
  // Returns the newest state that any peer has shown to this applicant, or null.
  [[nodiscard]] const State* state_of_others() const;
  // A member dials the members. An applicant dials the seeds, and the storage nodes that they name.
  void expect_members();
  [[nodiscard]] Condition condition_of(raft::GroupId group, const LocalReplica& replica) const;
  // Returns the record that this applicant has to write next, which may be the one that it has.
  [[nodiscard]] Record apply_for_membership() const;
  void add_replicas(Change& change) const;
  void drop_replicas(Change& change);
  void draw_spare();
  void end_requests();
  void time_moves();
  // Keeps facts that change often from causing as many reports and moves.
  void steady(LocalFacts& facts);
  [[nodiscard]] std::vector<NodeId> reached() const;
  [[nodiscard]] std::optional<Wait> wait_of_edge_applicant() const;
  // See Report::older_cluster.
  [[nodiscard]] Address older_cluster() const;
  // See Record::is_orphaned.
  [[nodiscard]] bool is_orphaned() const;

  const Self self_;
  Random& random_;
  Record record_;                  // As it is on the disk.
  std::optional<Record> writing_;  // As it will be.
  std::optional<State> newest_;    // Never older than the state of either record.
  std::uint32_t promised_level_;   // Never lower than that of either record.
  Links links_;
  LocalFacts facts_;
  raft::ReplicaId spare_;
  Bytes route_epochs_ = record_.route_epochs;
  std::uint32_t known_removals_ = record_.known_removals;
  Instant now_;  // This is the time of the last `see`.
  // The list has each node at most once, with the end of its request. Reports carry the first.
  std::vector<std::pair<Removal, Instant>> removals_;
  std::optional<Instant> level_request_ends_;
  std::optional<Instant> spread_request_ends_;
  std::size_t wanted_copies_ = kVoters;
  std::uint64_t timed_version_ = 0;  // The pause of the moves follows this version and this ring.
  std::vector<NodeId> timed_ring_;
  Instant moves_resume_ = Instant::min();
  Instant progress_due_ = Instant::min();
  Instant lacks_space_until_ = Instant::min();
};

}  // namespace godwit::membership
