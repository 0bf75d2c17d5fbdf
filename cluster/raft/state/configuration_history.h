// The configurations of a log: a replica uses the latest one in its log, committed or not, and goes
// back to the one before when the entry is truncated (thesis, section 4.1).
//
// The replica owns this object and uses it on its thread.
#pragma once

#include <vector>

#include "cluster/raft/types/configuration.h"
#include "cluster/raft/types/ids.h"

namespace godwit::raft {

class ConfigurationHistory {
 public:
  // `configuration` is in force at `index`, which is applied.
  ConfigurationHistory(LogIndex index, Configuration configuration);

  void append(LogIndex index, Configuration configuration);
  // Drops the configurations at or after `index`.
  void truncate_from(LogIndex index);
  // Drops the rows before the one in force at `index`. Applied entries are never truncated, so
  // those rows are not needed again.
  void forget_before(LogIndex index);

  [[nodiscard]] const Configuration& latest() const { return rows_.back().configuration; }
  // Returns whether `replica` is a voter of the latest configuration, or of an earlier one while
  // its successor is uncommitted. Until that commit, the replica may be the only one whose log is
  // complete enough to win an election (thesis, section 4.2.2).
  [[nodiscard]] bool may_stand(ReplicaId replica, LogIndex commit) const;
  // Returns the index of the entry that holds the latest configuration.
  [[nodiscard]] LogIndex latest_index() const { return rows_.back().index; }

 private:
  struct Row {
    LogIndex index;
    Configuration configuration;
  };
  std::vector<Row> rows_;  // Never empty; indexes rise. At most one is not committed (section 4.3).
};

}  // namespace godwit::raft
