// A BackupGatherer makes one backup of a spread cluster from the shards of several nodes
// (docs/internals/backup.md). It holds one chunk at a time, and no shard waits for it.
//
// The class is pure, and any one thread may use it. Its errors are sentences for the operator.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/time.h"
#include "broker/shard_server/backup/backup_calls.h"
#include "broker/shard_server/backup/backup_cut.h"
#include "broker/shard_server/backup/backup_format.h"

namespace godwit::shard_server {

// Returns "shard 3" or "shards 3, 7".
[[nodiscard]] std::string list_of_shards(std::span<const ShardId> shards);

class BackupGatherer {
 public:
  struct Holder {
    NodeId id;
    std::string name;
  };
  // The gatherer reaches the BackupHolder of each node through this port, also its own.
  class Port {
   public:
    virtual ~Port() = default;
    [[nodiscard]] virtual Instant now() const = 0;
    // Returns the storage nodes. The first that has a shard is asked for it.
    [[nodiscard]] virtual std::vector<Holder> holders() const = 0;
    // Asks all nodes at once, and returns the answers that come in time. It does not wait for a
    // node to which the streams are down.
    virtual std::map<NodeId, std::string> ask(std::span<const Holder> nodes,
                                              const std::string& question, Duration patience) = 0;
    // Fails if the backup has been given up.
    [[nodiscard]] virtual Result<void> wait(Duration time) = 0;
  };

  // `port` outlives this object. No other backup of the cluster has this `id`.
  BackupGatherer(Port& port, std::uint64_t id, std::uint16_t shard_count)
      : port_(port), id_(id), shard_count_(shard_count) {}
  BackupGatherer(const BackupGatherer&) = delete;
  BackupGatherer& operator=(const BackupGatherer&) = delete;
  ~BackupGatherer();

  // Finds a consistent cut with all that was acknowledged before this call.
  [[nodiscard]] Result<void> prepare();
  // Returns the next record after the files, or nothing after the last one.
  [[nodiscard]] Result<std::optional<Bytes>> next();

 private:
  using Kind = BackupQuestion::Kind;
  using Offers = std::vector<std::vector<Holder>>;  // Each shard has these holders.

  [[nodiscard]] std::string numbered(BackupQuestion question);
  // Removes the nodes that give no answer, and returns the bytes of the others.
  std::map<NodeId, std::string> ask_all(std::vector<Holder>& nodes, Kind kind);
  [[nodiscard]] Result<std::string> ask_patiently(const Holder& node, const std::string& question);
  [[nodiscard]] Result<Bytes> fetch(const Holder& node, const BackupQuestion& question);

  [[nodiscard]] Result<Offers> take_views();
  // Asks the nodes in `failed` last, and adds those that fail now.
  [[nodiscard]] Result<LaneHistory> choose_source(ShardId shard, std::vector<Holder> offers,
                                                  std::set<NodeId>& failed);
  [[nodiscard]] Result<void> find_cut(const Offers& offers);
  [[nodiscard]] Result<Bytes> next_chunk();
  [[nodiscard]] Result<std::optional<Bytes>> next_piece();

  Port& port_;
  const std::uint64_t id_;
  const std::uint16_t shard_count_;
  std::uint64_t serial_ = 0;
  Instant kept_at_;              // All holders have last heard of this backup then.
  std::vector<Holder> sources_;  // The shard is the index, here and in the cut.
  std::vector<raft::LogIndex> cut_;
  std::uint16_t next_shard_ = 0;
  bool is_open_ = false;
  std::map<records::PayloadRef, ShardId> payloads_;  // These are not written yet.
  std::uint32_t next_piece_ = 0;
  bool has_ended_ = false;
};

}  // namespace godwit::shard_server
