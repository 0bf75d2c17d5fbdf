// A Node is one running broker. Its parts are declared in the order in which they are built. The
// order of start and stop is in node/shutdown.cc.
//
// `serve` owns it and calls it on its own thread. The service thread calls only private methods.
#pragma once

#include <atomic>
#include <memory>
#include <vector>

#include "base/telemetry/log.h"
#include "base/telemetry/metrics.h"
#include "base/time.h"
#include "broker/access/crypto/password_hasher.h"
#include "broker/access/crypto/sha256.h"
#include "broker/admin/handlers.h"
#include "broker/admin/metrics/sys_topics.h"
#include "broker/config/files/loaded.h"
#include "broker/net/accept/distributor.h"
#include "broker/net/accept/service_thread.h"
#include "broker/net/authentication_pool.h"
#include "broker/net/server/http_server.h"
#include "broker/node/admin/current_logins.h"
#include "broker/node/admin/login_gate.h"
#include "broker/node/connectors/connectors.h"
#include "broker/node/listeners/amqp_supervisor.h"
#include "broker/node/listeners/listeners.h"
#include "broker/node/process/io_share.h"
#include "broker/node/process/log_sink.h"
#include "broker/node/process/service_manager.h"
#include "broker/node/process/stop_request.h"
#include "broker/node/reload.h"
#include "broker/node/shards/backup/backup_job.h"
#include "broker/node/shards/cluster_steering.h"
#include "broker/node/shards/node_shards.h"
#include "broker/node/status/operations.h"
#include "broker/node/status/span_export.h"
#include "broker/node/store/shard_store.h"

namespace godwit::node {

class Node {
 public:
  struct Needs {
    const Clock& clock;
    ProcessLog& sink;
    StopRequest& stop;                     // Signals request the stop through this.
    const config::ConfigSources& sources;  // A reload (SIGHUP) reads them again.
    const net::TlsTicketKey& ticket_key;
    const ServiceManager& manager;
    bool hang_up_ends = false;  // True: SIGHUP stops the node. False: SIGHUP reloads.
  };

  // Builds all parts and binds all addresses, so that every problem is known before a client is
  // accepted.
  [[nodiscard]] static Result<std::unique_ptr<Node>, Problems> build(config::Loaded loaded,
                                                                     const Needs& needs);
  // Stops the node if it was started.
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  void start();
  // Disconnects the clients, drains their output, and returns when all threads have ended.
  void stop();

  [[nodiscard]] const std::vector<BoundAddress>& bound() const { return bound_; }
  [[nodiscard]] std::uint32_t connections_max() const { return connections_max_; }

 private:
  Node(config::Loaded loaded, const Needs& needs, std::unique_ptr<ShardStore> store,
       std::unique_ptr<NodeShards> shards);

  void build_io_shares();
  void build_distributor();
  void build_service();
  void build_http();
  // Builds the socket in the directory, and the parts that change a cluster or make a backup.
  void build_control();
  void build_administration(config::Origins origins);
  // Returns the mailboxes of the I/O threads, by thread index.
  [[nodiscard]] std::vector<net::IoMailbox*> mailboxes() const;
  [[nodiscard]] std::vector<net::IoReceiver> receivers() const;
  [[nodiscard]] admin::ClusterFacts cluster_page() const;
  [[nodiscard]] std::vector<const MetricSheet*> sheets() const;
  [[nodiscard]] NodeOperations::Health health() const;
  // Lets clients and operators in. The service thread calls it.
  void open_sockets();
  // Does what a node of a cluster has to do ten times a second.
  void watch_cluster();
  // Keeps a node that lacks shards from judging clients until it has all stored access records.
  void guard_access(bool knows_all_shards);
  // Returns when an edge node has sent its clients away, or its time for that is over.
  void drain_edge();
  // Writes the other nodes' progress to disk (node/shards/old_copy_watch.h), if there is a cluster.
  void keep_progress();
  void bind_http(Problems& problems);
  void publish_sys_topics();
  void take_signal(int signal);

  const config::Config config_;
  const config::LoadedFiles files_;  // The files as they were read at the start.
  const Needs needs_;
  const Log log_;
  const Log access_log_{needs_.sink.of(LogRoom::kAccess)};
  const Log net_log_{needs_.sink.of(LogRoom::kNet)};
  const Instant built_at_;
  std::vector<BoundAddress> bound_;
  bool started_ = false;

  const std::unique_ptr<ShardStore> store_;
  const std::unique_ptr<NodeShards> shards_;

  crypto::Argon2PasswordHasher hasher_;
  crypto::OpensslSha256 sha256_;
  const config::AuthenticatorPorts ports_{hasher_, sha256_, crypto::fill_random, access_log_};
  CurrentLogins logins_;
  MetricSheet pool_metrics_;
  net::AuthenticationPool pool_;
  chain::Chain chain_;
  LoginGate gate_{chain_, !config_.cluster.is_edge()};
  bool opens_gate_ = false;  // Only the service thread uses it.
  SpanExport spans_;
  const std::uint32_t connections_max_;  // The configured limit, capped by the open-file limit.
  net::ConnectionLimit connection_limit_;
  std::vector<std::unique_ptr<IoShare>> shares_;

  std::unique_ptr<net::Distributor> distributor_;
  MetricSheet service_metrics_;
  net::ListenerProbe listener_probe_;
  std::unique_ptr<admin::SysTopics> sys_topics_;
  std::unique_ptr<NodeOperations> operations_;
  std::unique_ptr<admin::Handlers> handlers_;
  const net::HttpHandler open_pages_ = [this](const auto& one) { return handlers_->handle(one); };
  crypto::KernelRandom random_;
  std::unique_ptr<ClusterSteering> steering_;  // Null if this node is alone.
  std::unique_ptr<BackupJob> backups_;         // Null without a disk.
  MetricSheet control_metrics_;                // These are not served.
  net::ServiceThread service_;
  LiveAccess access_;
  // These run on the service thread and are declared after it. They are destroyed after that thread
  // has stopped, but before `service_` is destroyed.
  Listeners listeners_;
  AmqpSupervisor amqp_{{config_, needs_.sources.environment, service_, needs_.clock, log_}};
  std::unique_ptr<net::HttpServer> http_;
  std::unique_ptr<net::HttpServer> control_;  // Null without a disk.
  std::unique_ptr<Connectors> connectors_;
  std::unique_ptr<Administration> administration_;
  std::unique_ptr<Reload> reload_;
};

}  // namespace godwit::node
