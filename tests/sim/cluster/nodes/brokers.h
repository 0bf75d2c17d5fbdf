// Brokers runs the processes of a world with their disks, clocks and network, and notes their
// troubles in the history.
#pragma once

#include <deque>
#include <set>
#include <utility>

#include "tests/sim/cluster/nodes/machine.h"
#include "tests/sim/trace.h"
#include "tests/testkit/server_network.h"

namespace godwit::cluster_sim {

class Brokers {
 public:
  class Observer {
   public:
    virtual ~Observer() = default;
    virtual void started(Machine& machine) = 0;
    virtual void worked(Machine& machine) = 0;
    // The next commit changes the node's record. This function may end the process.
    virtual void writes_record(Machine& machine) = 0;
    virtual void ends(Machine& machine, bool is_orderly) = 0;
  };

  // No process runs before the first tick.
  Brokers(const Script& script, History& history, const sim::Trace& trace, Observer& observer);

  void tick();
  // Cuts the power, or ends only the process.
  void kill(Machine& machine);
  // Does what SIGTERM does.
  void stop(Machine& machine);
  // Ends the process, and returns the disk that an empty one has replaced.
  shard_server::Disk take_disk(Machine& machine);
  // Tells a node how full its disk is.
  static void look_at_space(Machine& machine);
  // Restarts all nodes without the limits `retained` and `narrow`, if the plan has any.
  void lift_limits();
  // Returns what all processes so far have counted.
  [[nodiscard]] std::map<std::string, std::size_t> dropped() const;

  [[nodiscard]] Machine& at(std::size_t place) { return all_.at(place); }
  [[nodiscard]] auto begin() { return all_.begin(); }
  [[nodiscard]] auto end() { return all_.end(); }
  // Returns the node that leads the group in the highest term, or null.
  [[nodiscard]] Machine* leader_of(raft::GroupId group);
  [[nodiscard]] Machine* leader_for(std::string_view name) {
    return leader_of(
        shard_server::group_of(ShardId(static_cast<std::uint16_t>(history_.shard_of(name)))));
  }
  [[nodiscard]] shard_server::ServerNetwork& network() { return network_; }

  int noise = 0;  // So many faults of all links last now.

 private:
  [[nodiscard]] bool is_kept_from_beginning(Machine& leader, ShardId shard) const;
  void start(Machine& machine);
  void work(Machine& machine);
  [[nodiscard]] bool commit(Machine& machine);
  [[nodiscard]] bool exits(Machine& machine);
  void end(Machine& machine, bool is_orderly);
  void note_absence(Machine& machine);
  void note_troubles(Machine& machine);

  History& history_;
  const Plan& plan_ = history_.plan;
  const sim::Trace& trace_;
  Observer& observer_;
  shard_server::ServerLimits limits_;
  testkit::WorldOptions options_;
  std::size_t retained_max_ = plan_.line.number("retained");
  std::uint8_t last_serial_ = 1;
  std::set<std::pair<NodeId, std::uint8_t>> process_ids_;
  Instant next_look_ = kBegin;
  std::map<std::string, std::size_t> dropped_;  // By the processes that have ended.
  std::deque<Machine> all_;
  shard_server::ServerNetwork network_;  // Its snapshots are destroyed before the disks.
};

}  // namespace godwit::cluster_sim
