// Detects that the store of this node, or of another node, was replaced by an older copy, and
// reports it in the log and in a metric. It refuses no node and has no part in consensus.
//
// A copy looks complete to the node that starts with it, so only the other nodes can detect it.
// Nodes send each other progress notes and keep a ledger of them. A node that detects an old copy
// says so in its next note to the affected node.
//
// The ledger is the file `progress` in the node's directory, with a checksum that also covers that
// name. The file is not synced: an earlier version of it is still true, and a damaged one is
// ignored.
//
// NodePeers owns it. The shard server's thread uses it, except where a method says otherwise.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "base/os/file.h"
#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "broker/shard_server/transport/progress_ledger.h"

namespace godwit::node {

class OldCopyWatch {
 public:
  // One call of `tell` sends at most so many notes. In a larger cluster the nodes take turns.
  static constexpr std::size_t kNotesMax = 4;

  struct Self {
    std::string directory;  // It is empty on an edge node, whose watch expects no members.
    peer::Id process{};
    std::uint64_t entries_at_start = 0;
    std::uint64_t version_at_start = 0;  // See shard_server::StoredProgress.
  };
  OldCopyWatch(Self self, Log log);

  // Sets the members with their addresses, and forgets all other nodes.
  void expect(std::map<NodeId, std::string> members);
  // Notes that the streams to `node` have opened, so that the progress note is sent to it again.
  void meet(NodeId node, std::uint32_t version);
  void hear(const transport::ProgressFrom& from);
  // Calls `send` for each node whose note has changed. `send` returns false if it could not send.
  using Send = std::function<bool(NodeId, const transport::ProgressNote&)>;
  void tell(std::uint64_t committed, const Send& send, std::uint64_t version = 0);
  // Reports that a leader has found that this node lacks entries that it had acknowledged.
  void was_cast_out();

  // Any thread may call these two functions.
  [[nodiscard]] bool is_old_copy() const { return old_copy_.read() != 0; }
  [[nodiscard]] const MetricSheet& metrics() const { return metrics_; }
  // Writes the ledger if it has changed. The service thread calls this, or the owner after that
  // thread has ended.
  void keep();

 private:
  const Self self_;
  const Log log_;
  MetricSheet metrics_;
  Metric& old_copy_;
  std::map<NodeId, std::string> members_;
  bool was_told_ = false;
  bool was_cast_out_ = false;
  // This holds the last note that was sent to each node that understands notes.
  std::map<NodeId, std::optional<transport::ProgressNote>> told_;
  NodeId told_last_;  // The next call begins behind this node, if the last one has met the limit.

  std::mutex mutex_;  // The service thread locks it to read the ledger, not to write the file.
  transport::ProgressLedger ledger_;  // Only the shard server's thread changes it, under mutex_.

  // Only the thread that calls `keep` uses these two fields.
  os::Descriptor file_;
  Bytes kept_;
};

}  // namespace godwit::node
