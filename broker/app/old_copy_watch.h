// Notices that the store of this node, or of another one, was replaced by an older copy, and says
// so in the log and in a metric. It refuses nobody and has no part in consensus.
//
// A copy looks whole to the node that starts with it, so only the others can tell. Nodes send each
// other progress notes, each keeps a ledger of them, and a finding goes back in the next note.
//
// The ledger is the file `progress` of the node's directory, sealed with that name. The file is not
// synced: an earlier version of it is still true, and a damaged one is ignored.
//
// NodePeers owns it. The host's thread uses it, except where a method says otherwise.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/log.h"
#include "base/metrics.h"
#include "broker/app/progress_ledger.h"
#include "storage/rocksdb/file.h"

namespace godwit::app {

class OldCopyWatch {
 public:
  struct Self {
    std::string directory;
    std::vector<std::string> members;  // The addresses of all nodes, in the order of their numbers.
    peer::Id process{};
    std::uint64_t entries_at_start = 0;
  };
  OldCopyWatch(Self self, Log log);

  // The streams to that node are open, and it has to be told everything again.
  void meet(NodeId node, std::uint32_t level);
  void hear(const post::ProgressFrom& from);
  // Calls `send` for each node whose note has changed. `send` returns false if it could not send.
  using Send = std::function<bool(NodeId, const post::ProgressNote&)>;
  void tell(std::uint64_t committed, const Send& send);
  // Leaders have found that this node lacks entries which it had acknowledged to them.
  void was_cast_out();

  // Any thread may call these two.
  [[nodiscard]] bool is_old_copy() const { return old_copy_.read() != 0; }
  [[nodiscard]] const MetricSheet& metrics() const { return metrics_; }
  // Writes the ledger if it has changed. The service thread calls this, or the owner after its end.
  void keep();

 private:
  const Self self_;
  const Log log_;
  MetricSheet metrics_;
  Metric& old_copy_;
  bool was_told_ = false;
  bool was_cast_out_ = false;
  // The last note that went to each node that understands notes.
  std::map<NodeId, std::optional<post::ProgressNote>> told_;

  std::mutex mutex_;       // The service thread reads the ledger, but never writes under the lock.
  ProgressLedger ledger_;  // Only the host's thread changes it, under mutex_.

  // These two belong to whoever calls `keep`.
  storage::rocks::Descriptor file_;
  Bytes kept_;
};

}  // namespace godwit::app
