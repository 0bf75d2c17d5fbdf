// The state that a replica has in every role: its identity, term and vote, its log and
// configurations, and its outgoing messages. The roles change it; `Raft` owns it.
//
// Only the group's thread uses it.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "base/time.h"
#include "cluster/raft/mutant.h"
#include "cluster/raft/setup.h"
#include "cluster/raft/state/configuration_history.h"
#include "cluster/raft/state/log.h"
#include "cluster/raft/types/message.h"
#include "cluster/raft/types/ready.h"

namespace godwit::raft {

class Self {
 public:
  Self(Setup setup, Instant start);

  // --- term and vote ---------------------------------------------------------------------------

  [[nodiscard]] const HardState& hard_state() const { return hard_state_; }
  [[nodiscard]] Term term() const { return hard_state_.term; }
  // Enters a higher term and clears the vote.
  void enter(Term term);
  void vote_for(ReplicaId candidate);
  // Marks this replica as amnesiac (P-13). The mark is permanent.
  void become_amnesiac();

  // Returns whether this replica may be elected, as far as it knows.
  [[nodiscard]] bool may_stand() const {
    return !hard_state_.amnesiac && configurations.may_stand(replica, log.commit());
  }

  // --- log and configuration -------------------------------------------------------------------

  [[nodiscard]] const Configuration& configuration() const { return configurations.latest(); }
  // Appends an entry; a configuration takes effect at once. Entries from peers are already checked.
  void append(Entry entry);
  void truncate_from(LogIndex index);
  // Replaces the log and the configuration by those of the snapshot, and queues it for the storage.
  void install(InstallSnapshot snapshot);

  // --- messages --------------------------------------------------------------------------------

  void send(ReplicaId to, MessageBody body) { send_in(term(), to, std::move(body)); }
  // Sends with the given term. Pre-votes need this, because they name a term that has not begun.
  void send_in(Term term, ReplicaId to, MessageBody body);
  // Sends the message once the present hard state and log are durable. `too_soon` is the planted
  // bug that skips the wait.
  void send_when_durable(ReplicaId to, MessageBody body, std::optional<Mutant> too_soon = {});

  // --- time ------------------------------------------------------------------------------------

  [[nodiscard]] Duration draw_election_timeout();
  // Returns whether the connection to this term's leader has ended a moment ago.
  [[nodiscard]] bool hurries() const { return now < hurries_until; }
  // Voters that hurry stand one after the other, this far apart. Random times would often collide.
  [[nodiscard]] Duration hurry_step() const { return options.election_timeout_min / 8; }
  // Returns whether it is too soon to vote for another replica: a leader was heard recently, or may
  // have been just before a restart (thesis, section 4.2.3). The leader's lease relies on this.
  [[nodiscard]] bool heard_leader_recently() const {
    return now < heard_leader_at +
                     (hurries() ? options.shortest_timeout() : options.election_timeout_min);
  }

  // --- for ready() -----------------------------------------------------------------------------

  [[nodiscard]] bool has_output() const;
  // Moves the pending writes, messages and other output into `ready`.
  void take_output(Ready& ready, Apply apply);
  // Returns whether the log's durable part grew.
  bool persisted(PersistNumber number);
  // Returns whether the current term and vote are durable.
  [[nodiscard]] bool hard_state_durable() const {
    return !hard_state_changed_ && hard_state_request_ <= durable_request_;
  }

  const GroupId group;
  const ReplicaId replica;
  const Options options;
  Probe& probe;

  Log log;
  ConfigurationHistory configurations;
  Instant now;
  Instant heard_leader_at;
  Instant hurries_until = Instant::min();
  std::vector<ReadState> reads;
  std::vector<ReadToken> lost_reads;
  std::vector<Fetch> fetches;
  std::vector<ReplicaId> snapshots;

 private:
  [[nodiscard]] bool has_unpersisted() const {
    return hard_state_changed_ || snapshot_.has_value() || log.has_unasked();
  }

  Random& random_;
  HardState hard_state_;
  bool hard_state_changed_ = false;
  std::optional<InstallSnapshot> snapshot_;
  PersistNumber last_request_;
  PersistNumber hard_state_request_;  // The last request that carried a hard state.
  PersistNumber durable_request_;
  std::vector<Message> messages_;
  std::vector<Message> durable_messages_;
};

}  // namespace godwit::raft
