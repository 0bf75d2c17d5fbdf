// The BackupJob makes the backups of a running node, one at a time (docs/internals/backup.md). Its
// thread reads a snapshot of the store at a lower priority. `godwit backup` fetches the bytes
// through the administration, and the thread waits while they are not fetched. In a spread cluster
// the thread gathers the shards from several nodes.
//
// The node owns it. The service thread calls the functions of admin::Backups.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/threads/runner.h"
#include "broker/admin/control.h"
#include "broker/node/shards/backup/backup_exchange.h"
#include "broker/node/store/node_store.h"
#include "broker/shard_server/backup/backup_source.h"
#include "broker/shard_server/backup/backup_window.h"

namespace godwit::node {

class BackupJob final : public admin::Backups {
 public:
  // These objects outlive the job.
  struct Needs {
    const NodeStore& store;
    NodeShards& shards;
    std::function<config::AccessConfig()> access;  // The service thread calls it.
    const Clock& clock;
    MetricSheet& metrics;  // The service thread writes them.
    Log log;
  };
  explicit BackupJob(Needs needs);
  ~BackupJob() override;

  [[nodiscard]] Result<std::uint64_t> begin() override;
  [[nodiscard]] Result<std::optional<std::string>> next(
      std::uint64_t id, std::optional<std::uint64_t> offset) override;
  [[nodiscard]] Result<void> cancel(std::uint64_t id) override;
  // Gives up a backup that nobody fetches. The service thread calls it once a second.
  void look();
  [[nodiscard]] BackupExchange& exchange() { return exchange_; }

 private:
  using Positions = std::vector<raft::LogPosition>;
  struct Order {
    std::uint64_t id = 0;
    Instant began;
    config::AccessConfig access;
  };

  // The service thread calls these. `why` is empty after a success.
  void end(std::string_view why);
  [[nodiscard]] bool has_begun(std::uint64_t id) const { return id >= first_id_ && id < next_id_; }

  // The job's thread calls these. Each returns at once when its order is no longer the current one.
  void run();
  [[nodiscard]] Result<void> make(const Order& order);
  [[nodiscard]] bool is_spread() const;
  [[nodiscard]] Result<void> gather(const Order& order, ByteView beginning);
  // Returns ClusterView::Snapshot::applied, once that covers the time `until`.
  [[nodiscard]] Result<Positions> wait_for_entries(const Order& order, Instant until);
  // Returns whether the view of `source`, which is from the time `viewed`, makes a right backup.
  [[nodiscard]] Result<bool> read(const Order& order, shard_server::BackupSource& source,
                                  const Positions& before, Instant viewed);
  template <class Source>
  [[nodiscard]] Result<void> send_all(const Order& order, ByteView beginning, Source& source);
  [[nodiscard]] Result<void> send(const Order& order, ByteView bytes);
  [[nodiscard]] Result<void> pause(const Order& order, Duration time);

  const Needs needs_;
  BackupExchange exchange_{needs_.store, needs_.shards, needs_.clock};
  Metric& made_;
  Metric& failed_;
  Metric& last_made_;
  // Only the service thread uses these.
  const std::uint64_t first_id_;  // It is random, so that the id of another process is noticed.
  std::uint64_t next_id_ = first_id_;
  shard_server::BackupWindow window_;
  Instant fetched_at_;

  // This guards the following fields. Only the service thread writes `order_`, and reads it freely.
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<Order> order_;
  std::deque<std::string> pieces_;
  std::optional<Result<void>> outcome_;  // The thread has finished `order_`.
  bool is_stopping_ = false;

  ThreadRunner runner_;  // It starts with the first backup.
};

}  // namespace godwit::node
