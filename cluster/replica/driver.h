// Driver runs all Raft groups of one shard thread: it passes events to the cores and performs the
// actions that they request.
//
// In a turn the thread first passes in its events (receive, written, fetched, propose …) and then
// calls `turn`. That call checks the timeouts and collects the output of all groups into one write,
// one frame per node, and calls of the state machine. Acknowledgements and other messages that
// depend on the disk are sent in the turn after their write is done.
//
// The driver runs on the shard thread and owns its groups. The ports outlive it.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <type_traits>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "cluster/raft/probe.h"
#include "cluster/raft/raft.h"
#include "cluster/replica/group.h"
#include "cluster/replica/ports/log_store.h"
#include "cluster/replica/ports/state_machine.h"
#include "cluster/replica/ports/transport.h"
#include "cluster/replica/snapshots/snapshot_queue.h"

namespace godwit::replica {

struct Ports {
  Transport& transport;
  LogStore& log_store;
  StateMachine& state_machine;
  Observer& observer;
  Clock& clock;
  Random& random;
  raft::Probe& probe;
};

struct DriverOptions {
  raft::Options raft;
  // Number of entries that stay on disk for slow followers although the durable state covers them.
  std::uint64_t log_entries_kept = 10'000;
  // A log is compacted to about this size when it exceeds twice this size, however few its entries.
  std::size_t log_bytes_kept = std::size_t{32} << 20U;
  // Maximum number of additional entries that stay for a follower that receives a snapshot, so that
  // it does not need a second snapshot after the first.
  std::uint64_t log_entries_held_max = 10'000'000;
  // Limit on the snapshots that are on their way to one node. Further ones wait for their turn.
  std::size_t snapshots_max = SIZE_MAX;
  // A follower without any entry gets a snapshot if the log is larger than this. A snapshot is read
  // on another thread and at a limited rate, and a log is not.
  std::size_t replayed_bytes_max = SIZE_MAX;
  // Limit on the ready() calls per group and turn, so that a restarted or busy group leaves time
  // for the others.
  std::size_t readies_per_turn_max = 16;
  // A turn applies entries for `apply_time`, and then only sends and writes. The time doubles from
  // turn to turn while entries are left over, up to `apply_time_max`.
  Duration apply_time = std::chrono::milliseconds(2);
  Duration apply_time_max = std::chrono::milliseconds(64);
  // A group with more log bytes than this in memory applies all it can, ignoring the time limit.
  std::size_t unapplied_bytes_max = std::size_t{8} << 20U;
};

class Driver {
 public:
  Driver(const Ports& ports, const DriverOptions& options);
  ~Driver();
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;

  // Starts a replica on this node from the stored state, as `judge` returned it.
  void add(raft::Identity identity, raft::Recovered recovered);
  // Stops the replica. It is not told when its pending writes finish.
  void remove(raft::GroupId group);

  // --- incoming events -------------------------------------------------------------------------

  void receive(NodeId from, Frame frame);
  void written(WriteNumber number);
  void fetched(raft::GroupId group, raft::Fetched fetched);
  void snapshot_sent(raft::GroupId group, raft::ReplicaId to,
                     std::optional<raft::LogPosition> sent);
  // Reports that a frame to `node` was lost, or that `node` cannot be reached.
  void unreachable(NodeId node);
  // Reports that the connections to `node` have ended. Its Raft options must be those of this node.
  void lost(NodeId node);
  // Reports that `node`, which may be this node, is running but sends its messages late.
  void delayed(NodeId node);

  // --- requests of this node -------------------------------------------------------------------

  Result<raft::Proposed, raft::ProposeError> propose(raft::GroupId group,
                                                     std::span<const raft::Payload> batch);
  Result<raft::Proposed, raft::ProposeError> change_configuration(
      raft::GroupId group, const raft::Configuration& target);
  Result<void, raft::ProposeError> read(raft::GroupId group, raft::ReadToken token);
  // Sends the commit index to the followers if this node leads (see raft::Options::tells_commits).
  void tell_commit(raft::GroupId group);
  Result<void, raft::ProposeError> transfer_leadership(raft::GroupId group, raft::ReplicaId target);

