// NodeShards runs the shards of a node. It holds the shard server, the commit thread if there is a
// disk, and the port of each front (broker/front/shards/shard_port.h). The shard server runs on the
// first I/O thread, beside that thread's front, and may lend its shards to workers.
//
//   front 0 ◄── exchange ────► ┌────────┐ ──► CommitThread ──┐
//   front n ─── inbox_ ──────► │ shard  │ ──► NodePeers ─────┤
//   front n ◄── IoMailbox n ── │ server │ ◄── inbox_ ────────┘
//                              └────────┘
//
// The node owns it, and it is destroyed after the I/O threads. The owner's thread uses it before
// the I/O threads start and after they have ended. In between, each port belongs to the thread of
// its front, and the shard server belongs to the first I/O thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "base/os/clocks.h"
#include "base/threads/mailbox.h"
#include "broker/access/crypto/kernel_random.h"
#include "broker/config/config.h"
#include "broker/front/front.h"
#include "broker/front/shards/shard_port.h"
#include "broker/net/io/io_mail.h"
#include "broker/node/shards/cluster_view.h"
#include "broker/node/shards/leader_watch.h"
#include "broker/node/shards/membership_log.h"
#include "broker/node/shards/node_peers.h"
#include "broker/node/shards/workers/lent_turns.h"
#include "broker/node/shards/workers/mail_budget.h"
#include "broker/node/store/commit_thread.h"
#include "broker/node/store/node_store.h"
#include "broker/node/store/retained/retained_size.h"
#include "broker/node/store/retained/row_reader.h"
#include "broker/shard_server/shard_turn.h"

