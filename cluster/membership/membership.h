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

#include <array>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "cluster/membership/codec.h"
#include "cluster/membership/plan.h"
#include "cluster/membership/report.h"

namespace godwit::membership {

using ProcessId = std::array<std::byte, 16>;

struct Self {
  Shape shape;
  Place place;
  DiskId disk{};
  bool has_remains = false;  // See Report::has_remains.
};

// One replica of this node. Its id is 0 if the node has none of the group.
struct LocalReplica {
  raft::ReplicaId id;
  Condition condition = Condition::kMissing;
  bool lags = false;  // See Report::lagging.
};

// The owner writes a Change as one synced batch.
struct Change {
  Record record;
  // Each of these groups gets an empty replica with the id `replica`, in place of what it has.
  std::vector<raft::GroupId> groups;
  raft::ReplicaId replica;
};

class Membership {
 public:
  // An unchanged report is repeated at this interval, in case its receiver has dropped it.
  static constexpr Duration kRepeatInterval = std::chrono::seconds(10);

  // `record` is what the disk has. `random` outlives this object.
  Membership(const Self& self, Record record, Random& random);

  // --- input -----------------------------------------------------------------------------------

  // Notes that this node has reached a process under the name of `place`. Only the reports of that
  // process count, so a process that merely claims the name changes nothing.
  void connected(Place place, const ProcessId& process);
  // Notes that no reports can be exchanged with `place`. `why` is not kReports.
  void disconnected(Place place, Contact why);
  void hear(Place from, const ProcessId& process, Report report);
  // Notes that the last report to `place` may be lost.
  void lost(Place place) { links_.at(index_of(place)).told.reset(); }
  // Takes a state from the log of the meta group.
  void learn(const State& state);
  // Sets the replicas of this node, by group. Call it before `take_change`.
  void see(std::vector<LocalReplica> replicas, std::uint64_t copied_bytes);
  void written();

  // --- output ----------------------------------------------------------------------------------

  // Returns nothing if there is nothing to write, or if the last Change is not written yet.
  [[nodiscard]] std::optional<Change> take_change();
  [[nodiscard]] std::vector<std::pair<Place, Report>> take_reports(Instant now);
  // For an applicant, the result has no next state.
  [[nodiscard]] Decision decide() const;

  [[nodiscard]] const Self& self() const { return self_; }
  [[nodiscard]] const Record& record() const { return record_; }
  [[nodiscard]] Peers peers() const;

 private:
  struct Link {
    Contact contact = Contact::kSilent;
    ProcessId process{};  // The process that this node has reached.
    // The report may arrive before this node has reached its sender.
    ProcessId reporter{};
    std::optional<Report> heard;
    std::optional<Report> told;
    Instant repeat_at;

    // Returns null unless the process that was reached has reported.
    [[nodiscard]] const Report* report() const {
      return contact == Contact::kReports && heard && reporter == process ? &*heard : nullptr;
    }
  };

  [[nodiscard]] Report own_report() const;
  // Takes the state in the report from a place, if it belongs to this node's cluster.
  void learn_from(Place place);
  // Returns the newest state that any peer has shown to this applicant, or null.
  [[nodiscard]] const State* state_of_others() const;
  // Returns the record that this applicant has to write next, which may be the one that it has.
  [[nodiscard]] Record apply_for_membership() const;
  void add_replicas(Change& change) const;
  void draw_spare();

  const Self self_;
  Random& random_;
  Record record_;                  // As it is on the disk.
  std::optional<Record> writing_;  // As it will be.
  std::optional<State> newest_;    // Never older than the state of either record.
  std::vector<Link> links_;        // By place.
  std::vector<LocalReplica> replicas_;
  raft::ReplicaId spare_;
  std::uint64_t copied_bytes_ = 0;
  std::uint64_t reports_ = 0;
};

}  // namespace godwit::membership
