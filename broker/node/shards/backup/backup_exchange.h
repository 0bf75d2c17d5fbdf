// The BackupExchange carries the questions of a spread cluster's backups to the nodes, and answers
// those for this node on a thread of its own (broker/shard_server/backup/backup_holder.h).
//
// The BackupJob owns it. Any thread may call it.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <utility>

#include "base/threads/runner.h"
#include "broker/node/shards/node_shards.h"
#include "broker/shard_server/backup/backup_gatherer.h"
#include "broker/shard_server/backup/backup_holder.h"

namespace godwit::node {

// Lets the calling thread run at the priority of backups.
void lower_priority_for_backups();

class BackupExchange {
 public:
  using Reply = transport::Calls::Reply;

  // A Port serves one gatherer. `wait` fails once its backup has been given up.
  class Port final : public shard_server::BackupGatherer::Port {
   public:
    using Holder = shard_server::BackupGatherer::Holder;
    using Wait = std::function<Result<void>(Duration)>;
    Port(BackupExchange& exchange, Wait its_wait)
        : exchange_(exchange), wait_(std::move(its_wait)) {}

    [[nodiscard]] Instant now() const override { return exchange_.clock_.now(); }
    [[nodiscard]] std::vector<Holder> holders() const override;
    std::map<NodeId, std::string> ask(std::span<const Holder> nodes, const std::string& question,
                                      Duration patience) override;
    [[nodiscard]] Result<void> wait(Duration time) override { return wait_(time); }

   private:
    BackupExchange& exchange_;
    const Wait wait_;
  };

  // These objects outlive the exchange.
  BackupExchange(const NodeStore& store, NodeShards& shards, const Clock& clock)
      : store_(store), shards_(shards), clock_(clock) {}
  BackupExchange(const BackupExchange&) = delete;
  BackupExchange& operator=(const BackupExchange&) = delete;
  ~BackupExchange() { stop(); }

  // Takes a question for this node. It does not block.
  void take(std::string question, Reply reply);
  // Call this while the shard server and the streams still run. Later questions get no answer.
  void stop();

 private:
  void call(NodeId to, const std::string& question, Reply reply);
  void run();
  [[nodiscard]] Result<shard_server::StoreView> take_view();

  const NodeStore& store_;
  NodeShards& shards_;
  const Clock& clock_;

  std::mutex calling_;  // No call is on its way into the streams while this is held.
  std::mutex mutex_;    // This guards the following fields.
  std::condition_variable changed_;
  std::deque<std::pair<std::string, Reply>> questions_;
  bool has_started_ = false;
  bool is_stopping_ = false;  // It is written under both mutexes.

  ThreadRunner runner_;  // It starts with the first question.
};

}  // namespace godwit::node