namespace godwit::node {

class NodeShards final : private CommitReceiver,
                         private transport::PeerEventReceiver,
                         private shard_server::TurnOutput {
 public:
  // Loads all shards. The error says which cannot start, and why. `store` must outlive the result.
  [[nodiscard]] static Result<std::unique_ptr<NodeShards>, Problems> load(
      ShardStore& store, const config::Config& config, const access::Policy& policy,
      const Log& log);
  ~NodeShards() override;

  // Returns the part of a front's settings that describes the shards.
  [[nodiscard]] front::ShardSettings settings() const;
  [[nodiscard]] front::ShardPort& port(ThreadIndex thread) { return *ports_[thread.value()]; }
  // `mailboxes` holds the mailboxes of all I/O threads; `waker` wakes the first I/O thread.
  void connect(std::vector<net::IoMailbox*> mailboxes, Waker& waker);
  // Call this before `start`. `logins` outlives the I/O threads.
  void use(const access::Logins& logins) { shard_server_.use(&logins); }
  // Runs `call` on the shard server's thread, between two turns. Thread: any, after `connect`.
  using Call = std::function<void(shard_server::ShardServer&)>;
  void post(Call call) { inbox_->post_always(std::move(call)); }
  // Gives a front the subscriptions of persistent sessions and the retained messages. Call this
  // before the front has clients.
  void introduce(front::Front& front, ThreadIndex index);
  // Estimates the memory of the retained messages, before any thread starts. A single node reads
  // them all for that.
  [[nodiscard]] std::size_t retained_bytes(std::size_t cache_bytes);

  // Listens for the other nodes of a cluster, which are heard from `start` on. The error lists
  // all problems.
  [[nodiscard]] Result<void, Problems> listen(const config::ClusterConfig& config,
                                              const config::ClusterCertificate& certificate,
                                              LogSink& sink);
  // Sets the certificate for new connections to and from other nodes. Thread: any.
  void renew(const peer::Tls& certificate) {
    if (peers_ != nullptr) {
      peers_->renew(certificate);
    }
  }

  void start();
  // Writes the state that is only in memory, so that the next start has no log to replay. Call this
  // after the I/O threads have ended.
  void stop();

  // Call this after `listen`.
  [[nodiscard]] std::vector<const MetricSheet*> sheets() const;
  // Tells whether clients have to wait for the shards, and why. Thread: any.
  [[nodiscard]] admin::Readiness readiness() const {
    return readiness_.load(std::memory_order_relaxed);
  }
  [[nodiscard]] bool is_on_edge() const { return identity_.is_edge; }
  // Returns whether the stored state is that of a spread cluster. Thread: any.
  [[nodiscard]] bool is_spread() const { return is_spread_; }
  // Returns null for a node that is alone.
  [[nodiscard]] NodePeers* peers() { return peers_.get(); }
  [[nodiscard]] ClusterView& cluster() { return cluster_; }
  // Only the service thread calls these two functions. If this node is late with its heartbeats,
  // `announce_delay` sends a delay note, so that no node considers it dead.
  [[nodiscard]] LeaderWatch& watch() { return watch_; }
  void announce_delay();
  // Returns whether a replica here has the queue of dead letters. Call it before the threads start.
  [[nodiscard]] bool has_letter_queue();
  // See admin::Host::raise_level. Thread: the shard server's.
  [[nodiscard]] admin::LevelRise raise_level(std::uint32_t target);

 private:
  // These are defined in node/shards/shard_ports.cc.
  class Here;   // The port of the I/O thread that runs the shard server.
  class There;  // The port of every other I/O thread.
  [[nodiscard]] std::unique_ptr<front::ShardPort> make_port(ThreadIndex thread);

  // A front sends this when it has no more requests.
  struct Goodbye {};
  using InboxItem = std::variant<records::ShardMail, std::vector<shard_server::Finished>,
                                 std::vector<transport::PeerEvent>, Call, Goodbye>;
  using Inbox = Mailbox<InboxItem>;

  NodeShards(ShardStore& store, const config::Config& config, const Log& log);
  [[nodiscard]] Result<void, Problems> add_shards();
  [[nodiscard]] Result<void, Problems> start_member(const std::vector<FoundReplica>& shards);
  void start_edge();
  // Runs the shard server of a standalone node until every shard has its leader here, has attached
  // this process, and has taken the messages that other shards had for it. Before that, clients
  // would be refused.
  void settle();
  // Writes on the calling thread, and reports the result to the shard server.
  void write_here(const std::vector<replica::CommitWork>& works);
  void finished(std::vector<shard_server::Finished> finished) override;
  // These implement PeerEventReceiver.
  [[nodiscard]] bool has_room() const override;
  void hear(std::vector<transport::PeerEvent> events) override;
  // These implement TurnOutput, in node/shards/shard_ports.cc.
  void write(std::vector<replica::CommitWork> work) override;
  void read(RowReader::Reads reads) override;
  void send(shard_server::ToPeers to_peers) override;
  void answer(ThreadIndex front, std::vector<records::Answer>& answers) override;
  // Acts on the record that this node has stored. It ends the process of a replaced node.
  void follow(const shard_server::Acquaintances& known);
  void follow_on_disk(const membership::Record& record);

  [[noreturn]] void fail_with(const std::string& text) const;

  ShardStore& store_;
  const Log log_;
  const std::size_t processors_;  // A start may keep so many busy.
  std::vector<RetainedSize> retained_sizes_;
  os::BootClock clock_;
  crypto::KernelRandom random_;
  MetricSheet metrics_;
  raft::Probe raft_probe_{metrics_};
  const shard_server::ServerIdentity identity_;
  // Sessions end with this process. Those of an edge node are on other disks.
  const bool is_volatile_ = store_.on_disk() == nullptr && !identity_.is_edge;
  shard_server::ShardServer shard_server_;
  shard_server::ShardTurn turn_;
  std::vector<records::Answer>* first_answers_ = nullptr;  // Front 0's buffer during a turn.
  LeaderWatch watch_;
  std::optional<CommitThread> commit_thread_;  // A store in memory is written in the turn.
  std::unique_ptr<Inbox> inbox_;               // Null before `connect`.
  MailBudget mail_budget_;
  Waker* waker_ = nullptr;
  std::optional<LentTurns> lent_turns_;  // Set between `start` and `stop`, if there are workers.
  std::vector<net::IoMailbox*> mailboxes_;
  std::vector<std::unique_ptr<front::ShardPort>> ports_;
  std::atomic<bool> has_started_ = false;  // What other nodes send waits until then.
  std::atomic<std::size_t> peer_events_waiting_ = 0;
  std::atomic<admin::Readiness> readiness_ = admin::Readiness::kReady;
  std::atomic<bool> is_over_ = false;  // The stopping shard server has finished all its work.
  std::atomic<bool> is_spread_ = false;
  ClusterView cluster_;
  MembershipLog membership_log_;
  shard_server::StoredProgress at_start_;
  bool is_leaving_ = false;           // Only the shard server's thread uses it.
  std::unique_ptr<NodePeers> peers_;  // Null if this node is alone.
  std::optional<RowReader> row_reader_;
};

// Marks the store with a feature level, or ends the process.
void mark_or_exit(NodeStore& store, std::uint32_t level, const Log& log);

}  // namespace godwit::node
