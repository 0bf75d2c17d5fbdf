// The oracle checks Raft's safety properties from outside during a run (paper, figure 3).
//
// The first violation is recorded and ends the run.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/raft/raft.h"
#include "tests/sim/raft/image.h"
#include "tests/sim/raft/network.h"

namespace godwit::sim {

class Oracle {
 public:
  [[nodiscard]] const std::optional<std::string>& violation() const { return violation_; }
  template <class... Arguments>
  void violate(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    if (!violation_) {
      violation_ = fmt::format(format, std::forward<Arguments>(arguments)...);
    }
  }

  // Records a new group and its voters.
  void group_created(raft::GroupId group, const raft::Configuration& configuration);

  // Checks election safety, and leader completeness for entries committed in earlier terms. (Late
  // votes can elect a leader of a term that is long over; such a leader makes no progress.)
  void leader_elected(NodeIndex node, raft::GroupId group, const raft::Raft& leader);
  // Checks log matching for entries on their way to a disk.
  void entries_written(raft::GroupId group, const raft::Persist& persist);
  // Each applied entry is checked for state-machine safety.
  struct Applied {
    const raft::Entry& entry;
    std::uint64_t result;  // The command's result; 0 for other kinds.
    raft::Term term;       // The current term of the applying node.
  };
  void entry_applied(NodeIndex node, raft::GroupId group, const Applied& applied);
  // Checks that all states at the same index have the same bytes.
  void state_seen(NodeIndex node, raft::GroupId group, raft::LogIndex index, const Bytes& bytes);
  // A client was told that this entry is done.
  void acknowledged(raft::GroupId group, raft::LogIndex index);

  [[nodiscard]] raft::LogIndex committed(raft::GroupId group) const;
  [[nodiscard]] raft::LogIndex newest_acknowledged(raft::GroupId group) const;
  [[nodiscard]] raft::Term newest_leader_term(raft::GroupId group) const;
  // Returns the newest committed configuration.
  [[nodiscard]] const raft::Configuration& configuration(raft::GroupId group) const;

 private:
  struct Committed {
    raft::Term term;
    std::uint64_t content;
    std::uint64_t result;
    raft::Term seen_in;  // Committed in this term or an earlier one.
  };
  struct One {
    std::vector<Committed> committed;  // From index 1 on.
    raft::Configuration configuration;
    raft::LogIndex acknowledged;
    std::map<raft::Term, raft::ReplicaId> leaders;
    // (index, term) -> hash of content and of the term before.
    std::map<std::pair<raft::LogIndex, raft::Term>, std::uint64_t> entries;
    std::map<raft::LogIndex, std::uint64_t> states;
  };
  std::map<raft::GroupId, One> groups_;
  std::optional<std::string> violation_;
};

[[nodiscard]] std::uint64_t hash_of(ByteView bytes);

}  // namespace godwit::sim
