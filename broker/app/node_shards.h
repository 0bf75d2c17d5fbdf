// The shards of a node at work: a host beside the front of the first I/O thread, the commit thread,
// and the way of all fronts to them (front/shard_port.h).
//
//   front 0 ── exchange ──► host ──► CommitThread ──┐
//   front n ── inbox_ ─────►  ▲  ◄── inbox_ ────────┤
//        ◄── IoMailbox n ─────┘ ───► NodePeers ─────┘
//
// Owner: the node; ends after the I/O threads. Thread: the owner's before they start and after they
// have ended; between, each port its front's, and the host that of the first.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string_view>
#include <variant>
#include <vector>

#include "base/mailbox.h"
#include "broker/app/clocks.h"
#include "broker/app/cluster_view.h"
#include "broker/app/commit_thread.h"
#include "broker/app/config.h"
#include "broker/app/leader_watch.h"
#include "broker/app/node_peers.h"
#include "broker/app/node_store.h"
#include "broker/crypto/kernel_random.h"
#include "broker/front/front.h"
#include "broker/front/shard_port.h"
#include "broker/host/shard_turn.h"
#include "broker/net/io_mail.h"

namespace godwit::app {

class NodeShards final : private CommitReceiver,
                         private post::NewsReceiver,
                         private host::TurnOutput {
 public:
  // Loads all shards. The error says which cannot go on, and why. The store outlives it.
  [[nodiscard]] static Result<std::unique_ptr<NodeShards>, Problems> load(
      NodeStore& store, const Config& config, const access::Policy& policy, const Log& log);
  ~NodeShards() override;

  // What the settings of fronts say of shards.
  [[nodiscard]] front::ShardSettings settings() const;
  [[nodiscard]] front::ShardPort& port(ThreadIndex thread) { return *ports_[thread.value()]; }
  // `mailboxes`: of all I/O threads; `waker`: rings the bell of the first.
  void connect(std::vector<net::IoMailbox*> mailboxes, Waker& waker);
  // Call this before `start`. `logins` outlives the I/O threads.
  void use(const access::Logins& logins) { host_.use(&logins); }
  // Other access rules are in force from now on. Call this after `connect`. Thread: any.
  void set_policy(const access::Policy& policy) { inbox_->post_always(policy); }
  // Tells a front, before it has clients, what durable sessions subscribe to and what is retained.
  void introduce(front::Front& front);

  // Of a cluster: listens for the other nodes, who are let in from `start` on. All problems with
  // that.
  [[nodiscard]] Result<void, Problems> listen(const ClusterConfig& config,
                                              const ClusterCertificate& certificate, LogSink& sink);
  // For connections to and from other nodes that are made from now on. Thread: any.
  void renew(const peer::Tls& certificate) {
    if (peers_ != nullptr) {
      peers_->renew(certificate);
    }
  }

  void start();
  // After the I/O threads have ended: what is in memory only is written, so that the next start has
  // no log to go through.
  void stop();

  // After `listen`.
  [[nodiscard]] std::vector<const MetricSheet*> sheets() const;
  // Tells whether clients have to wait for the shards, and why. Thread: any.
  [[nodiscard]] admin::Readiness readiness() const {
    return readiness_.load(std::memory_order_relaxed);
  }
  // Returns null for a node that is alone.
  [[nodiscard]] NodePeers* peers() { return peers_.get(); }
  [[nodiscard]] ClusterView& cluster() { return cluster_; }
  // These two belong to the service thread. The second tells every node if this one is late with
  // its heartbeats, so that none of them takes it for dead.
  [[nodiscard]] LeaderWatch& watch() { return watch_; }
  void announce_delay();

 private:
  // In shard_ports.cc.
  class Here;   // The port of the thread that has the host.
  class There;  // Of another one.
  [[nodiscard]] std::unique_ptr<front::ShardPort> make_port(ThreadIndex thread);

  // That front asks for nothing more.
  struct Goodbye {};
  using InboxItem = std::variant<records::ShardMail, std::vector<host::Finished>,
                                 std::vector<post::News>, access::Policy, Goodbye>;
  using Inbox = Mailbox<InboxItem>;

  NodeShards(NodeStore& store, const Config& config, const Log& log);
  [[nodiscard]] Result<void, Problems> add_shards();
  // Until every shard is led here and knows this process: before that, clients would be refused.
  void settle();
  void finished(std::vector<host::Finished> finished) override;
  // NewsReceiver.
  [[nodiscard]] bool has_room() const override;
  void hear(std::vector<post::News> news) override;
  // TurnOutput, in shard_ports.cc.
  void write(std::vector<replica::CommitWork> work) override;
  void send(host::ToPeers to_peers) override;
  void answer(ThreadIndex front, std::vector<records::Answer>& answers) override;
  [[noreturn]] void fail_with(const std::string& text) const;

  NodeStore& store_;
  const Log log_;
  BootClock clock_;
  crypto::KernelRandom random_;
  MetricSheet metrics_;
  raft::Probe raft_probe_{metrics_};
  const host::HostIdentity identity_;
  host::Host host_;
  host::ShardTurn turn_;
  std::vector<records::Answer>* first_answers_ = nullptr;  // The first front lends it for a turn.
  LeaderWatch watch_;
  std::vector<ShardId> shards_;
  CommitThread commit_thread_;
  std::unique_ptr<Inbox> inbox_;  // From `connect` on.
  std::vector<net::IoMailbox*> mailboxes_;
  std::vector<std::unique_ptr<front::ShardPort>> ports_;
  std::atomic<std::size_t> news_waiting_ = 0;
  std::atomic<admin::Readiness> readiness_ = admin::Readiness::kReady;
  std::atomic<bool> is_over_ = false;  // The host has nothing more to do for anybody.
  ClusterView cluster_;
  std::unique_ptr<NodePeers> peers_;  // Null: this node is alone.
};

}  // namespace godwit::app