  // Removes the entries up to `last` from the log, as far as the durable state covers them and no
  // snapshot holds them. A follower that lacks them gets a snapshot.
  void shorten_log(raft::GroupId group, raft::LogIndex last);

  // --- the turn --------------------------------------------------------------------------------

  void turn() {
    begin_turn();
    continue_turn();
  }
  // Checks the timeouts. Returns how long a thread may apply entries in this turn.
  Duration begin_turn();
  // Returns the groups that have work, in the order in which they are served.
  [[nodiscard]] const std::vector<raft::GroupId>& waiting() const { return dirty_; }
  // Applies committed entries of a waiting group before `continue_turn`, which does the rest of its
  // work. Several threads may each do so for another group, while nothing else uses the driver.
  void apply_early(raft::GroupId group, EntryReceiver& receiver, Instant until);
  // Handles the requests made since `begin_turn`, in the time that the turn has left. It checks no
  // timeouts: messages that would prevent one may have arrived without being passed in yet.
  void continue_turn();
  // Returns true if work is pending, so that another turn is due at once.
  [[nodiscard]] bool has_work() const { return !dirty_.empty(); }
  // Returns the time at which the next turn is due if no event arrives earlier.
  [[nodiscard]] Instant next_deadline() const;

  // --- queries ---------------------------------------------------------------------------------

  // Returns null if this driver has no such group.
  [[nodiscard]] const raft::Raft* find(raft::GroupId group) const;
  [[nodiscard]] const Group* find_group(raft::GroupId group) const;
  // Returns when the oldest unfinished write was handed over, or nothing if all writes are done.
  [[nodiscard]] std::optional<Instant> writes_since() const;

 private:
  struct Write {
    WriteNumber number;
    Instant since;
    struct Part {
      raft::GroupId group;
      raft::ReplicaId replica;
      raft::PersistNumber persist;
    };
    std::vector<Part> parts;
  };
  // The output that a turn has collected.
  struct Gathered {
    std::vector<GroupWrite> writes;
    std::map<NodeId, Frame> frames;
  };

  [[nodiscard]] Group* group(raft::GroupId id);
  // Passes a request to the core of a group; the next turn performs the resulting actions.
  template <class Request>
  [[nodiscard]] std::invoke_result_t<Request, raft::Raft&> ask(raft::GroupId group_id,
                                                               Request request);
  void touch(Group& group);
  void list_groups();
  // Performs the group's pending actions. Returns false if the time ran out before it was served.
  bool serve(Group& group, Gathered& gathered);
  // Performs the actions in one Ready of a group.
  void perform(Group& group, raft::Ready ready, Gathered& gathered);
  void post(Group& group, std::vector<raft::Message> messages, Gathered& gathered);
  void fetch(Group& group, const raft::Fetch& fetch);
  // Sends the snapshots that wait, as far as their nodes have room.
  void send_snapshots();
  // Returns false if there is nothing to send.
  bool send_snapshot(Group& group, raft::ReplicaId to, NodeId node);
  void hand_over(Gathered gathered);
  // Updates end markers and compacts logs. Runs at most kMarkInterval after each write.
  void keep_house();
  // Compacts the log up to `wanted`, except for entries that are held for a follower.
  void compact(Group& group, raft::LogIndex wanted);

  Ports ports_;
  DriverOptions options_;
  std::map<raft::GroupId, std::unique_ptr<Group>> groups_;
  std::vector<Group*> by_id_;  // Each message looks its group up. The ids of a node are small.
  // Each group's next deadline as of its last service, so that a turn reads no group without work.
  struct Timer {
    Instant due;
    Group* group;
  };
  std::vector<Timer> timers_;
  std::vector<raft::GroupId> dirty_;
  SnapshotQueue snapshots_;
  std::deque<Write> writes_;  // Unfinished writes, oldest first.
  WriteNumber last_write_;
  Gathered waiting_messages_;  // Messages of finished writes, for the next turn's frames.
  Instant next_house_keeping_;
  Duration apply_time_;  // Time that this turn may spend on applying entries.
  Instant apply_until_;  // End of `apply_time_` in this turn.
  bool is_behind_ = false;
};

}  // namespace godwit::replica
