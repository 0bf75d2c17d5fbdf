// The Operator carries out the lines that change members, levels and disks. A line does nothing if
// the manual says that it may lose data or found a second cluster now.
#pragma once

#include "tests/sim/cluster/invariants/members.h"
#include "tests/sim/cluster/nodes/brokers.h"
#include "tests/sim/cluster/nodes/faults.h"

namespace godwit::cluster_sim {

class Operator {
 public:
  Operator(Brokers& brokers, MemberInvariants& members, const Faults& faults, History& history)
      : brokers_(brokers),
        members_(members),
        faults_(faults),
        history_(history),
        shelves_(history.plan.places()) {}

  // Returns whether the line has done anything. Throws std::invalid_argument for an unknown verb.
  bool act(const Line& line, Machine& machine);
  // Repeats the requests for removals and for copies. Returns whether any is still open.
  bool insist();
  // Does what the messages of the nodes ask for: starts each member with the disk that the cluster
  // names or an empty one, and ends each node that it does not want. A lone founder gets some time.
  void mend(bool gives_up_founder);
  // Raises the level of a cluster to that of the plan. Returns whether it has that level.
  bool reach_level();

 private:
  bool join(const Line& line, Machine& machine);
  bool remove(const Line& line, Machine& machine);
  bool spread(const Line& line, Machine& machine);
  bool copies(const Line& line, Machine& machine);
  bool raise(const Line& line, Machine& machine);
  bool upgrade(const Line& line, Machine& machine);
  bool convert(const Line& line, Machine& machine);
  bool mount(const Line& line, Machine& machine);
  bool wipe(const Line& line, Machine& machine);
  bool damage(const Line& line, Machine& machine);
  bool copy(const Line& line, Machine& machine);
  bool roll_back(const Line& line, Machine& machine);

  // Returns whether the cluster can do without this node's copy of the data, and then kills it.
  bool harm(Machine& machine);
  bool wipe_two(Machine& one, Machine& other);
  void ask_for_copies(Machine& asked);
  void insist_on_copies();
  void swap_disk(Machine& machine, shard_server::Disk& other);
  void mend_member(Machine& machine, const membership::Node& member);
  [[nodiscard]] Machine* anyone_to_ask();

  struct Removal {
    std::size_t place = 0;
    membership::Removal request;
    Instant until;  // The request may take effect until then.
  };

  Brokers& brokers_;
  MemberInvariants& members_;
  const Faults& faults_;
  History& history_;
  std::vector<std::vector<shard_server::Disk>> shelves_;  // The former disks of each place.
  std::optional<shard_server::Disk> copy_;
  std::vector<Removal> removals_;
  std::optional<std::size_t> wanted_copies_;
  Instant copies_until_;  // The last request for them may take effect until then.
  std::size_t asked_ = 0;
  std::size_t keeper_ = 0;               // This seed keeps its disk.
  std::optional<std::size_t> unsteady_;  // Only this seed changes its disk before the founding.
};

}  // namespace godwit::cluster_sim
